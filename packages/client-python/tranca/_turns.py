"""Locks that are not re-entrant. The cluster would let all tasks of one owner in, so they queue here.

A call of the form ALONE waits for all tasks of its owner, and they all wait for it. REENTRANT waits only for ALONE. CHAIN waits like
ALONE, but lets REENTRANT in: the block of a chain may take the chain's lock again.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator
from itertools import takewhile

from ._holdings import Holding, Key, lock_keys
from ._pending import Pending
from ._real_time import time
from .errors import Refused

REENTRANT, ALONE, CHAIN = "reentrant", "alone", "chain"
# The interval at which a queued lock call whose task already holds locks checks whether it may overtake the calls ahead of
# it.
PASS_S = 1.0
# The number of checks, one per second, after which the client's local queue of lock calls counts as stuck if it has not moved.
# A call whose task holds locks may then overtake even an older call that asks for several locks at once.
STILL_CHECKS_MAX = 3
OWN_LOCK = ": the same owner holds or awaits this lock, in this task or another, and one of the calls is not re-entrant"


class Turns:
    """It belongs to the session's thread. A request stays first in its queues until the cluster has answered it."""

    def __init__(self, holdings_of: Callable[[Key], list[Holding]]) -> None:
        self._holdings_of = holdings_of
        self._queues: dict[Key, dict[Pending, None]] = {}
        self._deadlines: dict[Pending, float] = {}
        self._changed: dict[Key, None] = {}
        self._lists: set[Pending] = set()
        self._next_deadline = math.inf
        # For each queued lock call whose task already holds locks: when it next checks whether it may overtake the calls
        # ahead of it. The earliest time comes first.
        self._checks: dict[Pending, float] = {}
        # For each queued lock call that tries to overtake others: the number of older calls of its owner at the last check,
        # and the number of consecutive checks at which that number has stayed the same.
        self._progress: dict[Pending, tuple[int, int]] = {}

    def add(self, pending: Pending) -> None:
        """A request that is added again keeps its place and its deadline."""
        wait_ms = pending.fields["waitMs"]
        began = time.monotonic() if pending.first_sent is None else pending.first_sent.monotonic
        self._deadlines.setdefault(pending, math.inf if wait_ms in (-1, None) else began + wait_ms / 1000)
        for key in lock_keys(pending.fields):
            self._queues.setdefault(key, {})[pending] = None
        if len(pending.fields["locks"]) > 1:
            self._lists.add(pending)
        if pending.fields.get("inside") or pending.fields.get("within"):
            self._check_later(pending)
        pending.identity = pending.sent = pending.first_sent = None
        self._next_deadline = min(self._next_deadline, self._deadlines[pending])
        for key in lock_keys(pending.fields):
            self.touch(key)

    def remove(self, pending: Pending) -> None:
        if self._deadlines.pop(pending, None) is None:
            return
        self._lists.discard(pending)
        self._checks.pop(pending, None)
        self._progress.pop(pending, None)
        for key in dict.fromkeys(lock_keys(pending.fields)):
            del self._queues[key][pending]
            if not self._queues[key]:
                del self._queues[key]
            self.touch(key)

    def touch(self, key: Key) -> None:
        if key in self._queues:
            self._changed[key] = None

    def cancel(self, owner: str) -> None:
        for pending in [one for one in self._deadlines if one.identity is None and one.fields["owner"] == owner]:
            self.remove(pending)
            pending.settle(error=Refused(pending.operation, "canceled", {}))

    @property
    def due(self) -> float:
        """When `advance` has something to do."""
        return 0.0 if self._changed else min(self._next_deadline, next(iter(self._checks.values()), math.inf))

    def advance(self) -> Iterator[Pending]:
        """Gives the requests whose turn has come, with the rest of their wait. Refuses those whose wait is over."""
        while self._changed:
            owners = {key.owner for key in self._changed}
            for pending in self._take_changed():
                if pending.identity is None and self.obstacle(pending) is None:
                    yield self._with_rest(pending)
            # Only a list can wait at the front of a name that is free.
            for owner in owners & {one.fields["owner"] for one in self._lists}:
                yield from map(self._with_rest, self._passers(owner))
        now = time.monotonic()
        yield from map(self._with_rest, self._late_passers(now))
        if now >= self._next_deadline:
            waiting = {one: deadline for one, deadline in self._deadlines.items() if one.identity is None}
            for pending, deadline in waiting.items():
                if deadline > now:
                    continue
                if (key := self.obstacle(pending)) is None:
                    pending.write({**pending.fields, "waitMs": min(1, pending.fields["waitMs"])})
                    yield pending
                else:
                    self.refuse(pending, "held" if pending.fields["waitMs"] == 0 else "timeout", key)
            self._next_deadline = min((deadline for one, deadline in waiting.items() if deadline > now), default=math.inf)

    def _with_rest(self, pending: Pending) -> Pending:
        rest = self._deadlines[pending] - time.monotonic()
        if pending.fields["waitMs"] != 0 and rest != math.inf:
            pending.write({**pending.fields, "waitMs": max(1.0, rest * 1000)})
        return pending

    def _passers(self, owner: str) -> Iterator[Pending]:
        """A task whose lock keeps a call waiting passes the calls that wait here. Otherwise its place could cause a deadlock."""
        own = [one for one in self._deadlines if one.fields["owner"] == owner]
        sent = {key for one in own if one.identity is not None for key in lock_keys(one.fields)}
        holders = {one: self._holders(one) for one in own if one.identity is None and one.fields["waitMs"] != 0}
        awaited = {holding for some in holders.values() for holding in some}
        for pending, some in holders.items():
            if some or not sent.isdisjoint(lock_keys(pending.fields)):
                continue
            within = pending.fields.get("within")
            if any(within is None or not holding.is_alone or holding.token in within for holding in awaited):
                sent.update(lock_keys(pending.fields))
                yield pending

    def _late_passers(self, now: float) -> Iterator[Pending]:
        """Yields the queued lock calls that may now overtake the calls ahead of them in the client's local queue. A call may do
        so if its task already holds locks, it has waited for `PASS_S` seconds, and only the calls ahead still block it. This
        prevents a deadlock, because those calls may be waiting in the cluster for one of the task's locks."""
        for pending in list(takewhile(lambda one: self._checks[one] <= now, self._checks)):
            if pending.identity is None and (self._stays_behind_list(pending) or self._holders(pending)):
                self._check_later(pending)
                continue
            del self._checks[pending]
            if pending.identity is None:
                yield pending

    def _stays_behind_list(self, pending: Pending) -> bool:
        """Returns True if `pending` must stay queued behind an older, unsent call that asks for several locks, including one
        that `pending` wants. Returns False once the queue is stuck: no older call of the same owner has ended during
        `STILL_CHECKS_MAX` checks. Each call of this method counts as one check."""
        older = [one for one in takewhile(lambda one: one is not pending, self._deadlines) if one.fields["owner"] == pending.fields["owner"]]
        older_count, still_checks = self._progress.get(pending, (-1, 0))
        still_checks = still_checks + 1 if older_count == len(older) else 0
        self._progress[pending] = (len(older), still_checks)
        keys = set(lock_keys(pending.fields))
        lists = (one for one in older if one.identity is None and one in self._lists)
        return still_checks < STILL_CHECKS_MAX and any(not keys.isdisjoint(lock_keys(one.fields)) for one in lists)

    def _check_later(self, pending: Pending) -> None:
        self._checks.pop(pending, None)
        self._checks[pending] = time.monotonic() + PASS_S

    def _holders(self, pending: Pending) -> list[Holding]:
        held = (holding for key in lock_keys(pending.fields) for holding in self._holdings_of(key))
        return [holding for holding in held if holding.is_alone or pending.form != REENTRANT]

    def _take_changed(self) -> dict[Pending, None]:
        """Returns the lock requests that may have become ready to send, each once, and resets the list of changed queues. The
        client has a local queue for each owner and lock name. From each changed queue, the requests up to the first
        non-reentrant one are returned. If the owner holds the queue's lock re-entrantly, the whole queue is returned,
        because re-entrant requests may then overtake the others."""
        found: dict[Pending, None] = {}
        while self._changed:
            key = self._changed.popitem()[0]
            is_reentrant = any(not holding.is_alone for holding in self._holdings_of(key))
            for pending in self._queues.get(key, ()):
                found[pending] = None
                if pending.form != REENTRANT and not is_reentrant:
                    break
        return found

    def refuse(self, pending: Pending, cause: str, key: Key) -> None:
        self.remove(pending)
        detail = {"name": key.name, "holders": [], "queued": len(self._queues.get(key, ()))}
        pending.settle(error=Refused(pending.operation, cause, detail, OWN_LOCK))

    def obstacle(self, pending: Pending) -> Key | None:
        return next((key for key in lock_keys(pending.fields) if self.must_wait(pending, key)), None)

    def must_wait(self, pending: Pending, key: Key) -> bool:
        holdings = self._holdings_of(key)
        earlier = takewhile(lambda one: one is not pending, self._queues.get(key, ()))
        if pending.form != REENTRANT:
            return bool(holdings) or any(earlier)
        # It passes those that wait for a re-entrant holder: it may be that holder's own call.
        return holdings[0].is_alone if holdings else any(one.form == ALONE for one in earlier)
