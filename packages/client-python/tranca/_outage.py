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
# The shortest wait for the answer to a probe. A failover takes less, so it is no outage even with a short patience.
PROBE_WAIT_MIN_S = 3.0
# The longest normal time between two checks for an answer. A longer gap counts as a pause of the process.
GAP_MAX_S = 2 * PROBE_S


class OutageDetector:
    """The cluster is down while the opening of one session, or a probe in it, has had no answer for the whole patience. The time that
    a call itself waits does not count, because the call may be waiting for a busy lock. Any thread may use a detector."""

    def __init__(self, patience_s: float, opened: Future, before: OutageDetector | None) -> None:
        """`before` is the detector of the previous session, whose outage continues until this session opens."""
        self._patience_s = patience_s
        self._opened = opened
        # The awaited answer, and the time from which its absence is an outage.
        self._awaited = (opened, math.inf if before is None else before._down_at)
        self._next_probe_at = 0.0
        # The time of the latest check for the awaited answer.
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
        """`probe` sends a read that only a leader with a majority answers."""
        now = time.monotonic()
        if self._down_at == math.inf and now >= self._next_probe_at:
            self._next_probe_at, self._checked_at = now + PROBE_S, now
            self._awaited = (probe(), now + max(self._patience_s, PROBE_WAIT_MIN_S))

    @property
    def _down_at(self) -> float:
        checked_at, now = self._checked_at, time.monotonic()
        answer, down_at = self._awaited
        # A pause of the process extends the wait for a probe, because the answer may still be unread in the socket.
        if answer is not self._opened and not answer.is_done and checked_at < down_at and now - checked_at > GAP_MAX_S:
            down_at += now - checked_at
            self._awaited = (answer, down_at)
        self._checked_at = now
        # A refusal also ends the outage, because it shows that the cluster answers.
        return math.inf if answer.is_done and not isinstance(answer.error, SessionLost) else down_at


def may_fail_fast(operation: str) -> bool:
    """False for an operation that gives back something of the session. The session may outlive the outage, so such a request must
    still be delivered."""
    return operation == "seat.release" or operation not in ALWAYS_FIT
