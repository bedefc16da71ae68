"""Applies the rules for locks to the transactions of SQLAlchemy.

A mere SELECT begins a transaction there, and the program may well commit it inside a later lock. So a lock is refused only if
the transaction has a `with` block of its own, or has drawn a number. Any other lock is judged at the COMMIT of its numbers.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from typing import Any
from weakref import ref

from sqlalchemy import event
from sqlalchemy.engine import Engine
from sqlalchemy.orm import Session

from ._enclosing import KnownTransaction, enter_transaction, must_hold_locks
from ._mistakes import lock_in_transaction
from ._settler import DrawnNumber
from .errors import TrancaError


class _Transaction(KnownTransaction):
    """The present transaction of a Session or a Connection."""

    cure = "with_for_update"

    def __init__(self, subject: Any) -> None:
        super().__init__()
        self._subject = ref(subject)
        vars(subject)["tranca_transaction"] = self

    @property
    def is_open(self) -> bool:
        subject = self._subject()
        return subject is not None and subject.tranca_transaction is self and bool(subject.in_transaction())

    @property
    def refuses_locks(self) -> bool:
        subject = self._subject()
        numbers = getattr(subject, "tranca_numbers", None)
        return getattr(subject, "_trans_context_manager", None) is not None or (numbers is not None and bool(numbers.kept))


def follow_transactions() -> None:
    event.listen(Session, "after_transaction_create", _on_session_begin)
    event.listen(Engine, "begin", lambda connection: enter_transaction(_Transaction(connection)))
    event.listen(Engine, "commit", _on_commit)


def must_outlast_commit(connection: Any, numbers: Iterable[DrawnNumber]) -> None:
    """Rolls back if a task has drawn a number inside its lock, and has released that lock before the COMMIT."""
    with _rolling_back(connection):
        for lock in (lock for number in numbers for lock in number._enclosing.proven):
            if lock._call.guards_rows and lock._own is not None and not lock._own.users:
                raise lock_in_transaction(lock.names[0], _Transaction.cure)


def _on_session_begin(session: Any, transaction: Any) -> None:
    if transaction.parent is None:
        enter_transaction(_Transaction(session))


def _on_commit(connection: Any) -> None:
    with _rolling_back(connection):
        must_hold_locks()


@contextmanager
def _rolling_back(connection: Any) -> Iterator[None]:
    """After an error of its event `commit`, SQLAlchemy takes the transaction for ended, and sends no ROLLBACK."""
    try:
        yield
    except TrancaError:
        with suppress(Exception):  # The first error says more.
            connection.connection.rollback()
        raise
