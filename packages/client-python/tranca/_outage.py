"""Decides for a connector with `fail_fast` whether the cluster is known to be down."""

from __future__ import annotations

from collections.abc import Callable

from ._pending import Pending
from ._real_time import time
from ._steps import Future, Steps
from ._undo import ALWAYS_FIT, needs_answer
from .errors import SessionLost

# The interval at which a session with waiting calls checks that the cluster still answers.
PROBE_S = 0.5
# The shortest wait for the answer to a probe, which is a read that tests whether the cluster answers. A failover takes less
# time, so it does not count as an outage even if the connector's `patience_ms` is short.
PROBE_WAIT_MIN_S = 3.0
# A longer time between two readings of a `Countdown` means that this process was stalled.
STALL_S = 2 * PROBE_S


class Countdown:
    """Counts down the time for which the cluster may stay silent. The time in which this process is stalled does not count,
    because the cluster's answer may have arrived meanwhile and still be unread in the socket. While a call waits, some thread
    must read the countdown every `PROBE_S` seconds."""

    def __init__(self, seconds: float) -> None:
        self._reading: tuple[float, float] = (time.monotonic(), seconds)

    def left_s(self) -> float:
        """Returns the time that remains, or 0."""
        read_at, left_s = self._reading
        now = time.monotonic()
        if now - read_at <= STALL_S:
            left_s -= now - read_at
        self._reading = (now, left_s)
        return max(0.0, left_s)


class OutageDetector:
    """Decides for one session whether the cluster is known to be down. The cluster counts as down once the opening of the
    session, or a probe (a test read), has had no answer for `patience_s` seconds. The time that a call itself waits does not
    count, because the call may be waiting for a busy lock. Any thread may use a detector."""

    def __init__(self, patience_s: float, opened: Future, before: OutageDetector | None) -> None:
        """`before` is the detector of the previous session. An outage that it has detected lasts until the new session
        opens."""
        self._patience_s = patience_s
        self._opened = opened
        # A pair: the future of the answer that this detector awaits from the cluster, and the time until the cluster counts as
        # down if that answer does not come.
        self._awaited: tuple[Future, Countdown | None] = (opened, None if before is None else before._until_down)
        self._next_probe_at = 0.0

    @property
    def is_down(self) -> bool:
        until_down = self._until_down
        return until_down is not None and until_down.left_s() == 0

    def begin_opening_wait(self) -> Countdown:
        """Notes that a call waits for the session to open, and returns the time for which that call may wait."""
        until_down = self._until_down
        if until_down is None or until_down.left_s() > self._patience_s:
            until_down = Countdown(self._patience_s)
        self._awaited = (self._opened, until_down)
        return until_down

    def maybe_probe(self, probe: Callable[[], Future]) -> None:
        """Tests the cluster by calling `probe`, unless a test is in flight or was sent a moment ago. `probe` must send a read
        that only a leader with a majority answers."""
        now = time.monotonic()
        if self._until_down is None and now >= self._next_probe_at:
            self._next_probe_at = now + PROBE_S
            self._awaited = (probe(), Countdown(max(self._patience_s, PROBE_WAIT_MIN_S)))

    @property
    def _until_down(self) -> Countdown | None:
        answer, until_down = self._awaited
        # Any answer of the cluster ends the outage, even a refusal, because it shows that the cluster is up.
        return None if answer.is_done and not isinstance(answer.error, SessionLost) else until_down


class LongWaits:
    """The calls of one session that have waited for more than `PROBE_S`. One thread of the session watches for an outage on
    behalf of all of them, so they need no timers. Any thread may use this object."""

    def __init__(self) -> None:
        # The request of each call, by the future on which that call sleeps.
        self._requests: dict[Future, Pending] = {}

    def __bool__(self) -> bool:
        return bool(self._requests)

    def wait(self, request: Pending, seconds: float | None) -> Steps[None]:
        """Waits until the request is answered, `interrupt` is called, or `seconds` have passed."""
        woken = Future()
        try:
            self._requests[woken] = request
            request.listen(woken.settle)
            yield woken, seconds
        finally:
            self._requests.pop(woken, None)
            request.forget(woken.settle)

    def interrupt(self) -> None:
        """Wakes the calls that an outage may end."""
        for woken, request in self._requests.copy().items():
            if not woken.is_done and may_be_left(request):
                woken.settle()


def may_be_left(request: Pending) -> bool:
    """Returns True if the caller may stop waiting for this request, because it is unsent or its effect can be undone."""
    return request.sent is None or not needs_answer(request.operation)


def may_fail_fast(operation: str) -> bool:
    """Returns True if a call of this operation may fail at once while the cluster is down. An operation that releases
    something that the session holds may not: the session may outlive the outage, so the request must still be delivered."""
    return operation == "seat.release" or operation not in ALWAYS_FIT
