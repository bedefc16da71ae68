"""Implements `Connector.lock`, for which the program names no owner (the cluster's identity of a lock holder). The lock
excludes every other thread and task, also those of the same process.

The client creates a new owner for each outermost `with` block. A nested block uses the same owner, and shares the locks of
the blocks around it.
"""

from __future__ import annotations

from collections.abc import Callable
from contextvars import ContextVar
from typing import Any

from ._held import Lock
from ._steps import Block, Future, Runner, Steps, call
from ._task_locks import WITHIN_MAX, enter_block
from ._threads import call_back
from .errors import Refused

USER_BYTES_MAX = 200

# The `with` blocks of `Connector.lock` that enclose the running code, with the innermost last. A new asyncio task inherits
# them, and a new thread does not.
_around: ContextVar[tuple[HeldLock, ...]] = ContextVar("tranca_connector_locks", default=())


class _Grant:
    """One lock at the cluster, with the nested `with` blocks that use it. The last of these blocks to end releases the
    lock."""

    def __init__(self, lock: Lock, is_exclusive: bool) -> None:
        self.lock = lock
        self.names = frozenset(lock.names)
        self.is_exclusive = is_exclusive
        self.blocks: set[HeldLock] = set()

    def raise_if_lost(self, operation: str) -> None:
        if (reason := self.lock.loss_reason) is not None:
            self.lock._session.must_be_alive()
            raise Refused(operation, "notHolder", {"reason": reason})


class HeldLock:
    """The value that `with connector.lock(...) as lock` binds. It has the locked `names`, the fencing `token`, and the same
    ways to learn of a lost lock as `Lock` has."""

    def __init__(self, runner: Runner, scope: object, owner: Any, names: list[str]) -> None:
        self.names = names
        self.token = 0
        self._runner = runner
        self._scope = scope
        self._owner = owner
        self._task = runner.caller()
        self._grants: list[_Grant] = []
        # A future that is done when the lock's `with` block has ended.
        self._left = Future()
        # A future that is done when one of the locks is lost or the `with` block ends. Its result is the reason for the loss,
        # or None if no lock was lost.
        self._end = Future()

    @property
    def is_held(self) -> bool:
        """True while the `with` block runs, none of its locks is lost, and the session is known to be alive."""
        return not self._end.is_done and all(grant.lock.is_held for grant in self._grants)

    @property
    def loss_reason(self) -> str | None:
        """The reason why one of the locks was lost, with the values of `Lock.loss_reason`. None if no lock was lost."""
        self._note_loss()
        reason: str | None = self._end.result
        return reason

    def on_lost(self, callback: Callable[[str], object]) -> None:
        """Runs `callback(reason)` once if one of the locks is lost: on a new thread, or with `tranca.aio` in the caller's
        loop."""
        end, callback = self._end, self._runner.listener(callback)
        end.listen(lambda: None if end.result is None else call_back(callback, end.result))

    @call
    def wait_lost(self, timeout: float | None = None) -> Steps[bool]:
        """Waits until one of the locks is lost, and returns True. Returns False if the `with` block ends or `timeout` seconds
        pass first."""
        yield self._end, timeout
        return self.loss_reason is not None

    def _note_loss(self) -> None:
        for grant in self._grants:
            if not self._end.is_done and (reason := grant.lock.loss_reason) is not None:
                self._end.settle(reason)

    def _use(self, grant: _Grant) -> None:
        self._grants.append(grant)
        grant.blocks.add(self)
        self.token = max(self.token, grant.lock.token)
        grant.lock._holding.end.listen(self._note_loss)

    def _leave(self) -> list[Lock]:
        """Marks this `with` block as ended, and returns those of its locks that no other block uses, for the caller to
        release."""
        self._left.settle()
        self._end.settle(None)
        for grant in self._grants:
            grant.lock._holding.end.forget(self._note_loss)
            grant.blocks.discard(self)
        return [grant.lock for grant in self._grants if not grant.blocks]


