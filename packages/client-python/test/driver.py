"""This client as a driver of the client kit (packages/testing/client-kit/README.md): `python3 driver.py`."""

import json
import os
import queue
import signal
import socket
import sys
import threading

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))

import tranca

client = None
writing = threading.Lock()
lost = threading.Event()
# Signals arrive in the main thread, so it runs the requests that may be canceled.
cancelable = queue.SimpleQueue()
signaled = queue.SimpleQueue()


class TimeLimit(Exception):
    """As a task queue raises it from a signal handler."""


def on_signal(*_: object) -> None:
    signaled.put(True)
    raise TimeLimit


def spin() -> None:
    while not lost.is_set():
        pass


def perform(op, **fields):
    global client
    if op == "features":
        return {"tls": True}
    if op == "open":
        addresses, namespace = fields.pop("addresses"), fields.pop("namespace")
        terms = {"client": fields["client"], "ttl_ms": fields["ttlMs"], "on_lost": lambda _: lost.set()}
        tls = tranca.tls(**fields["tls"]) if "tls" in fields else None
        client = tranca.connect(addresses, namespace, tls=tls, **terms)
        return {"parallel": True, "session": client.session}
    if op == "cancel":
        signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)
        signaled.get()
    elif op == "busy":
        for _ in range(2):
            threading.Thread(target=spin, daemon=True).start()
    elif op == "whenLost":
        lost.wait()
    elif op == "close":
        client.close()
    else:
        return client.request(op, **fields)
    return {}


def answer(request):
    identity = request.pop("id")
    try:
        outcome = {"ok": perform(**request)}
    except tranca.Refused as error:
        outcome = {"refused": error.cause, "detail": error.detail}
    except TimeLimit as error:
        outcome = {"ok": error.tranca_result} if hasattr(error, "tranca_result") else {"failed": "canceled"}
    except Exception as error:
        outcome = {"failed": error.code if isinstance(error, tranca.SessionLost) else repr(error)}
    with writing:
        print(json.dumps({"id": identity, **outcome}), flush=True)


def read() -> None:
    for line in sys.stdin:
        request = json.loads(line)
        if request.pop("cancelable", False):
            cancelable.put(request)
        else:
            threading.Thread(target=answer, args=(request,), daemon=True).start()
    cancelable.put(None)


socket.setdefaulttimeout(0.000001)
signal.signal(signal.SIGUSR1, on_signal)
threading.Thread(target=read, daemon=True).start()
for one in iter(cancelable.get, None):
    answer(one)
