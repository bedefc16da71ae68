"""Connections to the other members that stay open while a leader serves.

A machine without power closes no connection, so the news of the next leader must come from the others. The session's thread
owns these connections and waits on them. Another thread exists only while one of them is being made.
"""

from __future__ import annotations

import math
import random
import selectors
from collections.abc import Callable, Iterable
from dataclasses import dataclass

from . import _contract
from ._line import BROKEN, EVENT, PING, PONG, DialOptions, Line, frame
from ._real_time import time
from ._search import ADDRESSES_MAX, DIAL_TIMEOUT_MAX_S
from ._threads import start_own

STANDBYS_MAX = 4
# The limits of the pause before a dial. No call waits for a standby connection, so the clients of a member that comes back need
# not all dial at once.
PAUSE_MIN_S = 2.0
PAUSE_MAX_S = 60.0
# A quiet connection gets a ping after this time, and is closed if it stays quiet for as long again.
KEEP_ALIVE_S = 15.0


@dataclass
class _Endpoint:
    # The time of the next dial, or of the next look at the connection.
    due: float = 0.0
    failures: int = 0
    # The node that answered here last.
    node: int | None = None
    line: Line | None = None
    is_dialing: bool = False
    is_pinged: bool = False

    def postpone(self) -> None:
        pause = min(PAUSE_MAX_S, PAUSE_MIN_S * 2 ** min(self.failures // 2, 16))
        self.due = time.monotonic() + pause * random.uniform(0.5, 1)


class Standbys:
    def __init__(self, dialing: DialOptions, selector: selectors.BaseSelector, post: Callable[..., None]) -> None:
        """`post(work, *arguments)` runs a function on the session's thread."""
        # When `keep` has something to do.
        self.due = math.inf
        self.lines: list[Line] = []
        self._dialing = dialing
        self._selector = selector
        self._post = post
        self._endpoints: dict[str, _Endpoint] = {}
        self._leader: Line | None = None
        self._is_closed = False

    def follow(self, leader: Line, addresses: Iterable[str]) -> None:
        """Takes a new leader or a new list of members. With another leader, earlier failures are forgotten."""
        before, self._endpoints = self._endpoints, {}
        is_new = self._leader is None or self._leader.node != leader.node
        self._leader = leader
        for address in list(addresses)[:ADDRESSES_MAX]:
            endpoint = self._endpoints[address] = before.pop(address, _Endpoint())
            if address == leader.address:
                endpoint.node = leader.node
            if endpoint.node == leader.node:
                self._drop(endpoint)
            if endpoint.line is None and (is_new or endpoint.due == 0):
                endpoint.failures = 0
                endpoint.postpone()
        for endpoint in before.values():
            self._drop(endpoint)
        self.due = 0.0

    def keep(self) -> None:
        """Makes the connections that are missing, and pings quiet ones."""
        now = time.monotonic()
        if now < self.due:
            return
        self.due = math.inf
        for address, endpoint in self._endpoints.items():
            if endpoint.line is not None and now >= endpoint.due:
                self._ping(endpoint, endpoint.line)
            if endpoint.line is None and not self._is_wanted(endpoint):
                continue
            if now >= endpoint.due:
                self._start_dial(address, endpoint)
            if not endpoint.is_dialing:
                self.due = min(self.due, endpoint.due)

    def hear(self, ready: Iterable[object]) -> list[Line]:
        """Reads the connections that are ready. Gives those whose node has named a leader."""
        return [line for line in ready if isinstance(line, Line) and line in self.lines and self._read(line)]

    def take_leader(self, current: Line | None, is_silent: bool) -> Line | None:
        """The connection to a node that leads in place of `current`. It belongs to the caller from now on."""
        best = None
        for line in self.lines:
            if line.leads and (best is None or line.compare_terms(best) > 0):
                best = line
        if best is None:
            return None
        if current is not None and not (best.replaces(current) or (is_silent and best.compare_terms(current) == 0)):
            return None
        self._release(self._endpoints[best.address])
        return best

    def close(self) -> None:
        self._is_closed = True
        for endpoint in self._endpoints.values():
            self._drop(endpoint)

    def _is_wanted(self, endpoint: _Endpoint) -> bool:
        count = len(self.lines) + sum(one.is_dialing for one in self._endpoints.values())
        return not endpoint.is_dialing and count < STANDBYS_MAX and not self._is_connected(endpoint.node)

    def _is_connected(self, node: int | None) -> bool:
        return any(line is not None and line.node == node for line in (self._leader, *self.lines))

    def _start_dial(self, address: str, endpoint: _Endpoint) -> None:
        try:
            start_own(self._dial, address, endpoint)
            endpoint.is_dialing = True
        except RuntimeError:  # The system has no thread left. The session does not depend on this one.
            self._fail(endpoint)

    def _dial(self, address: str, endpoint: _Endpoint) -> None:
        """Connects to a member. It runs on a separate thread."""
        try:
            line = Line.dial(address, self._dialing, DIAL_TIMEOUT_MAX_S)
        except BROKEN:
            line = None
        self._post(self._dialed, address, endpoint, line)
        if self._is_closed and line is not None:
            line.close()

    def _dialed(self, address: str, endpoint: _Endpoint, line: Line | None) -> None:
        endpoint.is_dialing = False
        self.due = 0.0
        is_current = not self._is_closed and self._endpoints.get(address) is endpoint
        if line is not None and is_current and self._leader and line.cluster == self._leader.cluster:
            endpoint.node = line.node
            if not self._is_connected(line.node):
                endpoint.line, endpoint.failures = line, 0
                self.lines.append(line)
                self._selector.register(line, selectors.EVENT_READ)
                # News may have come together with the greeting.
                self._read(line)
                return
        if line is not None:
            line.close()
        self._fail(endpoint)

    def _read(self, line: Line) -> bool:
        endpoint, has_news = self._endpoints[line.address], False
        endpoint.is_pinged, endpoint.due = False, time.monotonic() + KEEP_ALIVE_S
        try:
            for message in line.receive():
                if message[0] == PING:
                    line.send(frame([PONG, message[1]]))
                elif message[0] == EVENT and message[1] in _contract.EVENTS:
                    name, schema = _contract.EVENTS[message[1]]
                    line.note(name, schema.read(message[2:]))
                    has_news = has_news or name == "leader"
            if line.wants_to_write:
                raise EOFError("the node does not read")
        except BROKEN:
            self._fail(endpoint)
            return False
        return has_news

    def _ping(self, endpoint: _Endpoint, line: Line) -> None:
        try:
            if endpoint.is_pinged:
                raise TimeoutError("no answer to a ping")
            endpoint.is_pinged, endpoint.due = True, time.monotonic() + KEEP_ALIVE_S
            line.send(frame([PING, 0]))
        except OSError:
            self._fail(endpoint)

    def _fail(self, endpoint: _Endpoint) -> None:
        self._drop(endpoint)
        endpoint.failures += 1
        endpoint.postpone()

    def _drop(self, endpoint: _Endpoint) -> None:
        line = self._release(endpoint)
        if line is not None:
            line.close()

    def _release(self, endpoint: _Endpoint) -> Line | None:
        line, endpoint.line = endpoint.line, None
        if line is not None:
            self.lines.remove(line)
            self._selector.unregister(line)
            endpoint.postpone()
            self.due = 0.0
        return line
