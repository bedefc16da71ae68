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
losses = []
# The objects of `hold`, by the id of their request.
objects = {}
watches = []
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


def on_lost(error):
    losses.append(error)
    lost.set()


def resolve_with(hosts):
    resolve = socket.getaddrinfo
    socket.getaddrinfo = lambda host, *more, **named: [one for ip in hosts.get(host, [host]) for one in resolve(ip, *more, **named)]


def hold(identity, kind, owner, name, waitMs=0, reentrant=False, ttlMs=None, idleMs=None):
    user = client.owner(owner)
    take = {
        "lock": lambda: user.lock(name, wait_ms=waitMs, reentrant=reentrant),
        "semaphore": lambda: user.permits(name, total=1, wait_ms=waitMs),
        "code": lambda: user.hold_code(name),
        "license": lambda: user.license(name, user=owner, wait_ms=waitMs, idleMs=idleMs),
        "reservation": lambda: user.reserve(name, ttl_ms=ttlMs),
    }
    held = objects[identity] = take[kind]()
    more = {field: getattr(held, field) for field in ("grant", "value") if hasattr(held, field)}
    return {"token": getattr(held, "token", None) or 0, **more}


def perform(op, identity, /, **fields):
    global client
    if op == "features":
        return {"tls": True, "hosts": True, "standby": True, "knocks": True}
    if op == "open":
        addresses, namespace = fields.pop("addresses"), fields.pop("namespace")
        terms = {"client": fields["client"], "ttl_ms": fields["ttlMs"], "on_lost": on_lost, "standby": True}
        tls = tranca.tls(**fields["tls"]) if "tls" in fields else None
        resolve_with(fields.get("hosts", {}))
        client = tranca.connect(addresses, namespace, tls=tls, **terms)
        return {"parallel": True, "hosts": True, "session": client.session}
    if op == "hold":
        return hold(identity, **fields)
    if op == "isHeld":
        return {"held": objects[fields["held"]].is_held}
    if op == "whenLost" and "held" in fields:
        reasons = queue.SimpleQueue()
        objects[fields["held"]].on_lost(reasons.put)
        return {"reason": reasons.get()}
    if op == "whenLost":
        lost.wait()
        return {"message": str(losses[0])}
    if op == "sleep":
        clock = tranca._real_time.time
        wall = clock.time
        clock.time = lambda: wall() + fields["ms"] / 1000
        return {"held": [identity for identity, held in objects.items() if held.is_held]}
    if op == "nextEvent":
        event = next(watches[-1])
        return {"kind": event["kind"], "name": event["name"]}
    if op == "cancel":
        signal.pthread_kill(threading.main_thread().ident, signal.SIGUSR1)
        signaled.get()
    elif op == "busy":
        for _ in range(2):
            threading.Thread(target=spin, daemon=True).start()
    elif op == "release":
        held = objects[fields["held"]]
        held.rollback() if isinstance(held, tranca.Number) else held.release()
    elif op == "owner.release":
        client.owner(fields["owner"]).release()
    elif op == "watch":
        watches.append(client.watch(prefix=fields["prefix"], namespace=fields["namespace"]))
    elif op == "exit":
        cancelable.put(None)
        threading.Event().wait()
    elif op == "close":
        client.close()
    else:
        return client.request(op, **fields)
    return {}


def answer(request):
    identity = request.pop("id")
    try:
        outcome = {"ok": perform(request.pop("op"), identity, **request)}
    except tranca.Refused as error:
        outcome = {"failed": error.code} if error.code == "compacted" else {"refused": error.code, "detail": error.detail}
    except TimeLimit as error:
        outcome = {"ok": error.tranca_result} if hasattr(error, "tranca_result") else {"failed": "canceled"}
    except Exception as error:
        outcome = {"failed": error.code if isinstance(error, tranca.SessionLost) else repr(error)}
    with writing:
        print(json.dumps({"id": identity, **outcome}), flush=True)


def read() -> None:
    # Not sys.stdin: Python cannot end while a thread waits in its buffer.
    for line in open(0, encoding="utf-8", closefd=False):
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
