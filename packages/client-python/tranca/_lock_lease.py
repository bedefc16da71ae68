"""A lock that is held for a time, whatever becomes of the process.

A lease is a session without a connection that holds the lock. All clients make the same session from the same key and names: see
docs/scheduled-jobs.md. Until `lock.lease` gives it its time, it ends two seconds after its last request. So a call that fails
or dies on the way has nothing to give back.
"""

from __future__ import annotations

import hashlib
import itertools
import math
import os
from collections.abc import Callable, Iterable
from typing import Any

from ._durations import Duration, to_ms
from ._held import Fields
from ._pending import Pending
from ._real_time import time
from ._session import Session
from ._steps import Runner, Steps, call
from .errors import Refused
from .owner import list_of_names

HOLDER = "lease"
KEY_SIZE = 16
TTL_MS = 2_000
DURATION_MAX_MS = 86_400_000
HEARTBEAT_S = 0.5
# The number of attempts of a call that does not wait. The lease's session may end between two steps, for example in a change of
# leader.
TRIES_MAX = 3


class LockLease:
    """An exclusive lock that survives `close()` and a crash. Objects with the same `names` and `key` are the same holder, in every
    process of the same client name. Without a given key, each `acquire` is a new holder, and `key` changes when it is granted.
    `token` is the fencing token of the last `acquire` or `renew` of this object."""

    def __init__(
        self, live: Callable[[], Steps[Session]], runner: Runner, namespace: str, names: str | Iterable[str], key: str | None
    ) -> None:
        given = list_of_names(names)
        if not given or not all(isinstance(name, str) for name in given):
            raise ValueError(f"names: {given!r}, expected at least one text")
        if key is not None and not (isinstance(key, str) and key):
            raise ValueError(f"key: {'an empty text' if key == '' else type(key).__name__}, expected a text")
        self.names = list(dict.fromkeys(given))
        self.key = key or os.urandom(KEY_SIZE).hex()
        self.token = 0
        self._live = live
        self._runner = runner
        self._namespace = namespace
        self._is_key_given = key is not None
        # The first `acquire` of this process takes the random key out. A forked child finds none.
        self._unused_keys = {os.getpid(): self.key}

    @call
    def acquire(self, duration_ms: Duration, wait_ms: Duration = 0) -> Steps[None]:
        """Takes all names or none, for `duration_ms` from the grant: at least 2 s, and at most 24 h. If a given key has the
        lease already, its time begins anew. Refused `held`, or `timeout` when the wait is over. After an error that is no refusal, or
        a cancelation, the lease may be held: `release` ends it."""
        return self._acquire(duration_ms, wait_ms)

    @call
    def try_acquire(self, duration_ms: Duration, wait_ms: Duration = 0) -> Steps[bool]:
        """As `acquire`, but False if somebody else has one of the names."""
        try:
            yield from self._acquire(duration_ms, wait_ms)
        except Refused as refusal:
            if refusal.code not in ("held", "timeout", "lockDelay"):
                raise
            return False
        return True

    @call
    def renew(self, duration_ms: Duration) -> Steps[None]:
        """The lease ends `duration_ms` from now, which may be earlier or later than before. Less than 2 s, also 0 or less, counts
        as 2 s. Refused `notHolder` if it has ended."""
        duration_ms = to_ms(duration_ms)
        terms = self._terms(1 if isinstance(duration_ms, (int, float)) and duration_ms <= 0 else duration_ms)
        session = yield from self._begin(self.key)
        self.token = yield from self._prolong(session, terms)

    @call
    def release(self) -> Steps[bool]:
        """Frees what this key still holds. False if that was not every name. The lease of another key stays."""
        session = yield from self._begin(self.key)
        was_held = True
        try:
            # If this proves that it is held, a release that is given up from here on still takes effect within two seconds.
            yield from self._prolong(session, self._terms(1))
        except Refused as refusal:
            if refusal.code != "notHolder":
                raise
            was_held = False
        try:
            yield from self._ask(session, "session.close", {})
        except Refused as refusal:
            if refusal.code != "sessionUnknown":
                raise
        return was_held

    def _terms(self, duration_ms: float) -> dict[str, Any]:
        if not (isinstance(duration_ms, (int, float)) and 0 < duration_ms <= DURATION_MAX_MS):
            raise ValueError(f"duration_ms: {duration_ms!r}, expected 1 to {DURATION_MAX_MS}")
        return {"owner": HOLDER, "names": self.names, "durationMs": math.ceil(duration_ms)}

    def _acquire(self, duration_ms: Duration, wait_ms: Duration) -> Steps[None]:
        terms, wait_ms = self._terms(to_ms(duration_ms)), to_ms(wait_ms)
        if not isinstance(wait_ms, (int, float)):
            raise ValueError(f"wait_ms: {wait_ms!r}, expected a number")
        locks = [{"name": name, "mode": "exclusive"} for name in self.names]
        until = time.monotonic() + wait_ms / 1000
        key = self.key if self._is_key_given else self._unused_keys.pop(os.getpid(), "") or os.urandom(KEY_SIZE).hex()
        for tries in itertools.count(1):
            session = yield from self._begin(key)
            left_ms = min(wait_ms, max(1.0, (until - time.monotonic()) * 1000))
            try:
                yield from self._ask(session, "lock.acquire", {"owner": HOLDER, "locks": locks, "waitMs": left_ms})
                self.key = key
                self.token = (yield from self._ask(session, "lock.lease", terms))["token"]
                return
            except Refused as refusal:
                may_wait = wait_ms == -1 or time.monotonic() < until
                if refusal.code != "sessionUnknown" or (tries >= TRIES_MAX and not may_wait):
                    raise

    def _prolong(self, session: Fields, terms: dict[str, Any]) -> Steps[int]:
        """Sets the duration of the lease, and returns its token."""
        try:
            return int((yield from self._ask(session, "lock.lease", terms))["token"])
        except Refused as refusal:
            if refusal.code != "sessionUnknown":
                raise
            raise Refused("lock.lease", "notHolder", {"name": self.names[0], "holders": []}) from None

    def _begin(self, key: str) -> Steps[Fields]:
        """Finds the session of the lease with this key, or opens it. Returns its `session` and `key`."""
        identity = "\0".join([self._namespace, key, *sorted(self.names, key=lambda name: name.encode("utf-16-be"))])
        session_key = hashlib.sha256(identity.encode()).digest()[:KEY_SIZE]
        terms = {"key": session_key, "client": HOLDER, "installation": "production", "ttlMs": TTL_MS}
        carrier = yield from self._live()
        return {"session": (yield from carrier.ask("session.begin", terms))["session"], "key": session_key}

    def _ask(self, session: Fields, operation: str, fields: dict[str, Any]) -> Steps[Any]:
        """Runs a command in the lease's session. A lock request keeps its place in a queue only while that session is renewed, so
        this renews it."""
        carrier = yield from self._live()
        carrier.must_not_be_down("session.call")
        answer = self._send(carrier, session, Pending(operation, fields))
        beat = None
        while True:
            if operation == "lock.lease":
                # Keep waiting for the answer even while the cluster is down. The cluster may already have granted the lock
                # lease. If this call raised an error, the lock could stay held for hours without the caller's knowledge.
                yield answer, HEARTBEAT_S
            else:
                yield from carrier.wait_for(answer, HEARTBEAT_S)
            if answer.is_done:
                return answer.outcome()
            if operation == "lock.acquire" and (beat is None or beat.is_done):
                beat = self._send(carrier, session, Pending("session.renew", {}))

    def _send(self, carrier: Session, session: Fields, command: Pending) -> Pending:
        return carrier.send_detached({**session, "request": os.urandom(KEY_SIZE)}, command)
