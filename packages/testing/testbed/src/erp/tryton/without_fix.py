"""For `--without-fix`: the drill appends this to its installed copy of tranca/_numbers.py.

A number is then reserved, and confirmed after the COMMIT. The database records nothing. If the server dies between the two
steps, the number returns although an invoice has it.
"""

from contextlib import suppress
from typing import Any

from trytond.transaction import Transaction


class _ConfirmedAfterCommit:
    def __init__(self, session: Any, sequence: Any, seed: str) -> None:
        terms = {"ttlMs": 10_000, "spec": sequence.spec, "seedIfAbsent": seed or None}
        result = session.request("sequence.reserve", {**sequence._fields, **terms})
        self.value = result["value"]
        self._session = session
        self._fields = {**sequence._fields, "value": self.value, "id": result["id"]}
        self._operation = "sequence.rollback"
        self._is_aborted = False
        Transaction().join(self)

    def tpc_finish(self, _transaction: Any) -> None:
        # Tryton also commits the empty transaction that follows a rollback.
        if not self._is_aborted:
            self._operation = "sequence.confirm"

    def tpc_abort(self, _transaction: Any) -> None:
        self._is_aborted = True

    def _ignore(self, _transaction: Any) -> None:
        pass

    tpc_begin = commit = tpc_vote = _ignore

    def settle(self) -> None:
        with suppress(Exception):
            self._session.request(self._operation, self._fields)


globals()["Numbers"].draw = lambda numbers, _connection, sequence, after: _ConfirmedAfterCommit(numbers._session, sequence, after)
