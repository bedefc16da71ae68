"""The lock of a connector, which needs no owner. It excludes every other thread and task, also those of the same process.

Each outermost block gets a new owner. A nested block uses the same owner, and shares the grants of the blocks around it.
"""

from __future__ import annotations

from collections.abc import Callable
from contextvars import ContextVar
from typing import Any

from ._steps import Block, Future, Runner, Steps, call
from ._task_locks import WITHIN_MAX, enter_block
from ._threads import call_back
from .errors import Refused
from .held import Lock

USER_BYTES_MAX = 200

# The blocks around the running code, with the innermost last. A new task of asyncio inherits them, and a new thread does not.
_around: ContextVar[tuple[HeldLock, ...]] = ContextVar("tranca_connector_locks", default=())


class _Grant:
    """One lock at the cluster, with the blocks that use it. The last of these blocks releases it."""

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
    """What the block of `Connector.lock` gets: its `names`, its fencing `token`, and the signs of a loss that any lock has."""

    def __init__(self, runner: Runner, scope: object, owner: Any, names: list[str]) -> None:
        self.names = names
        self.token = 0
        self._runner = runner
        self._scope = scope
        self._owner = owner
        self._task = runner.caller()
        self._grants: list[_Grant] = []
        # Done when the block has ended.
        self._left = Future()
        # Done when a lock is lost or the block ends. Its result is the reason of the loss, or None if there was no loss.
        self._end = Future()

    @property
    def is_held(self) -> bool:
        """True while the block runs, no name is lost, and the session is guaranteed."""
        return not self._end.is_done and all(grant.lock.is_held for grant in self._grants)

    @property
    def loss_reason(self) -> str | None:
        """None, or one of the reasons of `Lock.loss_reason`."""
        self._note_loss()
        reason: str | None = self._end.result
        return reason

    def on_lost(self, callback: Callable[[str], object]) -> None:
        """Runs `callback(reason)` once after a loss: on a new thread, or with `tranca.aio` in the caller's loop."""
        end, callback = self._end, self._runner.listener(callback)
        end.listen(lambda: None if end.result is None else call_back(callback, end.result))

    @call
    def wait_lost(self, timeout: float | None = None) -> Steps[bool]:
        """Returns True after a loss, and False if the block has ended or `timeout` seconds are over."""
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
        """Ends the block, and returns the locks that no block uses any more."""
        self._left.settle()
        self._end.settle(None)
        for grant in self._grants:
            grant.lock._holding.end.forget(self._note_loss)
            grant.blocks.discard(self)
        return [grant.lock for grant in self._grants if not grant.blocks]


class TaskLock(Block):
    """The result of `Connector.lock`. It takes nothing until `with` or `async with` enters it, and any number of tasks may do so."""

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
        """Returns a new block, which uses each enclosing grant that has one of its names, and the open blocks around it."""
        # The child of a fork has another object, and so is outside of its parent's blocks.
        process = self._connector._process()
        while True:
            around = [block for block in _around.get() if block._scope is process and not block._left.is_done]
            owner = around[-1]._owner if around else self._connector.owner(f"{self._user} (task {next(process.tasks)})".lstrip())
            held = HeldLock(self._runner, process, owner, list(self._names))
            for grant in _grants_of(around):
                if not grant.names.isdisjoint(self._names):
                    held._use(grant)
            # Another thread may have ended an enclosing block meanwhile, and released its grants.
            if not any(block._left.is_done for block in around):
                return held, around
            _abandon(held._leave())

    def _take_rest(self, held: HeldLock, around: list[HeldLock]) -> Steps[None]:
        """Asks the cluster for the names that no enclosing block has."""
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
        # A framework may end a block on another thread than the one that began it.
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
