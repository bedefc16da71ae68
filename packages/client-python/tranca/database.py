"""Numbers inside the application's database transaction: a number and its document are committed together, or not at all."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any

from ._dbapi import Connect, Connection, has_begun, is_autocommit
from ._session import Session
from ._settler import DrawnNumber, Settler
from ._table import Table
from .errors import Refused, TrancaError
from .sequence import Sequence

# After this time the number is in doubt. That does no harm to a transaction that has it and is still running.
RESERVATION_TTL_MS = 10_000
SKIPS_MAX = 10_000
# A draw with `after` waits this long until the numbers before it are settled.
SETTLE_S = 5.0


class Numbers:
    """The result of `Client.numbers`. All threads may use it."""

    def __init__(self, session: Session, connect: Connect) -> None:
        self._session = session
        self._table = Table(connect)
        self._settler = Settler(session, self._table, connect)

    @property
    def database(self) -> int:
        """The id by which the cluster knows this database."""
        return self._table.database

    @contextmanager
    def transaction(self, connection: Connection) -> Iterator[Callable[..., DrawnNumber]]:
        """Commits at the end of the block, or rolls back after an error. Then it settles the numbers that the block drew.

        with numbers.transaction(connection) as draw:
            number = draw(owner.sequence("nf"))
            connection.execute("INSERT INTO invoice VALUES (?)", (number.text,))
        """
        if is_autocommit(connection):
            raise ValueError("connection: autocommit is on, expected a connection whose commit() ends the transaction")
        drawn: list[DrawnNumber] = []
        is_open = True

        def draw(sequence: Sequence, after: str | None = None) -> DrawnNumber:
            if not is_open:
                raise ValueError("draw was called after the end of its transaction")
            return self._draw(connection, sequence, after, drawn)

        has_ended = False
        try:
            yield draw
            connection.commit()
            has_ended = True
        except BaseException:
            with suppress(Exception):  # The first error says more.
                connection.rollback()
                has_ended = True
            raise
        finally:
            is_open = False
            for number in drawn:
                if has_ended:
                    self._settler.try_settle(number, connection)
                else:
                    self._settler.settle_soon(number)

    def draw(self, connection: Connection, sequence: Sequence, after: str | None = None) -> DrawnNumber:
        """Draws inside the open transaction of a framework. Call `number.settle()` after its COMMIT or ROLLBACK, when
        the connection is back in its pool.

        `after` keeps documents in the order of their numbers. It is the last value that the application has used, read under a
        lock that lasts until the end of the transaction; "" if there is none yet. The result is larger. A smaller number that
        came back becomes a declared gap, and a counter that is behind moves on.
        """
        if is_autocommit(connection) and not has_begun(connection):
            raise ValueError("connection: autocommit is on and no transaction has begun, expected an open transaction")
        drawn: list[DrawnNumber] = []
        try:
            return self._draw(connection, sequence, after, drawn)
        except BaseException:
            for number in drawn:
                self._settler.settle_soon(number)
            raise

    def _draw(self, connection: Connection, sequence: Sequence, after: str | None, drawn: list[DrawnNumber]) -> DrawnNumber:
        """`drawn` gets each number that must be settled, also if this call fails."""
        if after is not None:
            self._settle_after(sequence, after)
        for _ in range(SKIPS_MAX):
            number = self._reserve(sequence, after)
            drawn.append(number)
            if after and len(after) != len(number.value):
                raise ValueError(f"after: {after!r}, expected a value of {len(number.value)} digits")
            is_late = after is not None and number.value <= after
            if is_late and not number.reissued:
                reason = f"the application has counted up to {after}"
                self._session.request("sequence.ensureAtLeast", {**number._counter, "value": after, "reason": reason})
            outcome = self._table.read(connection, number._row)
            if outcome is not None:
                # Emergency mode, or the cluster before a restore, has used it. Or this process slept and was shut out.
                self._settler.report(number, outcome)
            elif is_late:
                self._declare_gap(number, f"out of order: the application has counted up to {after}")
            else:
                self._table.use(connection, number._row)
                return number
            drawn.pop()
        raise TrancaError("counterBehind", f"{SKIPS_MAX} numbers of {sequence.name!r} in a row were not usable: draw again")

    def _reserve(self, sequence: Sequence, after: str | None) -> DrawnNumber:
        terms = {"ttlMs": RESERVATION_TTL_MS, "spec": sequence.spec, "seedIfAbsent": sequence.seed or after or None}
        result = self._session.request("sequence.reserve", {**sequence.fields, **terms, "database": self.database})
        counter: dict[str, Any] = sequence.fields
        counter["scope"]["period"] = result["period"]
        if "row" not in result:
            self._session.request("sequence.rollback", {**counter, "value": result["value"], "id": result["id"]})
            raise TrancaError("levelTooLow", "the cluster cannot draw numbers inside a transaction: upgrade all its members")
        return DrawnNumber(self._settler, counter, result)

    def _settle_after(self, sequence: Sequence, after: str) -> None:
        """The caller has the application's lock, so the holders of larger numbers have lost theirs. Their numbers come first."""
        found = self._settler.open_numbers(prefix=sequence.name, reserved=True)
        self._settler.wait_for([number for entry, number in found if sequence.includes(entry) and number.value > after], SETTLE_S)

    def _declare_gap(self, number: DrawnNumber, reason: str) -> None:
        self._settler.report(number, "aborted")
        try:
            self._session.request("sequence.gap", {**number._counter, "from": number.value, "to": number.value, "reason": reason})
        except Refused as error:
            # Another program has taken the number.
            if error.code != "notFree":
                raise
