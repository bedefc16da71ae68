"""Follows Tryton's COMMIT, so that a number never returns after it, even if the database fails over and loses the row."""

from __future__ import annotations

import tranca


class CommitHook:
    """A data manager of Tryton's transaction. All are equal, so a transaction keeps the first one that joins."""

    def __init__(self) -> None:
        self.numbers: list[tranca.DrawnNumber] = []
        self._aborted: set[tranca.DrawnNumber] = set()

    def __eq__(self, other: object) -> bool:
        return isinstance(other, CommitHook)

    def tpc_vote(self, _transaction: object) -> None:
        for number in self.numbers:
            number.verify()

    def tpc_finish(self, _transaction: object) -> None:
        numbers, self.numbers = self.numbers, []
        for number in numbers:
            number.settle_later(committed=True)

    def tpc_abort(self, _transaction: object) -> None:
        """Tryton calls it before the ROLLBACK, also after a COMMIT that failed."""
        self._aborted.update(self.numbers)
        self.numbers = []

    def settle(self, number: tranca.DrawnNumber) -> None:
        """Settles the numbers. It runs when the transaction has given its connection back."""
        number.settle(committed=False if number in self._aborted else None)

    def tpc_begin(self, _transaction: object) -> None:
        """Nothing happens in the other phases."""

    commit = abort = tpc_begin
