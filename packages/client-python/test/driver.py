"""This client as a driver of the client kit (packages/testing/client-kit/README.md): `python3 driver.py`."""

import json
import os
import sys
import threading

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))

import tranca

client = None
writing = threading.Lock()


def perform(op, **fields):
    global client
    if op == "open":
        addresses, namespace = fields.pop("addresses"), fields.pop("namespace")
        client = tranca.connect(addresses, namespace, client=fields["client"], ttl_ms=fields["ttlMs"])
        return {"parallel": True, "session": client.session}
    if op == "close":
        client.close()
        return {}
    return client.request(op, **fields)


def answer(request):
    identity = request.pop("id")
    try:
        outcome = {"ok": perform(**request)}
    except tranca.Refused as error:
        outcome = {"refused": error.cause, "detail": error.detail}
    except Exception as error:
        outcome = {"failed": error.code if isinstance(error, tranca.SessionLost) else repr(error)}
    with writing:
        print(json.dumps({"id": identity, **outcome}), flush=True)


for line in sys.stdin:
    threading.Thread(target=answer, args=(json.loads(line),), daemon=True).start()
