"""One session after another, in one process."""

from __future__ import annotations

import threading
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from ._farewell import LostSession
from ._outage import PROBE_S, Countdown, OutageDetector
from ._steps import BLOCKING, Future, Steps
from ._threads import call_back
from .client import Client
from .errors import Closed, SessionLost, Unreachable

# The pause after a refused session doubles between these limits.
PAUSE_MIN_S = 0.1
PAUSE_MAX_S = 5.0


class Sessions:
    """A session looks for the leader until it has found one. A lost session is followed by a new one at once, and a refused one
    after a pause. The new session opens only after the cluster has ended the lost one."""

    def __init__(self, begin: Callable[[LostSession | None], Client], fail_fast: bool) -> None:
        """`begin` gives a client whose session is being opened, after the end of the lost session that it gets."""
        self.on_lost: Callable[[Any], object] | None = None
        self._begin = begin
        self._fail_fast = fail_fast
        self._outage: OutageDetector | None = None
        self._closed = Future()
        self._pause_s = PAUSE_MIN_S
        # The functions that send a confirmation again whose session was lost before the answer.
        self._undelivered: deque[Callable[[], None]] = deque()
        # The lock that guards the change of sessions. No thread may wait for the cluster while it holds the lock. The lock is
        # re-entrant because a finalizer may ask for the client.
        self._lock = threading.RLock()
        with self._lock:
            self._open(None)

    @property
    def has_ended(self) -> bool:
        return self._closed.is_done

    @property
    def is_connected(self) -> bool:
        session = self._latest._session
        return session.opened.is_done and not session.has_ended

    @property
    def unended(self) -> LostSession | None:
        return self._latest._session.unended

    def wait_for_end(self, seconds: float) -> bool:
        return self._closed.wait(seconds)

    def current(self) -> Client:
        """Returns the latest client. Its session is open, is being opened, or was refused a moment ago."""
        client = self._latest
        session = client._session
        if session.has_ended and isinstance(session._ended.error, (SessionLost, Closed)):
            self._replace(client)
        return self._latest

    def live(self) -> Steps[Client]:
        """Waits for an open session, for `patience_ms` at most."""
        client = self.current()
        opened = client._session.opened
        if not opened.is_done:
            patience = self.begin_wait(client)
            while not opened.is_done and (seconds := patience.left_s()) > 0:
                yield opened, min(seconds, PROBE_S)
        if not opened.is_done:
            raise self.unreachable()
        opened.outcome()
        return client

    def begin_wait(self, client: Client) -> Countdown:
        """Returns the time for which a call may wait for the session of `client` to open."""
        outage: OutageDetector | None = client._session.outage
        return Countdown(client._patience_s) if outage is None else outage.begin_opening_wait()

    def unreachable(self, others: dict[str, str] | None = None) -> Unreachable:
        """Returns the error for a call that found no leader. `others` maps further addresses, such as that of the emergency
        gateway, to their last answers, which the error lists too."""
        return self._latest._session.unreachable(others)

    def with_namespace(self, operation: str, fields: dict[str, Any]) -> dict[str, Any]:
        return self._latest._session.with_namespace(operation, fields)

    def request(self, operation: str, fields: dict[str, Any]) -> Any:
        return BLOCKING.run(self.live())._session.request(operation, fields)

    def send(self, operation: str, fields: dict[str, Any]) -> Future:
        answer = self.current()._session.send(operation, fields)
        return self._until_delivered(answer, fields) if operation == "sequence.confirm" else answer

    def confirm_soon(self, fields: dict[str, Any], release_follows: bool) -> Future | None:
        answer = self.current()._session.confirm_soon(fields, release_follows)
        return None if answer is None else self._until_delivered(answer, fields)

    def close(self) -> Steps[None]:
        with self._lock:
            self._closed.settle()
        yield from self._latest._exit(False)

    def _until_delivered(self, first: Future, fields: dict[str, Any]) -> Future:
        """Sends a confirmation again until a session has delivered it. Any session may confirm a number by its id, and a second
        confirmation does no harm."""
        delivered = Future()

        def follow(answer: Future) -> None:
            answer.listen(lambda: on_answer(answer))

        def on_answer(answer: Future) -> None:
            if isinstance(answer.error, SessionLost) and not self.has_ended:
                self._undelivered.append(lambda: follow(self._latest._session.send("sequence.confirm", fields)))
                # The next session may have begun already.
                if not self._latest._session.has_ended:
                    self._deliver()
            else:
                delivered.settle(answer.result, answer.error)

        follow(first)
        return delivered

    def _open(self, before: LostSession | None) -> None:
        client = self._begin(before)
        if self._fail_fast:
            self._outage = client._session.outage = OutageDetector(client._patience_s, client._session.opened, self._outage)
        self._latest = client
        # The listener runs on a thread of the session, which must not wait for a lock.
        client._session._ended.listen(lambda: call_back(self._follow, client))

    def _follow(self, client: Client) -> None:
        session = client._session
        error = session._ended.error
        if isinstance(error, Closed):
            return
        if session.number != 0:
            self._pause_s = PAUSE_MIN_S
        if not isinstance(error, SessionLost):
            self.wait_for_end(self._pause_s)
            self._pause_s = min(2 * self._pause_s, PAUSE_MAX_S)
        self._replace(client)
        if isinstance(error, SessionLost) and self.on_lost is not None:
            self.on_lost(error)

    def _replace(self, ended: Client) -> None:
        with self._lock:
            if ended is self._latest and not self.has_ended:
                self._open(ended._session.unended)
        self._deliver()

    def _deliver(self) -> None:
        for _ in range(len(self._undelivered)):
            with suppress(IndexError):  # Another thread has taken the last one.
                self._undelivered.popleft()()
