"""The context manager that `Connector.lock` returns."""

from __future__ import annotations

import sys
from collections.abc import Callable
from dataclasses import replace

from ._enclosing import Place, here
from ._lock import HeldLock
from ._lock_call import LockCall
from ._steps import Block, Steps
from ._threads import call_back, cannot_wait, log
from .owner import Owner

NEVER_ENTERED = "%s:%d: lock(%r) has locked nothing, because its block was never entered: use it in `with` or `async with`, or call owner.lock"


class TaskLock(Block):
    """A lock that is taken only when `with` or `async with` enters it. Any number of threads and tasks may enter the same
    object."""

    def __init__(self, call: LockCall, next_owner: Callable[[], Owner]) -> None:
        """Each `with` block makes `call` with a new owner from `next_owner`."""
        self._runner = call.owner._runner
        self._call = call
        self._next_owner = next_owner
        self._open: list[tuple[Place, HeldLock]] = []
        caller = sys._getframe(2)
        # The values for NEVER_ENTERED, until a block is entered.
        self._unentered: tuple[object, ...] = (caller.f_code.co_filename, caller.f_lineno, call.names)

    def __del__(self) -> None:
        if not self._unentered:
            return
        if cannot_wait() and not sys.is_finalizing():
            # Logging takes locks, which the session's thread must not wait for.
            call_back(log.error, NEVER_ENTERED, *self._unentered)
        else:
            log.error(NEVER_ENTERED, *self._unentered)

    def _enter(self) -> Steps[HeldLock]:
        self._unentered = ()
        lock = yield from replace(self._call, owner=self._next_owner()).take(HeldLock)
        self._open.append((here(), lock))
        lock._begin_block()
        return lock

    def _exit(self, has_failed: bool) -> Steps[None]:
        # The block that ends is the innermost one of the calling task. If that task has entered none, it is the latest one,
        # because a framework may end a block on another thread than the one that began it.
        blocks, place = self._open.copy(), here()
        block = next((one for one in reversed(blocks) if one[0] == place), blocks[-1])
        self._open.remove(block)
        return block[1]._exit(has_failed)
