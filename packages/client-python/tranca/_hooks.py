"""Follows the transaction of a framework, so that its numbers are verified before COMMIT and settled afterwards."""

from __future__ import annotations

from collections.abc import Callable

from ._dbapi import Connection, driver_of
from ._drawn_number import DrawnNumber
from ._mistakes import rolling_back
from ._settle_limits import RETRY_S
from ._settle_reports import wait_for_answer
from .errors import TrancaError


class OpenNumbers:
    """The numbers of the open transaction of one connection."""

    def __init__(self) -> None:
        self.kept: list[DrawnNumber] = []
        self._undone: list[DrawnNumber] = []

    def undo(self, count: int) -> None:
        """Notes that a savepoint was rolled back. The transaction had `count` numbers when the savepoint was set.

        On an engine without ids of transactions, `verify` could take such a number for one of a lost transaction.
        """
        for number in self.kept[count:]:
            number._note_end(is_uncommitted=True)
        self._undone += self.kept[count:]
        del self.kept[count:]

    def verify(self, roll_back: Callable[[], object]) -> None:
        """Verifies all numbers before the COMMIT. After an error it rolls back by itself, because a framework that does not
        expect the error may commit when it turns autocommit on again."""
        errors = []
        for number in self.kept:
            try:
                number.verify()
            except TrancaError as error:
                errors.append(error)
        if errors:
            with rolling_back(roll_back):
                raise errors[0]

    def confirm(self) -> None:
        """Confirms the numbers after a successful COMMIT. The application must still hold the connection."""
        numbers, self.kept = self.kept, []
        for number in numbers:
            if number._drawn_in is None:
                continue
            connection, table = driver_of(number._drawn_in[0]), number._settler.table
            # No savepoint can come between `verify` and this COMMIT, so the table needs no second look.
            if table.has_committed(connection, number._row, number._is_kept):
                number._settler.reports.report(number, "used", may_ride=True)
            number.settle_later(committed=True)

    def check_rollback(self, connection: Connection | None) -> None:
        """Keeps the numbers in doubt if the ROLLBACK that has just run on the driver's `connection` was incomplete."""
        numbers = [*self.kept, *self._undone]
        if connection is None or not numbers or not numbers[0]._settler.table.was_rollback_incomplete(connection):
            return
        answers = [number._settler.reports.report(number, None) for number in numbers if number.committed is None]
        wait_for_answer(*answers)

    def settle(self, has_ended: bool, may_commit: bool = False, connection: Connection | None = None) -> None:
        """Settles all numbers that `confirm` has not taken.

        `may_commit`: the hook does not see how the transaction ends.
        `connection`: the driver's, if its COMMIT or ROLLBACK has succeeded. The numbers then return before the next draw.
        """
        for number in [] if may_commit else self.kept:
            number._note_end(is_uncommitted=True)
        numbers, self.kept, self._undone = [*self.kept, *self._undone], [], []
        try:
            if connection is not None:
                for settler in {number._settler for number in numbers}:
                    settler.direct.return_now(connection, [number for number in numbers if number._settler is settler])
        finally:
            for number in numbers:
                number._settler.settle_soon(number, 0.0 if has_ended else RETRY_S[0])
