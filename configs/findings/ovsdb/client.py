"""A client for a clustered ovsdb-server. ovsdb(7) promises linearizability only for transactions
that write, so each one also counts up a row."""
import json
import os
import socket
import sys
from typing import Any

Json = dict[str, Any]
TICK = {"op": "mutate", "table": "tick", "where": [], "mutations": [["n", "+=", 1]]}


class Refused(Exception):
    """The transaction had no effect."""


def transact(db: socket.socket, *ops: Json) -> list[Json]:
    db.sendall(json.dumps({"id": 1, "method": "transact", "params": ["kv", *ops]}).encode())
    text = ""
    while more := db.recv(1 << 20):
        text += more.decode()
        while text.endswith("}"):
            try:
                message, end = json.JSONDecoder().raw_decode(text)
            except ValueError:
                break
            text = text[end:]
            if message.get("method") == "echo":
                db.sendall(json.dumps({"id": message["id"], "result": [], "error": None}).encode())
                continue
            if message.get("error"):
                raise (Refused if "unknown database" in str(message["error"]) else IOError)(message["error"])
            results: list[Json] = message["result"]
            for result in results:
                if result and "error" in result:  # "timed out" is a wait whose condition is false
                    raise (Refused if result["error"] == "timed out" else IOError)(result)
            return results
    raise EOFError("closed")


def do(db: socket.socket, f: str, key: str, value: Any) -> Json:
    def run(*ops: Json) -> Json:
        results = transact(db, *ops, TICK)
        if results[len(ops)]["count"] != 1:
            raise IOError("this node does not have the row of setup yet")
        return results[0]

    def put(new: Any) -> Json:
        return {"op": "insert", "table": "kv", "row": {"k": key, "v": str(new)}}

    row: Json = {"table": "kv", "where": [["k", "==", key]]}
    drop = {"op": "delete", **row}
    if f == "write":
        run(drop, put(value))
    elif f == "delete":
        run(drop)
    else:
        rows = [{"v": r["v"]} for r in run({"op": "select", **row})["rows"]]
        found = rows[0]["v"] if rows else None
        if found and found[0].isdigit():  # otherwise it is the name of an ask
            found = int(found)
        if f == "read":
            return {"type": "ok", "value": found}
        if found != value[0]:
            return {"type": "fail", "error": "mismatch", "found": found}
        run({"op": "wait", "timeout": 0, "columns": ["v"], "until": "==", "rows": rows, **row}, drop, put(value[1]))
    return {"type": "ok"}


for line in sys.stdin:
    request = json.loads(line)
    answer: Json = {"type": "ok"}
    try:
        if request["f"] == "open":
            host, port = os.environ["SCHISM_ADDR"].rsplit(":", 1)
            server = socket.create_connection((host, int(port)))
        elif request["f"] == "setup":
            transact(server, {"op": "delete", "table": "tick", "where": []},
                     {"op": "insert", "table": "tick", "row": {}})
        else:
            answer = do(server, request["f"], request.get("key"), request["value"])
    except Exception as e:
        # schism repeats open and setup. An operation may have happened.
        failed = request["f"] in ("open", "setup") or isinstance(e, Refused)
        answer = {"type": "fail" if failed else "info", "error": repr(e)}
    print(json.dumps({"id": request["id"], **answer}), flush=True)