class TaskLock(Block):
    """The context manager that `Connector.lock` returns. It locks nothing until `with` or `async with` enters it. Any number
    of tasks may enter the same object."""

    def __init__(self, connector: Any, names: list[str], user: str, mode: str, wait_ms: float, priority: int) -> None:
        if not all(isinstance(name, str) for name in names):
            raise ValueError(f"names: {names!r}, expected texts")
        if not isinstance(user, str) or len(user.encode()) > USER_BYTES_MAX:
            raise ValueError(f"user: {user!r}, expected a text of at most {USER_BYTES_MAX} bytes")
        if mode not in ("exclusive", "shared"):
            raise ValueError(f"mode: {mode!r}, expected exclusive or shared")
        if not isinstance(wait_ms, (int, float)):
            raise ValueError(f"wait_ms: {wait_ms!r}, expected a number")
        self._connector = connector
        self._runner = connector._runner
        self._names = list(dict.fromkeys(names))
        self._user = user
        self._terms = (mode, wait_ms, priority)
        self._is_exclusive = mode == "exclusive"
        self._open: list[HeldLock] = []

    def _enter(self) -> Steps[HeldLock]:
        held, around = self._share()
        try:
            yield from self._take_rest(held, around)
        except BaseException:
            _abandon(held._leave())
            raise
        self._open.append(held)
        _around.set((*(block for block in _around.get() if not block._left.is_done), held))
        enter_block(held._left, [name for grant in held._grants for name in grant.lock.names])
        return held

    def _share(self) -> tuple[HeldLock, list[HeldLock]]:
        """Returns the `HeldLock` for a `with` block that is being entered, and those of the running blocks that enclose it. If
        an enclosing block already holds a lock that the new block wants, the new block shares that lock."""
        # `process` is a different object in a forked child, so the child does not count as inside its parent's `with` blocks.
        process = self._connector._process()
        while True:
            around = [block for block in _around.get() if block._scope is process and not block._left.is_done]
            owner = around[-1]._owner if around else self._connector.owner(f"{self._user} (task {next(process.tasks)})".lstrip())
            held = HeldLock(self._runner, process, owner, list(self._names))
            for grant in _grants_of(around):
                if not grant.names.isdisjoint(self._names):
                    held._use(grant)
            # Start again if another thread has ended an enclosing `with` block meanwhile, because its locks may have been
            # released.
            if not any(block._left.is_done for block in around):
                return held, around
            _abandon(held._leave())

    def _take_rest(self, held: HeldLock, around: list[HeldLock]) -> Steps[None]:
        """Asks the cluster for those of the wanted locks that no enclosing `with` block holds already."""
        rest = self._names
        for grant in held._grants:
            grant.raise_if_lost("lock.acquire")
            if self._is_exclusive and not grant.is_exclusive:
                raise Refused("lock.acquire", "upgrade", {"name": next(name for name in rest if name in grant.names), "holders": []})
            rest = [name for name in rest if name not in grant.names]
        if rest:
            within = [grant.lock.token for grant in _grants_of(around)][-WITHIN_MAX:]
            held._use(_Grant((yield from held._owner._lock_for_block(rest, *self._terms, within)), self._is_exclusive))
        for grant in held._grants[:-1] if rest else ():
            grant.raise_if_lost("lock.acquire")

    def _exit(self, has_failed: bool) -> Steps[None]:
        # Find the `with` block that is ending: the innermost one that the calling task has entered. If that task has entered
        # none, take the block that was entered last, because a framework may end a block on another thread than the one that
        # began it.
        blocks, task = self._open.copy(), self._caller()
        held = next((block for block in reversed(blocks) if block._task == task), blocks[-1])
        self._open.remove(held)
        unused = held._leave()
        try:
            while unused:
                yield from unused.pop()._exit(False)
        finally:
            _abandon(unused)
        for grant in held._grants:
            if grant.lock.loss_reason != "closed":
                grant.raise_if_lost("lock.release")

    def _caller(self) -> object:
        try:
            return self._runner.caller()
        except RuntimeError:  # The garbage collector ends the block of a coroutine outside of its loop.
            return None


def _grants_of(blocks: list[HeldLock]) -> list[_Grant]:
    return list(dict.fromkeys(grant for block in blocks for grant in block._grants))


def _abandon(locks: list[Lock]) -> None:
    """Releases the locks without waiting for the answers."""
    for lock in locks:
        lock._abandon_block()
