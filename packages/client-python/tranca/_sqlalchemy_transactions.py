"""Applies the rules for locks to the transactions of SQLAlchemy.

A mere SELECT begins a transaction there, and the program may well commit it inside a later lock. So a lock is refused only if
the transaction has a `with` block of its own, or has drawn a number. Any other lock is judged at the COMMIT of its numbers.
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any
from weakref import ref

from sqlalchemy import event
from sqlalchemy.engine import Engine
from sqlalchemy.orm import Session

from ._drawn_number import DrawnNumber
from ._enclosing import KnownTransaction, enter, must_hold_locks
from ._mistakes import lock_in_transaction, rolling_back

CURE = "with_for_update"


def follow_transactions() -> None:
    event.listen(Session, "after_transaction_create", lambda session, begun: None if begun.parent else _on_begin(session))
    event.listen(Engine, "begin", _on_begin)
    event.listen(Engine, "commit", check_locks)


def check_locks(connection: Any, numbers: Iterable[DrawnNumber] = ()) -> None:
    """Rolls back before a COMMIT if an enclosing lock is lost, or if the lock around the draw of one of `numbers` has ended."""
    with rolling_back(lambda: connection.connection.rollback()):
        must_hold_locks()
        for lock in (lock for number in numbers for lock in number._enclosing.proven):
            if lock._call.guards_rows and lock._own is not None and not lock._own.users:
                raise lock_in_transaction(lock.names[0], CURE)


def _on_begin(session_or_connection: Any) -> None:
    find: Any = ref(session_or_connection)

    def is_open() -> bool:
        subject = find()
        return subject is not None and subject.tranca_transaction is transaction and bool(subject.in_transaction())

    def refuses_locks() -> bool:
        numbers = getattr(find(), "tranca_numbers", None)
        return getattr(find(), "_trans_context_manager", None) is not None or (numbers is not None and bool(numbers.kept))

    transaction = vars(session_or_connection)["tranca_transaction"] = KnownTransaction(CURE, is_open, refuses_locks)
    enter(transaction)
