"""The drill's ERP in Python. It prints its records: see ../records.ts."""

import signal
import threading
import time

from tranca import Client, Refused, SessionLost, Unreachable, connect, spec, tls

NAME = "python"
stopping = threading.Event()


def record(kind: str, value: object) -> None:
    print(int(time.time() * 1000), kind, value, flush=True)


def post_invoices(client: Client) -> None:
    user = client.owner("user")
    # A lost session keeps its lock for a while. Tokens grow over all locks.
    lock = f"{NAME}-{client.session}"
    while not stopping.wait(0.2):
        try:
            user.license(4000, user=NAME, group="office")
            record("license", "inUse")
            record("token", user.lock(lock).token)
            number = user.reserve("invoice", spec=spec(width=9))
            number.confirm()
            record("number", number.text)
        except Refused as refusal:
            record("refused", refusal.code)
        user.release()


signal.signal(signal.SIGTERM, lambda *_: stopping.set())
while not stopping.is_set():
    credentials = tls(ca="credentials/ca.crt", cert="credentials/appserver-1.crt", key="credentials/appserver-1.key")
    try:
        with connect("10.0.0.10:5555", namespace="production", client=NAME, tls=credentials) as client:
            post_invoices(client)
    except SessionLost as error:
        record("lost", error)
    except Unreachable as error:
        record("refused", error.code)
