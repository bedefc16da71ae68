"""Notices a leader that owes an answer and sends nothing. A frozen leader still accepts connections, so no error shows it."""

from __future__ import annotations

import math
from collections.abc import Callable
from functools import partial

from ._knocker import Knocker
from ._line import PING, Line, frame
from ._real_time import time
from ._search import move_step
from ._standbys import Standbys

SILENCE_PING_S = 0.3
SILENCE_MAX_S = 0.6
# After a move of the virtual address, the next machine resets the connection only when it gets a packet.
VIRTUAL_SILENCE_PING_S = 0.1
# Standby connections tell if another member leads, so dials can wait: handshakes would keep a busy leader busy.
STOOD_BY_SILENCE_MAX_S = 1.0


class Silence:
    """Pings the silent leader first. Then it starts a search for another leader, and at a virtual address it also sends knocks.
    Only the session's thread uses it."""

    def __init__(self, standbys: Standbys, post: Callable[..., None], seek: Callable[[], None], seek_anew: Callable[[], None]) -> None:
        """`seek` starts a search unless one is running. `seek_anew` replaces a running search."""
        self._standbys = standbys
        self._post = post
        self._seek = seek
        self._seek_anew = seek_anew
        # When the wait for the leader's next message began, and when the leader was pinged.
        self._awaited: float | None = None
        self._pinged: float | None = None
        # Set from the first knock until the leader speaks or is left, so that one silence causes only one more search.
        self._knocker: Knocker | None = None

    def begin(self) -> None:
        """Notes that the leader owes a message. A silence that has begun already goes on."""
        if self._awaited is None:
            self._awaited = time.monotonic()

    def end(self) -> None:
        """Notes that the leader has sent a message, or that the session has left it."""
        if self._knocker is not None:
            self._knocker.stop()
        self._awaited = self._pinged = self._knocker = None

    def due(self, line: Line, is_searching: bool) -> float:
        """Returns the monotonic time at which `watch` has something to do."""
        if self._awaited is None or is_searching:
            return self._knock_at(line)
        return min(self._awaited + (self._ping_s(line) if self._pinged is None else self._max_s), self._knock_at(line))

    def watch(self, line: Line) -> None:
        if self._awaited is None:
            return
        silent_s = time.monotonic() - self._awaited
        if silent_s >= self._ping_s(line) and self._pinged is None:
            self._pinged = time.monotonic()
            line.send(frame([PING, 0]))
        elif silent_s >= self._max_s:
            self._seek()
        if time.monotonic() >= self._knock_at(line):
            self._knocker = Knocker(line, partial(self._post, self._on_knock_answered))

    def _on_knock_answered(self, knocker: Knocker) -> None:
        """A running member is at the virtual address. The search begins anew, because its attempt may wait at the old machine."""
        if knocker is self._knocker:
            self._seek_anew()

    def _has_only_virtual(self, line: Line) -> bool:
        """True if the leader is connected at the virtual address, and no other member can report its successor."""
        return line.is_virtual and not self._standbys.lines

    def _ping_s(self, line: Line) -> float:
        return VIRTUAL_SILENCE_PING_S if self._has_only_virtual(line) else SILENCE_PING_S

    @property
    def _max_s(self) -> float:
        return STOOD_BY_SILENCE_MAX_S if self._standbys.lines else SILENCE_MAX_S

    def _knock_at(self, line: Line) -> float:
        """Returns the time at which the knocks begin if the ping gets no answer."""
        if self._pinged is None or self._knocker is not None or not self._has_only_virtual(line):
            return math.inf
        return self._pinged + move_step(line)
