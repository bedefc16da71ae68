"""Records inside which lock blocks and transactions the running code has begun.

A new asyncio task inherits this record, and so does a new thread in some builds of Python. Such a worker may later run the jobs
of other requests. So a block is a proof only at the place that has entered it. Anywhere else it is a hint, which grants nothing.
"""

from __future__ import annotations

import os
import sys
import threading
from collections.abc import Iterable
from contextvars import ContextVar
from typing import TYPE_CHECKING, NamedTuple

from ._django_transactions import guard_commits, is_in_atomic
from ._mistakes import lock_in_transaction, lock_lost

if TYPE_CHECKING:
    from ._lock import HeldLock

DJANGO_CURE = "select_for_update. ATOMIC_REQUESTS puts each view inside a transaction, unless it has non_atomic_requests"


class Place(NamedTuple):
    """Where code runs."""

    process: int
    thread: object
    task: object


class _Thread(threading.local):
    def __init__(self) -> None:
        # The id of a thread would not do, because a later thread can get it again.
        self.identity = object()


_thread = _Thread()


def here() -> Place:
    asyncio = sys.modules.get("asyncio")
    # Another thread may be in the middle of importing asyncio.
    loop = asyncio._get_running_loop() if asyncio is not None and hasattr(asyncio, "current_task") else None
    task = (asyncio.current_task(loop) or loop) if asyncio is not None and loop is not None else None
    return Place(os.getpid(), _thread.identity, task)


class KnownTransaction:
    """A transaction of the library or of an adapter."""

    # How the program can lock in the database instead.
    cure = "SELECT ... FOR UPDATE"

    def __init__(self) -> None:
        self.place = here()

    @property
    def is_open(self) -> bool:
        raise NotImplementedError

    @property
    def refuses_locks(self) -> bool:
        return True


class _Block(NamedTuple):
    lock: HeldLock
    place: Place
    # The call has `within=None`.
    drops_inherited: bool


class Enclosing(NamedTuple):
    """The innermost lock comes last."""

    locks: list[HeldLock]
    # The locks whose blocks the running thread and task has entered itself.
    proven: list[HeldLock]
    transactions: list[KnownTransaction]


_entered: ContextVar[tuple[_Block | KnownTransaction, ...]] = ContextVar("tranca_enclosing", default=())
# True while `async with` awaits a call of `tranca.aio`. A lock of that call is a block, and no handle.
is_entering: ContextVar[bool] = ContextVar("tranca_is_entering", default=False)


def enter_block(lock: HeldLock, drops_inherited: bool) -> None:
    _entered.set((*_still_open(), _Block(lock, here(), drops_inherited)))
    guard_commits(must_hold_locks)


def enter_transaction(transaction: KnownTransaction) -> None:
    _entered.set((*_still_open(), transaction))


def enclosing(drops_inherited: bool = False) -> Enclosing:
    """Returns the blocks and transactions around the running code, as far as they are still open."""
    found: list[_Block | KnownTransaction] = []
    for entry in _still_open():
        if isinstance(entry, _Block) and entry.drops_inherited:
            found = [one for one in found if one.place == entry.place]
        found.append(entry)
    if not found:
        return Enclosing([], [], [])
    place = here()
    # The child of a fork has none of its parent's locks.
    found = [one for one in found if (one.place == place if drops_inherited else one.place.process == place.process)]
    blocks = [one for one in found if isinstance(one, _Block)]
    transactions = [one for one in found if isinstance(one, KnownTransaction)]
    return Enclosing([one.lock for one in blocks], [one.lock for one in blocks if one.place == place], transactions)


def must_be_outside(transactions: Iterable[KnownTransaction], name: str) -> None:
    """Refuses a block that takes the lock `name` inside one of these transactions, or inside one of Django."""
    if is_in_atomic():
        raise lock_in_transaction(name, DJANGO_CURE)
    for transaction in transactions:
        if transaction.refuses_locks:
            raise lock_in_transaction(name, transaction.cure)


def must_hold_locks(earlier: Iterable[HeldLock] = ()) -> None:
    """Raises `notHolder` if the block of an enclosing lock, or of an `earlier` one, still runs without its lock."""
    for lock in [*earlier, *enclosing().locks]:
        # In this order, a block that ends meanwhile fails nothing.
        if not lock.is_held and lock._is_open:
            raise lock_lost(lock.names[0], lock.loss_reason or "unknown")


def _still_open() -> list[_Block | KnownTransaction]:
    return [one for one in _entered.get() if (one.lock._is_open if isinstance(one, _Block) else one.is_open)]
