"""Holds back the confirmations of committed numbers, so that they share a request or an entry of the log with later work.

The next draw of their counter carries them, so a document costs one command. If this process dies first, the table
`tranca_numbers` has the same facts. The session itself never sees the delay: its other commands leave after them, and its reads
wait for their answers.
"""

from __future__ import annotations

import atexit
import math
import os
from collections import deque
from collections.abc import Callable
from typing import Any

from . import _contract
from ._pending import Pending
from ._real_time import time

# How long a confirmation waits for the next draw of its counter.
WAIT_S = 0.1
# How long a program that ends without `close` waits for its confirmations.
EXIT_S = 2.0
OPEN_MAX = _contract.LIMITS["confirmationsMax"]

# The confirmations of all sessions of this process that have no answer yet.
_unanswered: set[Pending] = set()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_unanswered.clear)


@atexit.register
def _wait_at_exit() -> None:
    until = time.monotonic() + EXIT_S
    for confirmation in _unanswered.copy():
        confirmation.wait(until - time.monotonic())


class Confirmations:
    """The held-back confirmations of one session. Only the session's thread uses it, but any thread may call `admit`."""

    def __init__(self, enter: Callable[[Pending], None], now: Callable[[], float] = time.monotonic) -> None:
        """`enter` gives a request its place in the order of the session."""
        self._enter = enter
        self._now = now
        self._open: set[Pending] = set()
        # The confirmations that wait, oldest first, each with the time at which it is sent alone.
        self._waiting: dict[Pending, float] = {}
        # For each draw, the confirmations that it carries.
        self._carried: dict[Pending, list[Pending]] = {}
        # The reads that are held back, each with the earlier confirmations whose answers it waits for.
        self._reads: deque[tuple[Pending, list[Pending]]] = deque()
        self._committed_at = -math.inf
        # True if the last draw came soon after a commit. Another draw is then likely, so confirmations wait for it.
        self._is_busy = False

    @property
    def due(self) -> float:
        """The monotonic time at which `advance` has something to send."""
        return next(iter(self._waiting.values()), math.inf)

    def admit(self, fields: dict[str, Any], release_follows: bool = False) -> Pending | None:
        """Returns the request that the session must queue. Returns None if the caller must confirm the number itself, because
        no request is expected soon or too many confirmations are open.

        `release_follows` says that the caller is inside a lock. The release of that lock takes the confirmation along, so both
        share one entry of the cluster's log."""
        self._committed_at = self._now()
        if not (self._is_busy or release_follows) or len(self._open) >= OPEN_MAX:
            return None
        confirmation = Pending("sequence.confirm", fields, is_known_valid=True)

        def forget() -> None:
            self._open.discard(confirmation)
            _unanswered.discard(confirmation)

        self._open.add(confirmation)
        _unanswered.add(confirmation)
        confirmation.listen(forget)
        return confirmation

    def keeps(self, pending: Pending) -> bool:
        """Sees each request of a caller before the table of requests does. Returns True if it holds the request back, and enters
        it later."""
        if pending in self._open:
            self._waiting[pending] = self._now() + WAIT_S
            return True
        if pending.operation == "sequence.reserve" and pending.fields.get("database") is not None:
            self._load(pending)
            return False
        # Send the carried confirmations too, because their draw may be refused. A second confirmation does no harm.
        for carried in self._carried.values():
            self._send(carried)
        self._send(list(self._waiting))
        earlier = [] if pending.is_command else [one for one in self._open.copy() if one.identity is not None]
        if earlier:
            self._reads.append((pending, earlier))
        return bool(earlier)

    def advance(self) -> None:
        """Sends the confirmations and reads that need not wait any longer. Call it after the answers of each turn."""
        now = self._now()
        for draw in [draw for draw in self._carried if draw.is_done]:
            self._land(draw, self._carried.pop(draw))
        if self.due <= now:
            self._send([one for one, due in self._waiting.items() if due <= now])
        while self._reads and all(one.is_done for one in self._reads[0][1]):
            read, _ = self._reads.popleft()
            if not read.is_done:
                self._enter(read)

    def _load(self, draw: Pending) -> None:
        self._is_busy = self._now() - self._committed_at < WAIT_S
        carried = [one for one in self._waiting if _is_same_counter(one.fields, draw.fields)][:OPEN_MAX]
        if not carried or draw.fields.get("confirm") is not None:
            return
        for one in carried:
            del self._waiting[one]
        self._carried[draw] = carried
        draw.write({**draw.fields, "confirm": [{"value": one.fields["value"], "id": one.fields["id"]} for one in carried]})

    def _land(self, draw: Pending, carried: list[Pending]) -> None:
        if draw.result is not None and draw.result.get("confirmed") == len(carried):
            for one in carried:
                one.settle({"value": one.fields["value"]})
        else:
            self._send(carried)

    def _send(self, confirmations: list[Pending]) -> None:
        for one in confirmations:
            self._waiting.pop(one, None)
            if one.identity is None:
                self._enter(one)


def _is_same_counter(confirmation: dict[str, Any], draw: dict[str, Any]) -> bool:
    """Returns True if the draw may carry the confirmation. A draw without a period means the current one. If that differs from
    the confirmation's period, the draw confirms too few numbers, and each is then sent alone."""
    had, asked = confirmation["scope"], draw.get("scope") or {}
    return bool(
        confirmation["name"] == draw.get("name")
        and had["company"] == asked.get("company")
        and had["branch"] == asked.get("branch")
        and asked.get("period") in (None, had["period"])
    )
