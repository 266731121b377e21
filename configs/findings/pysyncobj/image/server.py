#!/usr/bin/python3
"""An HTTP store around PySyncObj. Reads go through the log too, so all should be linearizable."""
import argparse
import json
import logging
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from importlib import import_module
from typing import Any

pysyncobj: Any = import_module("pysyncobj")  # it has no type annotations

parser = argparse.ArgumentParser()
parser.add_argument("--http", help="address for clients, host:port")
parser.add_argument("--raft", help="address for peers, host:port")
parser.add_argument("--peers", help="the other nodes' raft addresses, with commas")
parser.add_argument("--compact", type=int, default=5000, help="entries between snapshots")
parser.add_argument("--part", type=int, default=2**16, help="bytes in each part of a snapshot that is sent")
args = parser.parse_args()
logging.basicConfig(level=logging.INFO)


class Store(pysyncobj.SyncObj):  # type: ignore[misc]
    def __init__(self) -> None:
        super().__init__(args.raft, args.peers.split(","), pysyncobj.SyncObjConf(
            journalFile="journal", fullDumpFile="dump", logCompactionMinEntries=args.compact, autoTick=False,
            logCompactionBatchSize=args.part,
            onStateChanged=lambda old, new: logging.info("state %d -> %d", old, new)))
        self.data: dict[str, Any] = {}

    @pysyncobj.replicated  # type: ignore[misc]
    def do(self, f: str, key: str, value: Any, old: Any) -> dict[str, Any]:
        now = self.data.get(key)
        if f == "cas" and now != old:
            return {"mismatch": True}
        if f != "read":
            self.data[key] = (now or []) + [value] if f == "append" else value
        return {"value": now if f == "read" else None}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    wbufsize = -1

    def log_message(self, format: str, *args: Any) -> None:
        pass

    def answer(self, status: int, body: dict[str, Any]) -> None:
        text = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text)

    def do_GET(self) -> None:
        self.answer(200, {"leader": str(store._getLeader() or ""), "term": store.raftCurrentTerm})

    def do_POST(self) -> None:
        op = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        try:
            self.answer(200, store.do(op["f"], op["key"], op.get("value"), op.get("old"), sync=True, timeout=10))
        except pysyncobj.SyncObjException as e:
            self.answer(503, {"error": str(e.errorCode)})


class Server(ThreadingHTTPServer):
    def handle_error(self, request: Any, client_address: Any) -> None:
        pass  # a client that gave up has closed its connection


store = Store()
host, port = args.http.split(":")
threading.Thread(target=Server((host, int(port)), Handler).serve_forever, daemon=True).start()
while True:
    store.doTick(0.05)
