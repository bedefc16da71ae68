"""One call for a lock. It is a holder of its own, and waits in the cluster. It gets a held name again only on proof: it passes
the enclosing lock as `within`, or it runs inside that lock's block on the same thread and asyncio task."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from itertools import takewhile
from typing import TYPE_CHECKING, Any, TypeVar

from . import _tuning
from ._durations import Duration, to_ms
from ._enclosing import Enclosing, enclosing, must_be_outside
from ._held import LockGrant
from ._lock import HeldLock
from ._steps import Steps
from .errors import Refused

if TYPE_CHECKING:
    from ._session import Session
    from .owner import Owner

# How many handles of one owner the client lists in `hints`. The cluster keeps track of further ones.
LISTED_HANDLES_MAX = 16

_L = TypeVar("_L", bound=HeldLock)
# The default of `within`. It cannot be None, because `within=None` means that the call is inside no lock.
INHERITED: Any = object()


@dataclass
class LockCall:
    owner: Owner
    names: list[str]
    mode: str
    wait_ms: Duration
    priority: int
    within: HeldLock | None
    guards_rows: bool
    # True if `with` enters the lock. None for a blocking `Owner.lock`, which cannot see whether `with` follows.
    is_block: bool | None
    is_reentrant: bool = False
    # True if the owner serves only this call.
    is_single_use: bool = False
    # The field `lease` of a save. Only the cluster can check it, so such a call borrows no name.
    lease: dict[str, Any] | None = None

    def __post_init__(self) -> None:
        if not all(isinstance(name, str) for name in self.names):
            raise ValueError(f"names: {self.names!r}, expected texts")
        if self.mode not in ("exclusive", "shared"):
            raise ValueError(f"mode: {self.mode!r}, expected exclusive or shared")
        if not isinstance(to_ms(self.wait_ms), (int, float)):
            raise ValueError(f"wait_ms: {self.wait_ms!r}, expected a number")
        if not (self.within is None or self.within is INHERITED or isinstance(self.within, HeldLock)):
            raise ValueError(f"within: {type(self.within).__name__}, expected the lock that `with ... as lock` binds, or None")
        self.names = list(dict.fromkeys(self.names))

    def take(self, kind: type[_L]) -> Steps[_L]:
        around = enclosing(self.within is None)
        while True:
            lock = kind(self)
            try:
                fresh = self._borrow(lock, around)
                # Another thread may have released an enclosing lock meanwhile, and with it a grant that this one was to use.
                if all(outer._is_open for outer in lock._outer):
                    if self.is_block and self.guards_rows and fresh:
                        must_be_outside(fresh[0])
                    if self.names:
                        yield from self._ask(lock, around, fresh)
                    return lock
            except BaseException:
                lock._abandon()
                raise
            lock._abandon()

    def _passed(self) -> list[HeldLock]:
        """Returns the lock of `within` after the locks around it. A released lock proves nothing, nor do those around it."""
        if not isinstance(self.within, HeldLock):
            return []
        return list(takewhile(lambda lock: lock._is_open, [self.within, *reversed(self.within._outer)]))[::-1]

    def _borrow(self, lock: HeldLock, around: Enclosing) -> list[str]:
        """Lets `lock` use the grants of proven locks that have its names. Returns the names that the cluster must grant."""
        passed = self._passed()
        for grant in passed[-1]._grants if passed else ():
            grant._must_be_kept("lock.acquire")
        # A block of this task also proves the lock that it has passed as `within`.
        blocks = [outer for block in around.proven for outer in [*block._call._passed(), block]]
        proven = [outer for outer in blocks if self._may_borrow_from(outer._call)] + passed
        lock._outer = [outer for outer in dict.fromkeys(proven) if outer._is_open]
        fresh = self.names
        for grant in reversed(_grants_of(lock._outer)):
            if self.lease or grant.name_set.isdisjoint(fresh) or self._upgrades(grant):
                continue
            lock._use(grant)
            grant._must_be_kept("lock.acquire")
            if self.mode == "exclusive" and not grant.is_exclusive:
                detail = {"name": next(name for name in fresh if name in grant.name_set), "holders": []}
                raise Refused("lock.acquire", "upgrade", detail, ": the enclosing lock has this name in shared mode")
            fresh = [name for name in fresh if name not in grant.name_set]
        return fresh

    def _may_borrow_from(self, outer: LockCall) -> bool:
        """Whether a block of the running thread and task gives its names to this call. Two named owners are two users, also
        on one thread."""
        is_same_user = self.is_single_use or outer.is_single_use or self.owner.name == outer.owner.name
        return self.is_block is not False and is_same_user and self.owner._session is outer.owner._session

    def _upgrades(self, grant: LockGrant) -> bool:
        """Returns True if this call asks the cluster to make the shared `grant` exclusive. That needs two re-entrant calls of one
        owner."""
        is_same_holder = self.is_reentrant and not grant._holding.is_of_call and grant._fields["owner"] == self.owner.name
        return is_same_holder and self.mode == "exclusive" and not grant.is_exclusive

    def _ask(self, lock: HeldLock, around: Enclosing, fresh: list[str]) -> Steps[None]:
        session = yield from self.owner._live()
        borrowed = lock._grants.copy()
        if any(grant._session is not session for passed in self._passed()[-1:] for grant in passed._grants):
            raise ValueError("within: a lock of another session, expected a lock of the same connector or client")
        if fresh:
            fields = {"locks": [{"name": name, "mode": self.mode} for name in fresh], "waitMs": self.wait_ms, "priority": self.priority}
            terms = self._nesting(session, lock, around)
            _, holding, result = yield from self.owner._hold("lock.acquire", {**fields, **terms, "lease": self.lease}, session)
            release = {"owner": self.owner.name, "names": fresh, "token": result["token"], "mode": self.mode}
            lock._own = LockGrant(session, lock._runner, holding, release, result)
            lock._use(lock._own)
            holding.is_handle = terms["call"] == "block" and self.is_block is None
        for grant in borrowed:
            grant._must_be_kept("lock.acquire")

    def _nesting(self, session: Session, lock: HeldLock, around: Enclosing) -> dict[str, Any]:
        """Returns the fields `call`, `proofs` and `hints`."""
        proofs = _tokens_of([*lock._outer, *(() if self.is_block is False else around.proven)], session)
        handles = [] if self.is_single_use else session._holdings.handles_of(self.owner.name, LISTED_HANDLES_MAX)
        hints = [token for token in [*_tokens_of(around.locks, session), *handles] if token not in proofs][-_tuning.WITHIN_MAX:]
        # Even an empty list makes the owner's handles hints.
        has_hints = self.within is not None and (bool(hints) or not self.is_single_use)
        # A lock that `with` may enter is sent as a block, or a double click would be a hint. Until `with` enters it, the owner's
        # other calls list it in their hints.
        is_block = len(handles) < LISTED_HANDLES_MAX if self.is_block is None else self.is_block
        call = None if self.is_reentrant else "block" if is_block else "handle"
        return {"call": call, "proofs": proofs[-_tuning.WITHIN_MAX:] or None, "hints": hints if has_hints else None}


def _grants_of(locks: Iterable[HeldLock]) -> list[LockGrant]:
    return list(dict.fromkeys(grant for lock in locks for grant in lock._grants))


def _tokens_of(locks: Iterable[HeldLock], session: Session) -> list[int]:
    return [grant.token for grant in _grants_of(locks) if grant._session is session]
