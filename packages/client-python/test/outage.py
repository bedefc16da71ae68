"""An application that is wired once: see `runThroughOutage`."""

from __future__ import annotations

import os
import sqlite3
import sys
import threading
import time
from collections.abc import Callable

import tranca


def ask(step: str) -> None:
    print(step, flush=True)
    sys.stdin.readline()


def until(is_done: Callable[[], object]) -> None:
    while not is_done():
        time.sleep(0.02)


def code_of(call: Callable[[], object]) -> str:
    try:
        call()
    except tranca.TrancaError as error:
        return str(error.code)
    return "done"


def start() -> None:
    ask("?start")
    until(lambda: connector.is_connected)


def post() -> str:
    with numbers.transaction() as transaction:
        return transaction.draw(invoices).text


def users() -> list[str]:
    return [grant["user"] for grant in connector.request("license.grants")["grants"]]


lost = threading.Event()
connector = tranca.Connector(
    os.environ["TRANCA_ADDRESSES"],
    "outage",
    ttl_ms=4_000,
    patience_ms=200,
    tls=tranca.tls(*(os.environ[f"TRANCA_{name}"] for name in ("CA", "CERT", "KEY"))),
    on_lost=lambda _: lost.set(),
    emergency_gateway=os.environ["TRANCA_URL"],
)
numbers = connector.numbers(lambda: sqlite3.connect(sys.argv[1]))
maria, bia = connector.owner("maria"), connector.owner("bia é/1")
invoices = maria.sequence("nf", spec=tranca.spec(width=6))
print("before the start:", code_of(post))
assert code_of(lambda: bia.license(4000)) == "unreachable"

start()
print("first:", post())
held = [maria.lock("a"), maria.license(4000, user="maria", group="sales", units=2)]
# The confirmation of this number is on its way when the session ends.
with numbers.transaction() as transaction:
    second = transaction.draw(invoices).text
    ask("?stop 2")
    ask("?emergency")
lost.wait()
print("lost:", *(one.loss_reason for one in held))
print("without the cluster:", code_of(lambda: maria.lock("b")))
until(lambda: code_of(lambda: maria.license(4000, user="gone")) == "done")
maria.release()
print("signed out")
kept, refused = bia.license(4000, user="bia", group="sales"), bia.license(4999, user="bia")
assert (kept.status, kept.is_held, refused.is_held) == ("emergency", True, True)
seat = connector.seat(4000, user="eva", group="sales")
assert seat.acquire(60_000).is_emergency and seat.release()

start()
# The lost session had this lock, and all units of the contract.
lock = maria.lock("a", wait_ms=0)
# A command is executed after the confirmation, but a read may overtake it.
print("committed meanwhile:", second, connector.request("sequence.lookup", name="nf", scope={"company": "", "branch": ""}, value=second)["state"])
# The contract has no such product.
assert refused.wait_lost()
until(lambda: "bia" in users() or not kept.is_held)
assert kept.is_held and "gone" not in users()
kept.release()
assert "bia" not in users()
grant = maria.license(4000, user="ana", group="sales")
print("next:", post(), grant.status, str(lock.is_held).lower())
connector.close()
print("after close:", code_of(post))
