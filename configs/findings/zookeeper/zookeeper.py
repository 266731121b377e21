"""A client program for registers in ZooKeeper, see docs/clients.md. Each key is a znode."""
import json, os, sys
from contextlib import suppress
from typing import Any

from kazoo.client import KazooClient  # type: ignore[import]
from kazoo.exceptions import BadVersionError, NodeExistsError, NoNodeError  # type: ignore[import]


def read(zk: KazooClient, path: str) -> tuple[Any, int]:
    """Return the value and its version. The write before it brings this server up to date."""
    zk.set("/barrier", b"")
    try:
        data, stat = zk.get(path)
    except NoNodeError:
        return None, -1
    return json.loads(data), stat.version


def do(zk: KazooClient, f: str, path: str, value: Any) -> dict[str, Any]:
    if f == "read":
        return {"type": "ok", "value": read(zk, path)[0]}
    if f == "write":
        with suppress(NodeExistsError):
            zk.create(path, json.dumps(value).encode())
            return {"type": "ok"}
        zk.set(path, json.dumps(value).encode())
        return {"type": "ok"}
    found, version = read(zk, path)
    if found != value[0]:
        return {"type": "fail", "error": "mismatch", "found": found}
    try:
        if found is None:
            zk.create(path, json.dumps(value[1]).encode())
        else:
            zk.set(path, json.dumps(value[1]).encode(), version)
    except (NodeExistsError, BadVersionError):
        return {"type": "fail", "error": "conflict"}
    return {"type": "ok"}


def serve() -> None:
    zk = KazooClient(os.environ["SCHISM_ADDR"])
    for line in sys.stdin:
        request = json.loads(line)
        answer: dict[str, Any] = {"type": "ok"}
        try:
            if request["f"] == "open":
                zk.start(timeout=2)
            elif request["f"] == "setup":
                zk.ensure_path("/barrier")
            else:
                answer = do(zk, request["f"], "/" + request["key"], request["value"])
        except Exception as e:
            answer = {"type": "fail" if request["f"] == "open" else "info", "error": repr(e)}
        print(json.dumps({"id": request["id"], **answer}), flush=True)


serve()
