"""Settles numbers: the table says whether a number was committed, and the cluster is informed."""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Iterator
from contextlib import closing
from typing import Any

from ._dbapi import Connect, Connection, short_transaction
from ._session import Session
from ._table import Outcome, Row, Table
from .errors import Refused

POLL_S = 2.0
FIRST_PRUNE_S = 3_600.0
PRUNE_S = 86_400.0
# A caller waits this long for the answer of the cluster. The request goes on after that.
ANSWER_S = 2.0
PAGE_SIZE = 1_000
# Each has a connection, and may wait for the transaction of a frozen process.
WORKERS_MAX = 4
OWNER = "settler"

log = logging.getLogger("tranca")


class DrawnNumber:
    """A number that was drawn inside a transaction of the database. `text` is what is printed.

    `committed` is None until the number is settled. Then it is the database's answer, also if COMMIT raised an error.
    """

    def __init__(self, settler: Settler, counter: dict[str, Any], result: dict[str, Any]) -> None:
        self.value: str = result["value"]
        self.text: str = result["prefix"] + self.value
        self.id: int = result["id"]
        self.period: str = counter["scope"]["period"]
        self.reissued: bool = result.get("reissued", False)
        self.committed: bool | None = None
        self._settler = settler
        self._counter = counter
        self._row = Row(result["row"]["counter"], self.value, self.id, result["row"]["reservedMs"])

    def settle(self) -> bool | None:
        """Call it after COMMIT or ROLLBACK. It confirms the number or gives it back, and returns `committed`.

        It never raises an error: if it fails, or if nobody calls it, any client of this database settles the number later.
        """
        if self.committed is None:
            self._settler.try_settle(self)
        return self.committed


class Settler:
    """Settles the numbers of one database, on request and in the background. The background ends with the session."""

    def __init__(self, session: Session, table: Table, connect: Connect) -> None:
        self._session = session
        self._table = table
        self._connect = connect
        self._lock = threading.Condition()
        self._waiting: dict[int, DrawnNumber] = {}
        self._running: set[int] = set()
        self._workers = 0
        self._settled_before_ms: int | None = None
        threading.Thread(target=self._poll, name="tranca-settler", daemon=True).start()

    def try_settle(self, number: DrawnNumber, ended: Connection | None = None) -> None:
        """`ended` is the connection on which the number's transaction has ended. Without it, the settler opens one."""
        try:
            if ended is None:
                with closing(self._connect()) as connection:
                    outcome = self._table.decide(connection, number._row)
            else:
                # A missing row can never come, so it needs no tombstone.
                with short_transaction(ended):
                    outcome = self._table.read(ended, number._row) or "aborted"
            number.committed = outcome == "used"
            self.report(number, outcome)
        except Exception as error:  # Each driver has its own errors.
            log.warning("number %s of %r will be settled later: %s", number.text, number._counter["name"], error)

    def report(self, number: DrawnNumber, outcome: Outcome) -> None:
        fields = {**number._counter, "value": number.value, "id": number.id}
        try:
            if outcome == "aborted":
                self._session.send("sequence.rollback", {**fields, "database": self._table.database}, ANSWER_S)
            else:
                self._session.send("sequence.confirm", fields, ANSWER_S)
        except Refused as error:
            # Another client was quicker.
            if error.code not in ("notReserved", "reservationLost"):
                raise

    def open_numbers(self, **filters: Any) -> Iterator[tuple[dict[str, Any], DrawnNumber]]:
        """The entries of `sequence.inDoubt` that belong to this database."""
        database, after = self._table.database, None
        while True:
            page = self._session.request(
                "sequence.inDoubt", {"database": database, "limit": PAGE_SIZE, "after": after, **filters}
            )
            self._settled_before_ms = page.get("settledBeforeMs")
            for entry in page["numbers"]:
                # An earlier version of the cluster ignores the filter.
                if entry.get("database") == database:
                    counter = {"owner": OWNER, "name": entry["name"], "scope": entry["scope"]}
                    yield entry, DrawnNumber(self, counter, entry)
            after = page.get("next")
            if after is None:
                return

    def settle_soon(self, number: DrawnNumber) -> None:
        """A number that does not fit into the queue is found again by a later poll."""
        with self._lock:
            if number.id in self._running or len(self._waiting) >= PAGE_SIZE:
                return
            self._waiting.setdefault(number.id, number)
            if self._workers >= WORKERS_MAX:
                return
            self._workers += 1
        threading.Thread(target=self._work, name="tranca-settler", daemon=True).start()

    def wait_for(self, numbers: list[DrawnNumber], seconds: float) -> None:
        """Settles in the background, and waits for a limited time: the caller may hold the last connection of a pool."""
        for number in numbers:
            self.settle_soon(number)
        with self._lock:
            self._lock.wait_for(
                lambda: all(one.id not in self._waiting and one.id not in self._running for one in numbers), seconds
            )

    def _work(self) -> None:
        while True:
            with self._lock:
                if not self._waiting or self._session.has_ended:
                    self._workers -= 1
                    return
                number = self._waiting.pop(next(iter(self._waiting)))
                self._running.add(number.id)
            self.try_settle(number)
            with self._lock:
                self._running.remove(number.id)
                self._lock.notify_all()

    def _poll(self) -> None:
        prune_at = time.monotonic() + FIRST_PRUNE_S
        last_failure = ""
        while True:
            try:
                for _, number in self.open_numbers():
                    self.settle_soon(number)
                if self._settled_before_ms is not None and time.monotonic() >= prune_at:
                    prune_at = time.monotonic() + PRUNE_S
                    with closing(self._connect()) as connection:
                        self._table.prune(connection, self._settled_before_ms)
                last_failure = ""
            except Exception as error:  # Each driver has its own errors.
                if str(error) != last_failure and not self._session.has_ended:
                    log.warning("cannot look after the table tranca_numbers: %s", error)
                last_failure = str(error)
            if self._session.wait_for_end(POLL_S):
                return
