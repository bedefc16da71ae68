"""Decides for a connector with `fail_fast` whether the cluster is known to be down."""

from __future__ import annotations

import math
from collections.abc import Callable

from ._real_time import time
from ._steps import Future
from ._undo import ALWAYS_FIT
from .errors import SessionLost

# The interval at which a session with waiting calls checks that the cluster still answers.
PROBE_S = 0.5
# The shortest wait for the answer to a probe, which is a read that tests whether the cluster answers. A failover takes less
# time, so it does not count as an outage even if the connector's `patience_ms` is short.
PROBE_WAIT_MIN_S = 3.0
# The longest normal time between two checks of whether the cluster has answered. A longer gap means that this process was
# paused, and is not counted toward an outage.
GAP_MAX_S = 2 * PROBE_S


class OutageDetector:
    """Decides for one session whether the cluster is known to be down. The cluster counts as down once the opening of the
    session, or a probe (a test read), has had no answer for `patience_s` seconds. The time that a call itself waits does not
    count, because the call may be waiting for a busy lock. Any thread may use a detector."""

    def __init__(self, patience_s: float, opened: Future, before: OutageDetector | None) -> None:
        """`before` is the detector of the previous session. An outage that it has detected lasts until the new session
        opens."""
        self._patience_s = patience_s
        self._opened = opened
        # A pair: the future of the answer that this detector awaits from the cluster, and the deadline after which the cluster
        # counts as down if that answer has not come.
        self._awaited = (opened, math.inf if before is None else before._down_at)
        self._next_probe_at = 0.0
        # The time of the latest check of whether the cluster has answered.
        self._checked_at = 0.0

    @property
    def is_down(self) -> bool:
        return bool(time.monotonic() >= self._down_at)

    def begin_opening_wait(self) -> float:
        """Notes that a call waits for the session to open, and returns for how many seconds that call may wait."""
        now: float = time.monotonic()
        down_at = min(self._down_at, now + self._patience_s)
        self._awaited = (self._opened, down_at)
        return max(0.0, down_at - now)

    def maybe_probe(self, probe: Callable[[], Future]) -> None:
        """Tests the cluster by calling `probe`, unless a test is in flight or was sent a moment ago. `probe` must send a read
        that only a leader with a majority answers."""
        now = time.monotonic()
        if self._down_at == math.inf and now >= self._next_probe_at:
            self._next_probe_at, self._checked_at = now + PROBE_S, now
            self._awaited = (probe(), now + max(self._patience_s, PROBE_WAIT_MIN_S))

    @property
    def _down_at(self) -> float:
        checked_at, now = self._checked_at, time.monotonic()
        answer, down_at = self._awaited
        # Extend the wait for a probe (a test read) by the time for which this process was paused. After a pause, the answer
        # may have arrived and still be unread in the socket.
        if answer is not self._opened and not answer.is_done and checked_at < down_at and now - checked_at > GAP_MAX_S:
            down_at += now - checked_at
            self._awaited = (answer, down_at)
        self._checked_at = now
        # Any answer of the cluster ends the outage, even a refusal, because it shows that the cluster is up.
        return math.inf if answer.is_done and not isinstance(answer.error, SessionLost) else down_at


def may_fail_fast(operation: str) -> bool:
    """Returns True if a call of this operation may fail at once while the cluster is down. An operation that releases
    something that the session holds may not: the session may outlive the outage, so the request must still be delivered."""
    return operation == "seat.release" or operation not in ALWAYS_FIT
