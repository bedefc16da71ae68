"""Finds the leader, and opens the session on a connection to it. After a broken connection, it resumes the session on a new one."""

from __future__ import annotations

import math
import re
import selectors
from collections.abc import Callable, Iterable
from functools import partial
from typing import Any, NamedTuple

from . import _contract
from ._clock import Moment, moment
from ._deadline import Deadline
from ._farewell import CLOSE_ID, Farewell, LostSession
from ._line import DialOptions, Line
from ._marks import keep_mark, show_mark
from ._pending import MOVED, Pending
from ._real_time import time
from ._request_table import RequestTable
from ._search import NO_ANSWER, Search
from ._silence import Silence
from ._standbys import Standbys
from ._steps import Future
from .errors import Refused, TrancaError

# With standby connections, the members get this time to name the next leader before any TLS handshake begins.
STOOD_BY_ELECTION_S = 0.15
# The time for which a refusal at the limit of sessions explains why no session is open. Retries come sooner.
LIMIT_KEPT_S = 10.0
TAKEOVERS_MAX = 5
REVOKED = "an administrator has revoked this client's certificate or token"
# Matches the versions before 0.6.0. Such a member ignores fields that this client relies on.
OLD_VERSION = re.compile(r"0\.[0-5]\.")


class SessionPorts(NamedTuple):
    """The parts of a session that its binding uses."""

    # The request `session.open`.
    opened: Pending
    ended: Future
    requests: RequestTable
    deadline: Deadline
    selector: selectors.BaseSelector
    # Runs a function with its arguments on the session's thread.
    post: Callable[..., None]
    # Ends a session that never opened, with this error.
    end: Callable[[TrancaError], object]
    # Ends an open session as lost, for this reason.
    lose: Callable[[str], None]


class _Attempt(NamedTuple):
    """A request that opens, resumes or closes a session. Until it is answered, the connection carries no other request."""

    identity: int
    request: Pending
    sent: Moment


