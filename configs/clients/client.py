"""A client program for schism, see docs/clients.md. Change its first part for your database."""
import http.client, json, os, sys

# CHANGE from here. This example speaks to the store that comes with schism.
OPS = {"read": "get", "write": "put", "cas": "cas", "append": "append", "add": "add",
       "enqueue": "append", "dequeue": "pop"}


def connect(address):
    """Return a connection. After an unknown outcome, serve() closes it and connects again."""
    db = http.client.HTTPConnection(address)
    db.connect()
    return db


def setup(db):
    """Create tables, queues or topics. This store needs none."""


def do(db, f, key, value):
    """Return ok if it took effect, fail if the database refused it. Raise all other errors."""
    body = {"op": OPS[f], "key": key}
    if f == "cas":
        body["from"], body["to"] = value
    elif value is not None:
        body["value"] = value
    db.request("POST", "/v1/op", json.dumps(body))
    response = db.getresponse()
    answer = json.load(response)
    if answer.get("ok"):
        return {"type": "ok", "value": answer.get("value")}
    refused = response.status < 500  # the store says that it did nothing
    return {"type": "fail" if refused else "info", "error": answer["error"]}


# KEEP the rest. It reads the requests of schism, and writes the answers.
def closed(db):
    """Without a close() that works, schism starts another program."""
    try:
        db.close()
        return True
    except Exception:
        return False


def serve():
    db = None
    for line in sys.stdin:
        request = json.loads(line)
        answer = {"type": "ok"}
        try:
            if request["f"] == "open":
                db = connect(os.environ["SCHISM_ADDR"])
            elif request["f"] == "setup":
                setup(db)
            else:
                answer = do(db, request["f"], request.get("key"), request["value"])
        except Exception as e:
            # schism repeats open and setup. An operation may have happened.
            repeat = request["f"] in ("open", "setup")
            answer = {"type": "fail" if repeat else "info", "error": repr(e)}
        if answer["type"] == "info":
            answer["reopen"] = closed(db)
        print(json.dumps({"id": request["id"], **answer}), flush=True)


serve()
