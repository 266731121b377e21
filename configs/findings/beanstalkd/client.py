"""A client for the default tube of beanstalkd, so a scenario must have one key."""
import json
import os
import socket
import sys
from io import BufferedRWPair
from typing import Any


def ask(server: BufferedRWPair, command: str, *expected: str) -> list[str]:
    server.write(command.encode() + b"\r\n")
    server.flush()
    words = server.readline().decode().split()
    if not words or words[0] not in expected:
        raise IOError(words)
    return words


def dequeue(server: BufferedRWPair) -> int | None:
    """Return the number in the next job. A body of zeros is 0, which no client has enqueued."""
    words = ask(server, "reserve-with-timeout 0", "RESERVED", "TIMED_OUT")
    if words[0] == "TIMED_OUT":
        return None
    body = server.read(int(words[2]) + 2)
    ask(server, "delete " + words[1], "DELETED")
    return int(body.replace(b"\0", b"0"))


for line in sys.stdin:
    request = json.loads(line)
    answer: dict[str, Any] = {"type": "ok"}
    try:
        if request["f"] == "open":
            host, port = os.environ["SCHISM_ADDR"].rsplit(":", 1)
            connection = socket.create_connection((host, int(port))).makefile("rwb")
        elif request["f"] == "enqueue":
            job = str(request["value"])
            ask(connection, f"put 0 0 5 {len(job)}\r\n{job}", "INSERTED")
        elif request["f"] == "dequeue":
            answer["value"] = dequeue(connection)
    except OSError as e:
        answer = {"type": "fail" if request["f"] == "open" else "info", "error": repr(e)}
    print(json.dumps({"id": request["id"], **answer}), flush=True)
