"""The time until which a session is certain to be alive in the cluster."""

from __future__ import annotations

from ._clock import Moment
from ._outage import Countdown
from ._real_time import time

# After a jump of the clocks, the cluster has this long to answer: the clock may only have been set.
AFTER_JUMP_S = 2.0


class Deadline:
    """Each answer of the cluster proves that the session was alive when its request was sent. The deadline passes shortly before
    the cluster can expire the session. Only the session's thread calls `prove`, and any thread may read."""

    def __init__(self, ttl_s: float, patience_s: float) -> None:
        """`patience_s` is the time within which the session must open."""
        # The time by which the client gives the session up before the cluster can.
        self.margin_s = max(0.25, ttl_s / 10)
        self._ttl_s = ttl_s
        self._patience = Countdown(patience_s)
        # When the latest answered request was sent. None until the session has opened.
        self._proven: Moment | None = None
        # The last proof before a jump of the clocks, and when the jump was noticed.
        self._jumped: tuple[Moment | None, float] = (None, 0.0)

    def prove(self, sent: Moment) -> None:
        """Notes that the cluster has answered a request that was sent at this moment."""
        self._proven = sent if self._proven is None else max(self._proven, sent)

    @property
    def proof_due(self) -> float:
        """The monotonic time at which an open session must ask for a new proof."""
        assert self._proven is not None
        return self._proven.monotonic + self._ttl_s / 3

    @property
    def needs_proof(self) -> bool:
        return self._proven is not None and (time.monotonic() >= self.proof_due or self._proven.jump() > 0)

    def guaranteed_s(self) -> float:
        """Returns `left_s` of an open session, or 0 if the machine may have slept since the last proof."""
        proven = self._proven
        return 0.0 if proven is None or proven.jump() > 0 else max(0.0, self.left_s())

    def left_s(self) -> float:
        """Returns the time until the client must give the session up."""
        proven, now = self._proven, time.monotonic()
        if proven is None:
            return self._patience.left_s()
        deadline, jump = proven.monotonic + self._ttl_s - self.margin_s, proven.jump()
        if jump > 0:
            if self._jumped[0] is not proven:
                self._jumped = (proven, now)
            deadline = min(deadline, max(deadline - jump, self._jumped[1] + AFTER_JUMP_S))
        return deadline - now

    def describe_silence(self) -> str | None:
        """Says for how long the cluster has not answered when the deadline has passed. None if the session never opened."""
        proven = self._proven
        if proven is None:
            return None
        jump = proven.jump()
        return f"since the machine slept or its clock jumped by {jump:.0f} s" if jump else f"for {self._ttl_s - self.margin_s:g} s"