class Binding:
    """The connection of one session. Only the session's thread changes it. Any thread may read its attributes and `last_answers`."""

    def __init__(self, session: SessionPorts, addresses: Iterable[str], dialing: DialOptions, standby: bool, before: LostSession | None) -> None:
        """`standby` keeps connections to the other members. `before` is a lost session that must end before this one opens."""
        # The session's number at the cluster, or 0 until it has opened.
        self.number = 0
        # The cluster of the first leader: the others must belong to it too.
        self.cluster: str | None = None
        self._given = list(addresses)
        # The addresses that were given, and those of the members that the leader named last.
        self.members = self._given.copy()
        self.line: Line | None = None
        # True while the session is open or resumed on `line`.
        self.is_bound = False
        self.farewell = Farewell(before)
        # The text of the last refusal at the credential's limit of sessions, and the time until which errors name it.
        self.limit_refusal: tuple[str, float] | None = None
        self._session = session
        self._dialing = dialing
        self._attempt: _Attempt | None = None
        # What each address said last, since the session was last bound.
        self._answers: dict[str, str] = {}
        # The connection that was given up last, and when the search for the next one begins.
        self._lost: Line | None = None
        self._seek_at: float | None = None
        self._search: Search | None = None
        # How often in a row another connection took the session over, and how many connections in a row answered no request.
        self._takeovers = 0
        self._failures = 0
        self._standbys = Standbys(dialing, session.selector, session.post)
        self._wants_standbys = standby
        self._silence = Silence(self._standbys, session.post, self.seek, self._seek_anew)

    def last_answers(self) -> dict[str, str]:
        """Returns what each address has said last, for the text of an error."""
        answers, search, line = self._answers.copy(), self._search, self.line
        if line is not None:
            answers.setdefault(line.address, "it is connected, and does not answer")
        for address, said in ({} if search is None else search.answers()).items():
            if said != NO_ANSWER or address not in answers:
                answers[address] = said
        return answers

    # -- each turn of the session's thread -------------------------------------------------------------------

    @property
    def due(self) -> float:
        """The monotonic time at which the binding has something to do, even if no message arrives."""
        due = [self.farewell.due, math.inf if self.line is None else self._silence.due(self.line, self._search is not None)]
        if self._seek_at is not None:
            due.append(self._seek_at)
        elif self.is_bound and self._search is None:
            due.append(self._standbys.due)
        return min(due)

    def write(self, identities: Iterable[int]) -> None:
        """Sends these requests of the table with one system call, so that they usually share one entry of the log."""
        if self.line is not None and (frames := self._session.requests.frames(identities, self.line.welcome.get("features", ()))):
            self._send(frames)

    def send_farewell(self) -> None:
        if (request := self.farewell.take_close()) is not None:
            self._begin(CLOSE_ID, request)

    def watch_silence(self) -> None:
        if self.line is not None:
            self._silence.watch(self.line)

    def heed_standbys(self, ready: list[Any]) -> None:
        """If any member names a leader of a higher term, the present one is left at once."""
        witnesses = self._standbys.hear(ready)
        current = self.line
        successor = self._standbys.take_leader(current, is_silent=self._search is not None)
        if successor is not None:
            self._move_to(successor)
        elif current is not None and any(witness.replaces(current) for witness in witnesses):
            self.drop("another member leads now")
            self.seek()
        elif self._seek_at is not None and time.monotonic() >= self._seek_at:
            self.seek()
        elif self.is_bound and self._search is None:
            self._standbys.keep()

    def close(self) -> None:
        self._stop_search()
        self._use(None)
        self._standbys.close()

    # -- messages of the leader ------------------------------------------------------------------------------

    @property
    def is_binding(self) -> bool:
        """True while answers and refusals must go to `on_answer` and `on_refusal`."""
        return self._attempt is not None

    def before_message(self) -> None:
        """Any message shows that the leader is not frozen, so the search for another one ends."""
        self._silence.end()
        self._stop_search()

    def after_message(self) -> None:
        """While any request has no answer, the leader must keep answering pings. The request itself may wait in a queue."""
        if self._session.requests or self._attempt is not None:
            self._silence.begin()

    def note_progress(self) -> None:
        """Notes that the cluster has answered a request of the table."""
        self._takeovers = self._failures = 0

    def note_refusal(self, said: str) -> None:
        """Keeps the leader's refusal for `last_answers`."""
        if self.line is not None:
            self._answers[self.line.address] = said

    def on_answer(self, identity: int, row: list[Any]) -> None:
        attempt = self._attempt
        if attempt is None or identity != attempt.identity:
            return
        if self.farewell.lost is not None:
            self._on_farewell(identity, None)
            return
        result = _contract.OPERATIONS[attempt.request.operation].result.read(row)
        self._attempt = None
        self.is_bound = True
        self._session.deadline.prove(attempt.sent)
        self.number = result["session"]
        self._answers = {}
        identities = self._session.requests.take_all()
        self._session.opened.settle(result)
        self.write(identities)

    def on_refusal(self, identity: int, cause: str, detail: dict[str, Any]) -> None:
        if self._attempt is None or identity != self._attempt.identity:
            return
        if self.farewell.lost is not None:
            self._on_farewell(identity, cause)
        elif cause == "busy" and detail.get("field") == "sessions":
            reason = f"this certificate or token has reached its limit of {detail.get('max')} sessions"
            self.limit_refusal = (reason, time.monotonic() + LIMIT_KEPT_S)
            self.drop(reason)
        elif cause in MOVED or cause == "busy":
            self.drop(cause)
        elif cause == "sessionUnknown":
            self._session.lose("the cluster has no such session any more")
        else:
            self._give_up(Refused("session.open", cause, detail), f"the session could not be resumed: {cause}")

    def on_takeover(self) -> None:
        self._takeovers += 1
        if self._takeovers > TAKEOVERS_MAX:
            self._session.lose("another connection keeps taking this session over")
        else:
            self.drop("another connection has taken the session over")

    def keep_mark(self, mark: bytes) -> None:
        keep_mark(self._given, mark)

    def learn(self, members: Iterable[str]) -> None:
        """Takes the leader's list of members. Over the years, all members that were given may have been replaced."""
        # The list is changed in place, because watches read it too.
        self.members[:] = dict.fromkeys([*self._given, *members])
        if self._wants_standbys and self.line is not None:
            self._standbys.follow(self.line, self.members)

    # -- from one connection to the next ---------------------------------------------------------------------

    def drop(self, said: str) -> None:
        """Gives the connection up for the reason `said`, and looks for the leader."""
        self.note_refusal(said)
        self._lost = self.line or self._lost
        self._failures += 1
        self._use(None)
        if self._standbys.lines and self._dialing.tls is not None:
            self._seek_at = time.monotonic() + STOOD_BY_ELECTION_S
        elif not self._session.ended.is_done:
            self.seek()

    def seek(self) -> None:
        """Starts a search for the leader, unless one is running."""
        self._seek_at = None
        if self._search is None:
            lost = self.line or self._lost
            revoked = partial(self._session.post, partial(self._give_up, reason=REVOKED))
            self._search = Search(self.members, self._dialing, self._on_found, self.cluster, self._failures, lost, revoked)

    def _seek_anew(self) -> None:
        self._stop_search()
        self.seek()

    def _stop_search(self) -> None:
        if self._search is not None:
            self._search.stop()
            self._search = None

    def _on_found(self, search: Search, line: Line) -> None:
        """Runs on a thread of the search."""
        self._session.post(self._adopt, search, line)
        if self._session.ended.is_done:
            line.close()

    def _adopt(self, search: Search, line: Line) -> None:
        # A search is outdated if the silent leader has sent a message meanwhile.
        if search is not self._search or self._session.ended.is_done:
            line.close()
        else:
            self._move_to(line)

    def _move_to(self, line: Line) -> None:
        self._answers = {**self.last_answers(), line.address: "it leads, and has not opened the session"}
        self._stop_search()
        self._seek_at = None
        self._use(line)
        self.cluster = line.welcome.get("cluster")
        self.learn(line.members)
        self._bind(line)

    def _use(self, line: Line | None) -> None:
        """Closes the present connection, and puts `line` in its place."""
        self._session.requests.note_disconnected()
        if self.line is not None:
            self._session.selector.unregister(self.line)
            self.line.close()
        self.line = line
        self.is_bound = False
        self._attempt = None
        self.farewell.note_disconnected()
        self._silence.end()
        if line is not None:
            self._session.selector.register(line, selectors.EVENT_READ)

    def _bind(self, line: Line) -> None:
        if OLD_VERSION.match(line.welcome.get("software", "")):
            reason = f"the member at {line.address} is older than 0.6.0: upgrade the members first"
            self._give_up(Refused("session.open", "levelTooLow", {}, f": {reason}"), reason)
            return
        show_mark(self._given, line)
        opened, requests = self._session.opened, self._session.requests
        if self.farewell.lost is not None:
            request = self.farewell.lost.resume()
        elif self.number == 0:
            request = opened
        else:
            request = Pending("session.resume", {"session": self.number, "key": opened.fields["key"], "outstanding": requests.begin_resume()})
        self._begin(requests.next_id(), request)

    def _begin(self, identity: int, request: Pending) -> None:
        self._attempt = _Attempt(identity, request, moment())
        self._send(request.frame(identity, []))

    def _send(self, data: bytes) -> None:
        assert self.line is not None
        self._silence.begin()
        self.line.send(data)

    def _on_farewell(self, identity: int, cause: str | None) -> None:
        step = self.farewell.on_answer(identity, cause)
        if step == "elsewhere":
            self.drop(str(cause))
        elif step == "resumed":
            self._attempt = None
        else:
            # A connection serves only one session, so the new session needs another one.
            self._lost, self._failures = None, 0
            self._use(None)
            self.seek()

    def _give_up(self, refusal: Refused, reason: str) -> None:
        """Ends the session: with `refusal` if it never opened, and otherwise as lost for `reason`."""
        if self.number == 0:
            self._session.end(refusal)
        else:
            self._session.lose(reason)
