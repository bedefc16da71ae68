"""Events of the cluster, each once and in order, over broken connections and changes of leader."""

from __future__ import annotations

import selectors
from collections import deque
from typing import Any

from . import _contract
from ._line import EVENT, OK, PING, PONG, REFUSED, DialOptions, Line, frame
from ._real_time import time
from ._search import Search, describe
from ._steps import Block, Future, Runner, Steps
from ._threads import start_own
from .errors import Refused, TrancaError, Unreachable

# The package `tranca` exports the public names of this module.
__all__: "list[str]" = []

SILENCE_PING_S = 10.0
SILENCE_MAX_S = 12.0
LOOK_S = 0.5
# With this many unread events, the watch leaves its node until the program has caught up.
UNREAD_MAX = 65_536
WATCH_ID = 1

Event = dict[str, Any]


class Watch(Block):
    """An iterator, for `for` or `async for`. `revision` is the last event seen: another watch can go on behind it.

    Refused `compacted`: events were missed that are no longer kept; `futureRevision`: they are of another cluster."""

    def __init__(self, runner: Runner, feed: Feed) -> None:
        self._runner = runner
        self._feed = feed
        self._revision: int = feed.started.result

    @property
    def revision(self) -> int:
        # In this order: the feed stores an event before it moves on.
        looked_at = self._feed.revision
        if not self._feed.events and looked_at is not None:
            self._revision = max(self._revision, looked_at)
        return self._revision

    @property
    def _line(self) -> Line | None:
        return self._feed.line

    def __iter__(self) -> Watch:
        return self

    def __aiter__(self) -> Watch:
        return self

    def __next__(self) -> Event:
        event: Event | None = self._runner_for(is_async=False).run(self._next())
        if event is None:
            raise StopIteration
        return event

    async def __anext__(self) -> Event:
        event: Event | None = await self._runner_for(is_async=True).run(self._next())
        if event is None:
            raise StopAsyncIteration
        return event

    def __del__(self) -> None:
        self.close()

    def close(self) -> None:
        """Ends the iteration, also that of another thread."""
        self._feed.end()

    def _exit(self, has_failed: bool) -> Steps[None]:
        yield from ()
        self.close()

    def _next(self) -> Steps[Event | None]:
        feed = self._feed
        while True:
            news, has_ended = feed.news, feed.ended.is_done
            if has_ended and feed.ended.error is None:
                return None
            if feed.events:
                event = feed.events.popleft()
                self._revision = event["revision"]
                return event
            if has_ended:
                feed.ended.outcome()
            yield news, None


class Feed:
    """Reads the events on a connection and a thread of its own, so that a slow program does not fall behind the cluster."""

    def __init__(self, members: list[str], cluster: str, dialing: DialOptions, filters: Event, patience_s: float) -> None:
        self._start = _contract.OPERATIONS["watch.start"]
        self._start.request.write(filters)
        first = filters.get("fromRevision")
        self.revision: int | None = None if first is None else first - 1
        self.events: deque[Event] = deque()
        self.line: Line | None = None
        # Its result is the revision after which the events begin.
        self.started = Future()
        self.ended = Future()
        # It is settled, and replaced, with each change.
        self.news = Future()
        self._members = members
        self._cluster = cluster
        self._dialing = dialing
        self._filters = filters
        self._start_until = time.monotonic() + patience_s
        self._failures = 0
        self._answers: dict[str, str] = {}

    def start(self) -> Steps[None]:
        try:
            start_own(self._run)
            yield self.started, None
            self.started.outcome()
        except BaseException:
            self.end()
            raise

    def end(self, error: Exception | None = None) -> None:
        self.ended.settle(error=error)
        self.started.settle(error=error)
        self._announce()

    def _announce(self) -> None:
        news, self.news = self.news, Future()
        news.settle()

    def _run(self) -> None:
        try:
            while not self.ended.is_done:
                if not self.started.is_done and time.monotonic() >= self._start_until:
                    raise Unreachable(f"no leader has started the watch ({describe(self._answers)})", self._answers)
                self._step()
        except TrancaError as error:
            self.end(error)
        except Exception as error:  # A defect must not leave the program waiting permanently.
            self.end(TrancaError("internal", f"the watch failed: {error!r}"))
        finally:
            self._leave()

    def _step(self) -> None:
        if len(self.events) >= (UNREAD_MAX if self.line is not None else UNREAD_MAX // 2):
            self._leave()
            self.ended.wait(LOOK_S)
            return
        try:
            if self.line is None:
                self._connect()
            else:
                self._read(self.line)
        except (OSError, EOFError, ValueError, KeyError, IndexError, TypeError) as error:
            if self.line is not None:
                self._answers[self.line.address] = str(error)
            self._failures += 1
            self._leave()
        self._announce()

    def _leave(self) -> None:
        if self.line is not None:
            self.line.close()
            self.line = None

    def _connect(self) -> None:
        found = Future()

        def adopt(_: Search, line: Line) -> None:
            if not found.settle(line):
                line.close()

        search = Search(list(self._members), self._dialing, adopt, self._cluster, self._failures, revoked=self.end)
        while not found.wait(LOOK_S):
            if self.ended.is_done or (not self.started.is_done and time.monotonic() >= self._start_until):
                self._answers.update(search.answers())
                search.stop()
                found.settle(None)
        self.line = found.result
        if self.line is not None:
            after = None if self.revision is None else self.revision + 1
            fields = self._start.request.write({**self._filters, "fromRevision": after, "progress": True})
            self.line.send(frame([self._start.code, WATCH_ID, [], *fields]))

    def _read(self, line: Line) -> None:
        silent = time.monotonic() - line.heard
        if silent > SILENCE_MAX_S:
            raise EOFError("the node is silent")
        if silent > SILENCE_PING_S:
            line.send(frame([PING, 0]))
        with selectors.DefaultSelector() as selector:
            selector.register(line, selectors.EVENT_READ)
            selector.select(LOOK_S)
        for message in line.receive():
            if message[0] == PING:
                line.send(frame([PONG, message[1]]))
            elif message[0] == REFUSED:
                self._on_refusal(message[2], message[3] if len(message) > 3 else {})
            elif message[0] == OK and message[1] == WATCH_ID:
                if self.revision is None:
                    self.revision = self._start.result.read(message[2:])["revision"]
                self._failures = 0
                if not self.started.is_done:
                    self.started.settle(self.revision)
            elif message[0] == EVENT and message[1] in _contract.EVENTS:
                name, schema = _contract.EVENTS[message[1]]
                self._on_event(line, name, schema.read(message[2:]))

    def _on_refusal(self, cause: str, detail: dict[str, Any]) -> None:
        if cause in ("compacted", "futureRevision", "denied", "malformed"):
            raise Refused("watch.start", cause, detail)
        raise EOFError(cause)

    def _on_event(self, line: Line, name: str, event: Event) -> None:
        if name == "watch":
            self.events.append(event["change"])
            self.revision = event["change"]["revision"]
        elif name == "watchProgress":
            self.revision = max(self.revision or 0, event["revision"])
        elif name in ("watchLost", "draining") or (name == "leader" and event.get("node") != line.welcome["node"]):
            raise EOFError(name)
