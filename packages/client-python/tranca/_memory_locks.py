"""The locks and leases of `MemoryConnector`. The requests and results are those of the protocol."""

from __future__ import annotations

import itertools
import math
import threading
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from ._memory_numbers import not_in_memory
from ._real_time import time
from .errors import Refused

Fields = dict[str, Any]

LEASE_MIN_MS = 2_000
# A cycle of waits that only hints suggest becomes a deadlock after this time, as in the cluster.
HINTED_S = 5.0
# A waiting request looks this often whether a lease has ended.
LOOK_S = 0.05


@dataclass(eq=False)
class _Hold:
    name: str
    owner: str
    token: int
    since_ms: int
    mode: str = "exclusive"
    # Only a lease has an end. A user's lease also has its application, and any other lease its key.
    until_ms: int | None = None
    application: str | None = None
    key: bytes | None = None

    def view(self) -> Fields:
        lease = {} if self.application is None else {"untilMs": self.until_ms}
        return {"owner": self.owner, "client": self.application or "", "token": self.token, "sinceMs": self.since_ms, **lease}


class MemoryLocks:
    """The caller of an operation holds `changed`."""

    def __init__(self, now_ms: Callable[[], int]) -> None:
        self.changed = threading.Condition()
        self.operations: dict[str, Callable[[Fields], Fields]] = {
            "lock.acquire": self._acquire,
            "lock.release": lambda asked: self._drop(lambda hold: hold.token == asked["token"]),
            "lock.get": lambda asked: {"holders": [hold.view() for hold in self._of(asked["name"])]},
            "lock.leaseAcquire": lambda asked: self._lease_to_user("lock.leaseAcquire", asked),
            "lock.leaseTakeOver": lambda asked: self._lease_to_user("lock.leaseTakeOver", asked),
            "lock.leaseRelease": self._release_of_user,
            "session.begin": lambda asked: {"session": 0},
            "lock.lease": self._prolong,
            "session.close": lambda asked: self._drop(lambda hold: hold.key == asked["key"]),
        }
        self._now_ms = now_ms
        self._holds: list[_Hold] = []
        self._waiting: list[Fields] = []
        self._tokens = itertools.count(1)

    def _acquire(self, asked: Fields) -> Fields:
        names, key = [lock["name"] for lock in asked["locks"]], asked.get("key")
        if key is None and asked.get("call") is None:
            raise not_in_memory("a re-entrant lock")
        if asked.get("lease") is not None:
            self._must_have_lease(names, asked["lease"])
        self._wait(asked)
        token, now_ms = next(self._tokens), self._now_ms()
        for lock in asked["locks"]:
            if key is None or not self._of(lock["name"]):
                until_ms = None if key is None else now_ms + LEASE_MIN_MS
                self._holds.append(_Hold(lock["name"], asked["owner"], token, now_ms, lock["mode"], until_ms, key=key))
        return {"token": token}

    def _wait(self, asked: Fields) -> None:
        began, wait_s = time.monotonic(), math.inf if asked["waitMs"] == -1 else asked["waitMs"] / 1000
        self._waiting.append(asked)
        try:
            while blockers := self._blockers(asked):
                waited_s = time.monotonic() - began
                if wait_s > 0 and self._waits_for_itself(asked, ("proofs", "hints") if waited_s >= HINTED_S else ("proofs",)):
                    raise Refused("lock.acquire", "deadlock", {"cycle": [], "hinted": waited_s >= HINTED_S})
                if waited_s >= wait_s:
                    raise self._refusal("lock.acquire", "timeout" if wait_s > 0 else "held", blockers[0].name)
                self.changed.wait(min(LOOK_S, wait_s - waited_s))
        finally:
            self._waiting = [other for other in self._waiting if other is not asked]

    def _blockers(self, asked: Fields) -> list[_Hold]:
        def blocks(hold: _Hold, mode: str) -> bool:
            is_own = (hold.key is not None and hold.key == asked.get("key")) or (asked.get("lease") and hold.application is not None)
            return not is_own and "exclusive" in (hold.mode, mode)

        return [hold for lock in asked["locks"] for hold in self._of(lock["name"]) if blocks(hold, lock["mode"])]

    def _waits_for_itself(self, asked: Fields, fields: tuple[str, ...]) -> bool:
        """`fields` are those of a request that list the tokens of the locks around it."""
        reached = [asked]
        for request in reached:
            blocking = {hold.token for hold in self._blockers(request)}
            for other in self._waiting:
                if any(blocking.intersection(other.get(field) or ()) for field in fields):
                    if other is asked:
                        return True
                    if all(other is not one for one in reached):
                        reached.append(other)
        return False

    def _prolong(self, asked: Fields) -> Fields:
        holds = [hold for name in asked["names"] for hold in self._of(name) if hold.key == asked["key"]]
        if len(holds) < len(asked["names"]):
            raise self._refusal("lock.lease", "notHolder", asked["names"][0])
        return self._end_after(holds, self._now_ms(), asked["durationMs"])

    def _lease_to_user(self, operation: str, asked: Fields) -> Fields:
        fresh = [name for name in asked["names"] if self._lease_of(name, asked) is None]
        for name in fresh:
            may_take = operation == "lock.leaseTakeOver" and [hold.application for hold in self._of(name)] == [asked["application"]]
            if asked.get("renewOnly") or (self._of(name) and not may_take):
                raise self._refusal(operation, "notHolder" if asked.get("renewOnly") else "held", name)
        self._drop(lambda hold: hold.name in fresh)
        token, now_ms = next(self._tokens), self._now_ms()
        self._holds += [_Hold(name, asked["user"], token, now_ms, application=asked["application"]) for name in fresh]
        return self._end_after([hold for name in asked["names"] if (hold := self._lease_of(name, asked))], now_ms, asked["durationMs"])

    def _release_of_user(self, asked: Fields) -> Fields:
        holds = [self._lease_of(name, asked) for name in asked["names"]]
        self._drop(lambda hold: hold in holds)
        return {"wasHeld": None not in holds}

    def _must_have_lease(self, names: list[str], lease: Fields) -> None:
        tokens = {name: hold.token if (hold := self._lease_of(name, lease)) else math.inf for name in names}
        latest = max(tokens, key=tokens.__getitem__)
        if tokens[latest] != lease["token"]:
            raise self._refusal("lock.acquire", "notHolder", latest)

    def _lease_of(self, name: str, holder: Fields) -> _Hold | None:
        return next((hold for hold in self._of(name) if (hold.application, hold.owner) == (holder["application"], holder["user"])), None)

    def _end_after(self, holds: list[_Hold], now_ms: int, duration_ms: int) -> Fields:
        until_ms = now_ms + max(duration_ms, LEASE_MIN_MS)
        for hold in holds:
            hold.until_ms = until_ms
        return {"token": max(hold.token for hold in holds), "sinceMs": max(hold.since_ms for hold in holds), "untilMs": until_ms}

    def _of(self, name: str) -> list[_Hold]:
        now_ms = self._now_ms()
        self._holds = [hold for hold in self._holds if hold.until_ms is None or hold.until_ms > now_ms]
        return [hold for hold in self._holds if hold.name == name]

    def _drop(self, is_dropped: Callable[[_Hold], bool]) -> Fields:
        self._holds = [hold for hold in self._holds if not is_dropped(hold)]
        self.changed.notify_all()
        return {}

    def _refusal(self, operation: str, cause: str, name: str) -> Refused:
        holds = self._of(name)
        detail: Fields = {"name": name, "holders": [hold.view() for hold in holds]}
        if holds and (lease := holds[0]).application is not None:
            detail.update(user=lease.owner, application=lease.application, sinceMs=lease.since_ms, untilMs=lease.until_ms)
            detail.update({"isSaving": True} if len(holds) > 1 else {})
        return Refused(operation, cause, detail)
