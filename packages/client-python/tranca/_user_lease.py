"""The edit lock: a lease that belongs to a user. The cluster has all of its rules."""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable, Iterable
from typing import Any, NamedTuple

from ._lock_call import INHERITED, LockCall
from ._lock_lease import DURATION_MAX_MS
from ._steps import Steps, call
from ._task_lock import TaskLock
from .errors import Refused
from .owner import Owner, list_of_names

HOLDER_BYTES_MAX = 200
TOKEN_DIGITS_MAX = 15

# The default of `application` and `user`. None is a mistake, such as a user who has not signed in.
NOT_GIVEN: Any = object()

_saves = itertools.count(1)


class LeaseHolder(NamedTuple):
    """The user who has a lease. The times are milliseconds since 1970."""

    user: str
    application: str
    since_ms: int
    until_ms: int


class UserLease:
    """An exclusive lock that belongs to a user for a time, on every server of an application. Its calls never wait.

    `token`, `since_ms` and `until_ms` are those of the last `acquire`, `renew` or `take_over` of this object, or 0."""

    def __init__(
        self, owner_of: Callable[[str], Owner], names: str | Iterable[str], key: str | None, application: str | None, user: str | None
    ) -> None:
        given = list_of_names(names)
        if not given or not all(isinstance(name, str) for name in given):
            raise ValueError(f"names: {given!r}, expected at least one text")
        if key is not None:
            raise ValueError("key: given, expected none in the lease of a user")
        self.names = list(dict.fromkeys(given))
        self.application = _checked("application", application)
        self.user = _checked("user", user)
        self.token = self.since_ms = self.until_ms = 0
        self._owner_of = owner_of
        self._owner = owner_of("")
        self._runner = self._owner._runner

    @call
    def acquire(self, duration_ms: float) -> Steps[None]:
        """Takes all names or none, and renews those that the user has. The lease ends `duration_ms` from now: at least 2 s,
        and at most 24 h. Refused `held`, whose detail has `user`, `application`, `sinceMs` and `untilMs` if a user has the name."""
        return self._take("lock.leaseAcquire", duration_ms)

    @call
    def try_acquire(self, duration_ms: float) -> Steps[bool]:
        """As `acquire`, but False if somebody else has one of the names."""
        try:
            yield from self._take("lock.leaseAcquire", duration_ms)
        except Refused as refusal:
            if refusal.code not in ("held", "lockDelay"):
                raise
            return False
        return True

    @call
    def renew(self, duration_ms: float) -> Steps[None]:
        """The lease ends `duration_ms` from now. Less than 2 s, also 0 or less, counts as 2 s. Refused `notHolder` if the user
        does not have every name."""
        return self._take("lock.leaseAcquire", duration_ms, renewOnly=True)

    @call
    def take_over(self, duration_ms: float, reason: str = "") -> Steps[None]:
        """As `acquire`, even if another user of the application has the lease. The cluster's history names both users, and
        `reason`. Refused `held` while a save runs (`isSaving` in the detail), or if anything else holds a name."""
        return self._take("lock.leaseTakeOver", duration_ms, reason=reason)

    @call
    def release(self) -> Steps[bool]:
        """Ends the user's lease. False if the user did not have every name. Other holders keep their names."""
        return bool((yield from self._ask("lock.leaseRelease", {"names": self.names, **self._holder()}))["wasHeld"])

    @call
    def holder(self) -> Steps[LeaseHolder | None]:
        """The user who has a lease of one of the names, whoever that is, or None."""
        for name in self.names:
            for holder in (yield from self._ask("lock.get", {"namespace": "", "name": name}))["holders"]:
                if holder.get("untilMs") is not None:
                    return LeaseHolder(holder["owner"], holder["client"], holder["sinceMs"], holder["untilMs"])
        return None

    def save(self, token: int | str, *, guards_rows: bool = True) -> TaskLock:
        """Returns a lock for `with` or `async with`, whose block runs under the user's lease. Nobody else gets the names until
        the block ends, even if the lease ends first. Put the transaction inside the block.

        `token` is the lease's token from the time at which the page read the record, as a number or as digits. Entering the
        block is refused `notHolder` if the user has lost the lease since then, and `held` while another save of it runs."""
        digits = str(token)
        if not (digits.isascii() and digits.isdigit() and len(digits) <= TOKEN_DIGITS_MAX):
            raise ValueError(f"token: {digits[:TOKEN_DIGITS_MAX]!r}, expected the token that the lease had when the page was shown")
        lease = {**self._holder(), "token": int(digits)}
        block = LockCall(self._owner, self.names, "exclusive", 0, 0, INHERITED, guards_rows, is_block=True, is_single_use=True, lease=lease)
        return TaskLock(block, lambda: self._owner_of(f"{self.user} (task {next(_saves)})"))

    def _holder(self) -> dict[str, Any]:
        return {"application": self.application, "user": self.user}

    def _take(self, operation: str, duration_ms: float, **more: Any) -> Steps[None]:
        if not (isinstance(duration_ms, (int, float)) and (duration_ms > 0 or "renewOnly" in more) and duration_ms <= DURATION_MAX_MS):
            raise ValueError(f"duration_ms: {duration_ms!r}, expected 1 to {DURATION_MAX_MS}")
        terms = {"names": self.names, **self._holder(), "durationMs": math.ceil(max(1, duration_ms)), **more}
        grant = yield from self._ask(operation, terms)
        self.token, self.since_ms, self.until_ms = grant["token"], grant["sinceMs"], grant["untilMs"]

    def _ask(self, operation: str, fields: dict[str, Any]) -> Steps[Any]:
        session = yield from self._owner._live()
        return (yield from session.ask(operation, fields))


def _checked(field: str, value: object) -> str:
    if isinstance(value, str) and 0 < len(value.encode()) <= HOLDER_BYTES_MAX:
        return value
    shown = "not given" if value is NOT_GIVEN else repr(value)
    raise ValueError(f"{field}: {shown}, expected a text of 1 to {HOLDER_BYTES_MAX} bytes")
