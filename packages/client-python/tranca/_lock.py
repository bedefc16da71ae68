"""The lock that one call gets. It has a grant of its own, or uses those of enclosing locks, or both.

Threads share grants without a mutex, because a finalizer may release a lock at any point.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from ._enclosing import enter, must_be_outside
from ._held import LockGrant, Losable
from ._steps import Block, Future, Steps, call
from .errors import Refused

if TYPE_CHECKING:
    from ._lock_call import LockCall


class HeldLock(Losable):
    """The value that `with connector.lock(...) as lock` binds. It has the locked `names` and the fencing `token`. Give the token
    to whatever the lock protects, and refuse smaller ones there."""

    def __init__(self, call: LockCall) -> None:
        self.names = list(call.names)
        self.token = 0
        self._call = call
        self._runner = call.owner._runner
        self._grants: list[LockGrant] = []
        # The grant of this call's own request. None if enclosing locks have all its names.
        self._own: LockGrant | None = None
        # The locks that were proven to enclose this one. A call that passes this lock proves them too.
        self._outer: list[HeldLock] = []
        # True until the program releases the lock, even if it is lost.
        self._is_open = True
        # The grants whose last user was this lock, so that it must release them.
        self._unused: list[LockGrant] = []
        self._ended = Future()

    @property
    def is_held(self) -> bool:
        """True if the lock was neither released nor lost, and the session is guaranteed at this moment."""
        return not self._ended.is_done and all(grant.is_held for grant in self._grants)

    def _note_loss(self) -> None:
        for grant in self._grants:
            if not self._ended.is_done and (reason := grant.loss_reason) is not None:
                self._ended.settle(reason)

    def _use(self, grant: LockGrant) -> None:
        self._grants.append(grant)
        grant.users.add(self)
        self.token = max(self.token, grant.token)
        grant._holding.end.listen(self._note_loss)

    def _begin_block(self) -> None:
        if self.names:
            enter(self)

    def _leave(self) -> None:
        self._is_open = False
        self._ended.settle(None)
        self._outer = []
        for grant in self._grants:
            grant._holding.end.forget(self._note_loss)
            if self in grant.users:
                grant.users.discard(self)
                if not grant.users:
                    self._unused.append(grant)

    def _abandon(self) -> None:
        """Releases the lock without waiting for the answers."""
        self._leave()
        for grant in self._unused:
            grant._abandon_block()

    def _exit(self, has_failed: bool) -> Steps[None]:
        self._leave()
        rest = self._unused.copy()
        try:
            while rest:
                yield from rest.pop()._exit(False)
        finally:
            for grant in rest:
                grant._abandon_block()
        if self._ended.result not in (None, "closed"):
            for grant in self._grants:
                grant._must_be_kept("lock.release")


class Lock(HeldLock, Block):
    """The result of `Owner.lock`. It is a handle, which any thread may keep and release, until `with` makes it a block."""

    @call
    def release(self) -> Steps[None]:
        """Gives the lock back. A second call does nothing, nor does one after the client was closed. After a loss it raises
        Refused or SessionLost: it may have been somebody else's by now."""
        return self._exit(False)

    @call
    def downgrade(self) -> Steps[None]:
        """Exclusive becomes shared: others read as well, and nobody gets in between. The names of an enclosing lock do not change.
        A re-entrant name stays exclusive while its owner has another exclusive lock on it."""
        own = self._own
        if own is None:
            return
        if not self._is_open:
            raise Refused("lock.downgrade", "notHolder", {"name": self.names[0], "holders": []})
        # Set first, so that a nested call on another thread either sees it or is seen here.
        was_exclusive, own.is_exclusive = own.is_exclusive, False
        if was_exclusive and len(own.users) > 1:
            own.is_exclusive = True
            raise ValueError("downgrade: a nested call still uses the names of this lock: wait for that call first")
        yield from own.downgrade()

    def _enter(self) -> Steps[Lock]:
        if self._own is not None and not self._call.is_block:
            self._own._holding.is_handle = False
            try:
                if self._call.guards_rows:
                    must_be_outside(self._own.names[0])
            except Exception:
                yield from self._end_block(True)
                raise
        self._begin_block()
        return self
