"""Records the locks that each thread or task holds.

The cluster knows only owners, and several tasks may share one owner. So each lock request lists the locks that its task
holds. With that list, the cluster can tell a deadlock from two tasks that each take one lock.
"""

from __future__ import annotations

from contextvars import ContextVar
from typing import TYPE_CHECKING, NamedTuple

from ._holdings import Holding
from ._real_time import time
from ._steps import Future

if TYPE_CHECKING:
    from ._session import Session

WITHIN_MAX = 64
INSIDE_MAX = 1_000
# The limit on the total length of the lock names in a lock request: the wanted names, plus the names that the caller already
# holds, which go in the optional field `inside`. Above the limit, that field is left out, because the request might not fit
# into one protocol frame.
NAMES_LENGTH_MAX = 160_000
# The time that a thread has between getting a lock and entering the lock's `with` block. After this time, the client assumes
# that the program uses the lock without `with`, and so cannot tell which thread works under it.
WITHOUT_BLOCK_S = 1.0


class _Taken(NamedTuple):
    task: object
    owner: str
    holding: Holding


# True while an `async with` statement awaits a lock call. The lock is then known to be held for exactly that statement's
# body.
is_entering: ContextVar[bool] = ContextVar("tranca_is_entering", default=False)
# The non-reentrant locks that the running code has taken, with the innermost last. A new asyncio task inherits a copy of this
# variable, so each entry names the task that holds the lock.
_taken: ContextVar[tuple[_Taken, ...]] = ContextVar("tranca_task_locks", default=())
# The lock names of all `with` blocks around the running code. Each block also has a future that is done when the block ends.
_blocks: ContextVar[tuple[tuple[Future, list[str]], ...]] = ContextVar("tranca_lock_blocks", default=())
# The locks of asyncio that no `async with` has entered, each with its owner. `wait_for` and `gather` hide which task holds them.
_plain: dict[Holding, str] = {}


def remember(task: object, owner: str, holding: Holding, is_block: bool) -> None:
    """Records that the task has got a lock that is not re-entrant."""
    _name(_Taken(task, owner, holding))
    if not isinstance(task, int) and not is_block:
        _plain[holding] = owner
        holding.end.listen(lambda: _plain.pop(holding, None))


def enter(task: object, holding: Holding, names: list[str]) -> None:
    """The task begins the block of the lock, so it is the holder."""
    holding.unentered = None
    if (owner := _plain.pop(holding, None)) is not None:
        _name(_Taken(task, owner, holding))
    enter_block(holding.end, names)


def enter_block(end: Future, names: list[str]) -> None:
    """Records that the current thread or task holds the locks with these names, until the future `end` is done."""
    _blocks.set((*(block for block in _blocks.get() if not block[0].is_done), (end, names))[-INSIDE_MAX:])


def within_of(task: object, owner: str, is_of_task: bool) -> list[int | None] | None:
    """The field `within` of a request of this task. An empty list says that it certainly holds nothing, and None says nothing."""
    around = [one for one in _taken.get() if one.owner == owner and not one.holding.end.is_done]
    if tokens := [one.holding.token for one in around if one.task == task]:
        return tokens
    if isinstance(task, int):
        return [] if is_of_task else None
    # A task that began inside a block may be one that the block waits for.
    return None if around or owner in list(_plain.values()) else []


def inside_of(wanted: list[str]) -> list[str] | None:
    """Returns the names of the locks whose `with` blocks enclose the running code, for the field `inside` of a request for
    the `wanted` locks. Returns None if the request would become too large with that field."""
    inside = list(dict.fromkeys(name for end, names in _blocks.get() if not end.is_done for name in names))[-INSIDE_MAX:]
    return inside if sum(map(len, [*wanted, *inside])) <= NAMES_LENGTH_MAX else None


def has_lock_without_block(session: Session, owner: str, thread: object) -> bool:
    """Returns True if `owner` holds a re-entrant lock that was taken without a `with` statement. Any thread may be working
    under such a lock. So a new lock request of that owner cannot tell the cluster's deadlock detection which locks stay held
    while the request waits."""
    for holding in session._holdings.of_owner(owner):
        if (unentered := holding.unentered) is None or holding.end.is_done:
            continue
        taker, since = unentered
        # Skip a lock that another thread got only a moment ago, because that thread may be about to use it in a `with`
        # statement.
        if taker == thread or time.monotonic() - since >= WITHOUT_BLOCK_S:
            return True
    return False


def _name(taken: _Taken) -> None:
    held = [one for one in _taken.get() if not one.holding.end.is_done and one.holding is not taken.holding]
    _taken.set((*held, taken)[-WITHIN_MAX:])
