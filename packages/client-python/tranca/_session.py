"""One session at the cluster: exactly once, over any number of broken connections and leaders.

A thread owns the connection and the table of requests. Callers post their requests to it, and wait. They share no lock with
it, so a finalizer or a signal handler may call at any point. A second thread ends the session at its deadline.

A request stays in the table until its answer has come; after a break the session is resumed, naming all that is outstanding,
and these requests are sent again, in order, under their ids and with the same bytes (docs/protocol.md, "Exactly once").
"""

import os
import re
import selectors
import socket
from collections import deque
from functools import partial
from typing import Callable, Optional

from . import _contract
from ._clock import LOOK_S, moment
from ._codes import Codes
from ._confirmations import Confirmations
from ._farewell import CLOSE_ID, LostSession
from ._holdings import Holding, Holdings, Key, entries_of
from ._knocker import Knocker
from ._line import BROKEN, EVENT, OK, PING, PONG, REFUSED, Line, frame
from ._marks import keep_mark, show_mark
from ._outage import PROBE_S, Countdown, LongWaits, OutageDetector, may_be_left, may_fail_fast
from ._pending import Pending
from ._real_time import time
from ._search import NO_ANSWER, Search, describe, move_step
from ._standbys import Standbys
from ._steps import BLOCKING, Future, Steps, must_be_able_to_wait
from ._threads import call_back, cannot_wait, log, start_own
from ._undo import ALWAYS_FIT, FINAL, may_wait, needs_answer, undo_of
from .errors import Closed, Refused, SessionLost, TrancaError, Unreachable

OUTSTANDING_MAX = 32_768
SILENCE_PING_S = 0.3
SILENCE_MAX_S = 0.6
# After a move of the virtual address, the next machine resets the connection only when it gets a packet.
VIRTUAL_SILENCE_PING_S = 0.1
# Standby connections tell if another member leads, so dials can wait: handshakes would keep a busy leader busy.
STOOD_BY_SILENCE_MAX_S = 1.0
# With them, the members get this time to name the next leader before any TLS handshake begins.
STOOD_BY_ELECTION_S = 0.15
BUSY_PAUSE_S = 0.1
# The time for which a refusal at the limit of sessions explains why no session is open. Retries come sooner.
LIMIT_KEPT_S = 10.0
CLOSE_TIMEOUT_S = 5.0
TAKEOVERS_MAX = 5
REISSUES_MAX = 3
# After a jump of the clocks, the cluster has this long to answer: the clock may only have been set.
AFTER_JUMP_S = 2.0
# The node has not done the request: it is asked again, elsewhere if need be.
MOVED = ("notLeader", "noLeader", "draining", "uncertain")
GRANTS = ("lock.acquire", "semaphore.acquire", "code.reserve", "license.checkout", "sequence.reserve")
# After these, only the cluster knows which objects of the owner still hold something.
RELEASES = {"lock.release": "lock", "semaphore.release": "semaphore", "license.checkin": "license"}
REVOKED = "an administrator has revoked this client's certificate or token"
# Matches the versions before 0.6.0. Such a member ignores fields that this client relies on.
OLD_VERSION = re.compile(r"0\.[0-5]\.")


class Session:
    def __init__(self, addresses, dialing, terms, patience, on_lost, standby=False, before=None):
        """`terms`: the fields of session.open without its key; `patience`: seconds for the first leader to be found; `before`: a
        lost session that is ended before this one opens."""
        self.number = 0
        # The cluster of the first leader: the others must belong to it too.
        self.cluster = None
        # The addresses that were given, and those of the members that the leader named last.
        self.members = list(addresses)
        self._given = list(addresses)
        self._dialing = dialing
        self._terms = {"key": os.urandom(16), **terms}
        self._on_lost = on_lost
        self._process = os.getpid()
        self._ttl = terms["ttlMs"] / 1000
        self._margin = max(0.25, self._ttl / 10)
        # Functions for the session's thread, each with its arguments.
        self._inbox = deque()
        # The session's thread has looked into the inbox for the last time before its wait, and nobody has woken it.
        self._needs_wake = False
        # The requests of callers that have no answer yet.
        self._open = set()
        self._ended = Future()
        self._closing = Future()
        # The last proof before a jump of the clocks, and when the jump was noticed.
        self._jumped = (None, 0.0)
        self._before = before
        self._given_up = None
        # Only the session of a connector with `fail_fast` has a detector.
        self.outage: Optional[OutageDetector] = None
        self._long_waits = LongWaits()
        # All below belongs to the session's thread.
        # When the lost session, which this connection has resumed, is closed.
        self._farewell_at = None
        self._table = {}
        # For each owner, the latest `owner.release` that has no answer yet.
        self._owner_releases = {}
        self._unsent = []
        self._last_id = 0
        self._acks = []
        self._holdings = Holdings()
        self._confirmations = Confirmations(self._enter)
        self._check = None
        # What each address said last, since the session was last bound.
        self._answers = {}
        self._codes = Codes()
        self._line = None
        # The connection that was given up last, and when the search for the next one begins.
        self._lost = None
        self._seek_at = None
        self._search = None
        # Set from the first knock until the leader speaks or is left, so that one silence causes only one more search.
        self._knocker = None
        self._binding = None
        self._bound = False
        self._proven = None
        self._patience = Countdown(patience)
        self._pinged = None
        self._awaited = None
        self._busy = []
        # The text of the last refusal at the credential's limit of sessions, and the time until which errors name it.
        self._limit_refusal: Optional[tuple[str, float]] = None
        self._takeovers = 0
        # How many connections in a row were given up without an answer to a request.
        self._failures = 0
        self._is_proof_asked = False
        self._selector = selectors.DefaultSelector()
        self._standbys = Standbys(dialing, self._selector, self._post)
        self._wants_standbys = standby
        self._wake_in, self._wake_out = socket.socketpair()
        self._wake_in.setblocking(False)
        self._wake_out.setblocking(False)
        self.opened = Pending("session.open", self._terms)
        start_own(self._run)
        start_own(self._keep_deadlines)

    # -- for callers -----------------------------------------------------------------------------------------

    def open(self) -> Steps[None]:
        try:
            yield self.opened, None
            self.opened.outcome()
        except BaseException:
            self._end(Closed())
            raise

    def request(self, operation, fields):
        return BLOCKING.run(self.ask(operation, fields))

    def ask(
        self,
        operation: str,
        fields: dict,
        on_done: Optional[Callable[[], None]] = None,
        holding: Optional[Holding] = None,
    ) -> Steps[dict]:
        """The namespace is that of the session, if no other is named.

        Any exception may end the wait. `on_done` is called if the command takes effect for good, also when the caller leaves
        with such an exception. `holding` is what the request is to be granted, or gives back."""
        if operation not in _contract.OPERATIONS:
            raise ValueError(f"{operation!r} is no operation of the protocol")
        pending = Pending(operation, self.with_namespace(operation, fields))
        pending.holding = holding
        if cannot_wait():
            return self._queue(pending, on_done)
        self.must_not_be_down(operation)
        try:
            self._add(pending)
            yield from self.wait_for(pending)
            result = pending.outcome()
            if on_done is not None:
                on_done()
            return result
        except BaseException as error:
            if (yield from self._leave(pending, error)) and on_done is not None:
                on_done()
            raise

    def must_not_be_down(self, operation: str) -> None:
        if self.outage is not None and may_fail_fast(operation) and self.outage.is_down and not self.has_ended:
            raise self.unreachable()

    def wait_for(self, pending: Pending, seconds: Optional[float] = None) -> Steps[None]:
        """Waits for the answer, at most for about `seconds`. With `fail_fast`, an outage ends the wait with Unreachable, unless the
        caller must hear the answer."""
        if self.outage is None or not may_fail_fast(pending.operation):
            yield pending, seconds
            return
        until = None if seconds is None else time.monotonic() + seconds
        yield pending, PROBE_S
        while not pending.is_done:
            self._probe()
            if may_be_left(pending):
                self.must_not_be_down(pending.operation)
            left = None if until is None else until - time.monotonic()
            if left is not None and left <= 0:
                return
            yield from self._long_waits.wait(pending, left)

    def _probe(self) -> None:
        self.outage.maybe_probe(lambda: self.send("session.get", {"session": self.number}))

    def unreachable(self, others: Optional[dict] = None) -> Unreachable:
        answers = {**self._last_answers(), **(others or {})}
        refusal = self._limit_refusal
        if self.number == 0 and refusal is not None and time.monotonic() < refusal[1]:
            return Unreachable(f"no session was opened in time: {refusal[0]}", answers)
        return Unreachable(f"no leader was found ({describe(answers)})", answers)

    def with_namespace(self, operation: str, fields: dict) -> dict:
        has_namespace = "namespace" in _contract.OPERATIONS[operation].request.fields
        return {"namespace": self._terms["namespace"], **fields} if has_namespace else fields

    def send(self, operation: str, fields: dict, holding: Optional[Holding] = None) -> Future:
        """A command that goes on without its caller."""
        pending = Pending(operation, fields)
        pending.holding = holding
        self._add(pending)
        return pending

    def send_detached(self, to: dict, command: Pending) -> Pending:
        """A command of a session without a connection. `to` has the fields `session`, `key` and `request` of `session.call`."""
        pending = Pending("session.call", {**to, "command": command.frame(0, [])[4:]})
        pending.answered_as = command.operation
        self._add(pending)
        return pending

    def confirm_soon(self, fields: dict, release_follows: bool) -> Optional[Future]:
        pending = self._confirmations.admit(fields, release_follows)
        if pending is not None:
            self._add(pending)
        return pending

    def forget(self, holding: Holding) -> None:
        self._post(self._holdings.remove, holding)

    @property
    def remaining(self):
        """Seconds for which the session is guaranteed if nothing more is heard."""
        proven = self._proven
        if proven is None or self._ended.is_done or proven.jump() > 0 or os.getpid() != self._process:
            return 0.0
        return max(0.0, self._seconds_left())

    @property
    def is_lost(self):
        self._end_if_late()
        return isinstance(self._ended.error, SessionLost)

    @property
    def unended(self) -> Optional[LostSession]:
        """This session or the one before, if the client has given it up and the cluster may still have it."""
        return self._given_up or self._before

    @property
    def has_ended(self) -> bool:
        self._end_if_late()
        return self._ended.is_done

    def must_be_alive(self) -> None:
        if self.has_ended:
            self._ended.outcome()

    def wait_for_end(self, seconds: float) -> bool:
        """True: the session is closed or lost."""
        return self._ended.wait(seconds)

    def close(self) -> Steps[None]:
        """A second call waits for the first one. The session ends, also if the caller leaves."""
        if self._closing.settle(time.monotonic() + CLOSE_TIMEOUT_S):
            self._holdings.lose_all("closed")
            pending = Pending("session.close", {})
            pending.listen(lambda: self._end(Closed()))
            if self.number == 0:
                pending.settle()
            self._add(pending)
        if not cannot_wait():
            yield self._ended, CLOSE_TIMEOUT_S
            self._end(Closed())

    def _queue(self, pending: Pending, on_done: Optional[Callable[[], None]]) -> dict:
        """A finalizer on one of our threads may give something back, but the answer needs that thread."""
        if pending.operation not in ALWAYS_FIT:
            must_be_able_to_wait(pending.operation)

        def report() -> None:
            if isinstance(pending.error, Refused):
                call_back(log.warning, "in a finalizer: %s", pending.error)

        pending.listen(report)
        self._add(pending)
        if on_done is not None:
            on_done()
        return {}

    def _add(self, pending):
        """A request that cannot be sent gets its error at once."""
        most = OUTSTANDING_MAX * 3 // 2 if pending.operation in ALWAYS_FIT else OUTSTANDING_MAX
        if os.getpid() != self._process:
            pending.settle(error=RuntimeError("the client was opened in another process: connect after the fork"))
        elif self._closing.is_done and pending.operation != "session.close":
            pending.settle(error=self._ended.error or Closed())
        elif len(self._open) >= most:
            pending.settle(error=TrancaError("outstandingExceeded", f"{most} requests wait for their answers"))
        else:
            self._open.add(pending)
            pending.listen(lambda: self._open.discard(pending))
            # After `_open` has it: either `_end` finds it there, or this finds the end.
            if self.has_ended:
                pending.settle(error=self._ended.error)
            else:
                self._post(self._accept, pending)

    def _leave(self, pending: Pending, error: BaseException) -> Steps[bool]:
        """The caller goes with this error. True: the command has taken effect, or goes on without its caller."""
        if pending.error is not None:
            return False
        self._add_or_abandon(pending)
        if needs_answer(pending.operation) and not pending.is_done and not isinstance(error, GeneratorExit):
            # A second exception ends this wait.
            yield pending, None
        if pending.operation not in FINAL:
            return pending.operation in ALWAYS_FIT
        if pending.result is not None:
            vars(error)["tranca_result"] = pending.result
        return pending.result is not None

    def _add_or_abandon(self, pending: Pending) -> None:
        if pending.operation in ALWAYS_FIT:
            # The exception may have come before it was added. It is accepted only once.
            self._add(pending)
        elif self.has_ended:
            pending.settle(error=self._ended.error)
        else:
            self._post(self._abandon, pending)

    def _post(self, work, *arguments):
        self._inbox.append((work, arguments))
        # Each system call hands the interpreter to another thread.
        if self._needs_wake:
            self._needs_wake = False
            self._wake()

    def _wake(self):
        try:
            self._wake_out.send(b"\0")
        except OSError:
            pass  # Full: it will wake. Closed: the session has ended.

    # -- deadlines: any thread -------------------------------------------------------------------------------

    def _keep_deadlines(self):
        """The session's thread may be held up, by a finalizer of the application for example."""
        while not self.has_ended:
            expired, seconds = self._holdings.expire()
            for holding in expired:
                self.forget(holding)
            if self._long_waits:
                self._probe()
                if self.outage.is_down:
                    self._long_waits.interrupt()
            self._ended.wait(min(LOOK_S, seconds, self._seconds_left()))

    def _seconds_left(self) -> float:
        proven, now = self._proven, time.monotonic()
        if proven is None:
            return self._patience.left_s()
        deadline, jump = proven.monotonic + self._ttl - self._margin, proven.jump()
        if jump > 0:
            if self._jumped[0] is not proven:
                self._jumped = (proven, now)
            deadline = min(deadline, max(deadline - jump, self._jumped[1] + AFTER_JUMP_S))
        return deadline - now

    def _end_if_late(self) -> None:
        if self._ended.is_done or os.getpid() != self._process:
            return
        if self._closing.is_done and time.monotonic() >= self._closing.result:
            self._end(Closed())
        if self._seconds_left() > 0:
            return
        proven, answers = self._proven, self._last_answers()
        if proven is None:
            self._end(self.unreachable())
            return
        jump = proven.jump()
        since = f"since the machine slept or its clock jumped by {jump:.0f} s" if jump else f"for {self._ttl - self._margin:g} s"
        # Closing ends no lock-delay early.
        close_at = time.monotonic() + self._margin + self._terms.get("lockDelayMs", 0) / 1000
        self._given_up = LostSession(self.number, self._terms["key"], self._terms["ttlMs"], close_at)
        self._lose(f"the cluster has not answered {since} ({describe(answers)})", answers)

    def _last_answers(self) -> dict:
        answers, search, line = self._answers.copy(), self._search, self._line
        if line is not None:
            answers.setdefault(line.address, "it is connected, and does not answer")
        for address, said in ({} if search is None else search.answers()).items():
            if said != NO_ANSWER or address not in answers:
                answers[address] = said
        return answers

    def _lose(self, reason, answers=None):
        if self._closing.is_done:
            self._end(Closed())
        elif self._end(SessionLost(reason, answers)) and self._on_lost is not None:
            call_back(self._on_lost, self._ended.error)

    def _end(self, error):
        """True: it had not ended before. All who wait are told."""
        is_first = self._ended.settle(error=error)
        self._holdings.lose_all("closed" if isinstance(self._ended.error, Closed) else "sessionLost")
        for pending in [self.opened, *self._open.copy()]:
            pending.settle(error=self._ended.error)
        self._wake()
        return is_first

    # -- the session's thread --------------------------------------------------------------------------------

    def _run(self):
        self._selector.register(self._wake_in, selectors.EVENT_READ)
        try:
            self._seek()
            while not self._ended.is_done:
                if self._line is not None:
                    writes = selectors.EVENT_WRITE if self._line.wants_to_write else 0
                    self._selector.modify(self._line, selectors.EVENT_READ | writes)
                self._needs_wake = True
                ready = self._selector.select(self._timeout())
                self._needs_wake = False
                self._turn([key.fileobj for key, _ in ready])
        except BaseException as error:  # A defect must not leave callers waiting for ever.
            self._end(TrancaError("internal", f"the client failed: {error!r}"))
            raise
        finally:
            # Another thread may have ended the session in the middle of a turn.
            self._end(Closed())
            self._stop_search()
            self._use(None)
            self._standbys.close()
            self._read_inbox()
            self._selector.close()
            self._wake_in.close()
            self._wake_out.close()

    def _turn(self, ready):
        if self._wake_in in ready:
            self._wake_in.recv(4096)
        # First of all: what comes too late is not believed, whatever it grants.
        if self.has_ended:
            return
        try:
            line = self._line
            if line in ready:
                line.flush()
                for message in line.receive():
                    self._on_message(message)
                    if self._line is not line:
                        break
            self._read_inbox()
            self._confirmations.advance()
            self._send_farewell()
            self._send_unsent()
            self._watch_silence()
        except BROKEN as error:
            self._drop(str(error) or type(error).__name__)
        try:
            self._heed_standbys(ready)
        except BROKEN as error:
            self._drop(str(error) or type(error).__name__)

    def _heed_standbys(self, ready: list) -> None:
        """If any member names a leader of a higher term, the present one is left at once."""
        witnesses = self._standbys.hear(ready)
        current = self._line
        successor = self._standbys.take_leader(current, is_silent=self._search is not None)
        if successor is not None:
            self._move_to(successor)
        elif current is not None and any(witness.replaces(current) for witness in witnesses):
            self._drop("another member leads now")
            self._seek()
        elif self._seek_at is not None and time.monotonic() >= self._seek_at:
            self._seek()
        elif self._bound and self._search is None:
            self._standbys.keep()

    def _read_inbox(self):
        for _ in range(len(self._inbox)):
            work, arguments = self._inbox.popleft()
            work(*arguments)

    def _accept(self, pending: Pending) -> None:
        if pending.is_accepted or pending.is_done:
            return
        pending.is_accepted = True
        if self._confirmations.keeps(pending):
            return
        if pending.operation == "code.release" and pending.holding is not None:
            self._holdings.remove(pending.holding)
            if self._passes_code_on(pending.fields):
                pending.settle({"released": True})
                return
        if pending.operation == "semaphore.release" and pending.holding is not None and not pending.holding.keys:
            # The permits were lost after the call began, so this request could only give back later permits.
            pending.settle(error=Refused(pending.operation, "notHolder", {"reason": "unknown"}))
            return
        self._enter(pending)
        if pending.holding is not None:
            self._holdings.remove(pending.holding)
        self._note_release(pending)

    def _passes_code_on(self, fields: dict) -> bool:
        """The cluster does not count codes. True: another object has this one, or gets it, and so releases it later."""
        if self._holdings.of(Key("code", fields["owner"], fields["code"])):
            return True
        for one in self._table.values():
            if one.operation == "code.reserve" and one.holding is not None and one.fields == fields and not one.abandoned:
                one.undo = [("code.release", fields)]
                return True
        return False

    def _note_release(self, pending: Pending) -> None:
        """Other objects than the caller's may lose what this request gives back."""
        owner = pending.fields.get("owner")
        if pending.operation == "owner.release":
            self._holdings.lose(self._holdings.keys_of(owner), "ownerReleased")
        elif pending.operation == "code.releaseAll":
            self._holdings.lose(self._holdings.keys_of(owner, "code"), "unknown")
        elif pending.operation == "code.release":
            self._holdings.lose([Key("code", owner, pending.fields.get("code"))], "unknown")

    def _enter(self, pending: Pending) -> None:
        self._last_id += 1
        pending.identity = self._last_id
        self._table[pending.identity] = pending
        self._unsent.append(pending.identity)
        if pending.operation == "owner.release":
            self._owner_releases[pending.fields.get("owner")] = pending

    def _abandon(self, pending: Pending) -> None:
        """The caller has gone. A request that was sent stays, so that what it grants can be given back."""
        pending.abandoned = pending.operation not in FINAL
        if pending.is_done:
            # The answer came in the same moment.
            self._undo(pending)
        elif pending.sent is None:
            self._table.pop(pending.identity, None)
            self._undo(pending)
            pending.settle(error=Refused(pending.operation, "canceled", {}))
        elif may_wait(pending.operation, pending.fields):
            self._enter(Pending("request.cancel", {"request": pending.identity}))

    def _undo(self, pending: Pending) -> None:
        undo, pending.undo = pending.undo, []
        if pending.holding is not None:
            self._holdings.remove(pending.holding)
        for operation, fields in undo:
            if operation != "code.release" or not self._passes_code_on(fields):
                self._enter(Pending(operation, fields))

    def _use(self, line):
        """The connection from now on; the one before is closed."""
        # Whatever is in the table is sent again on the next connection.
        self._busy = []
        if self._line is not None:
            self._selector.unregister(self._line)
            self._line.close()
        self._line = line
        self._bound = False
        self._binding = self._farewell_at = None
        self._is_proof_asked = False
        self._end_silence()
        if line is not None:
            self._selector.register(line, selectors.EVENT_READ)

    def _timeout(self):
        """Seconds until there is something to do though nothing comes."""
        now = time.monotonic()
        due = [now if self._inbox else now + LOOK_S, self._confirmations.due]
        if self._bound and not self._is_proof_asked:
            due.append(self._proven.monotonic + self._ttl / 3)
        if self._line is not None and self._awaited is not None and self._search is None:
            due.append(self._awaited + (self._silence_ping if self._pinged is None else self._silence_max))
        if self._knock_at is not None:
            due.append(self._knock_at)
        if self._seek_at is not None:
            due.append(self._seek_at)
        elif self._bound and self._search is None:
            due.append(self._standbys.due)
        if self._farewell_at is not None:
            due.append(self._farewell_at)
        if self._busy:
            due.append(self._busy[0][0])
        return max(0.0, min(due) - now)

    @property
    def _has_only_virtual(self) -> bool:
        """True if the leader is connected at the virtual address, and no other member can report its successor."""
        return self._line is not None and self._line.is_virtual and not self._standbys.lines

    @property
    def _silence_ping(self) -> float:
        return VIRTUAL_SILENCE_PING_S if self._has_only_virtual else SILENCE_PING_S

    @property
    def _knock_at(self) -> Optional[float]:
        """When the knocks begin, if the ping gets no answer."""
        if self._pinged is None or self._knocker is not None or not self._has_only_virtual:
            return None
        return self._pinged + move_step(self._line)

    @property
    def _silence_max(self) -> float:
        return STOOD_BY_SILENCE_MAX_S if self._standbys.lines else SILENCE_MAX_S

    def _seek(self):
        self._seek_at = None
        if self._search is None:
            lost = self._line or self._lost
            revoked = partial(self._post, self._on_revoked)
            self._search = Search(self.members, self._dialing, self._on_found, self.cluster, self._failures, lost, revoked)

    def _on_revoked(self, refusal: Refused) -> None:
        if self.number == 0:
            self._end(refusal)
        else:
            self._lose(REVOKED)

    def _on_found(self, search, line):
        """Called by a thread of the search."""
        self._post(self._adopt, search, line)
        if self._ended.is_done:
            line.close()

    def _adopt(self, search, line):
        """A leader was found: the session goes there."""
        if search is not self._search or self._ended.is_done:
            line.close()  # The one that was silent has spoken meanwhile.
            return
        self._move_to(line)

    def _move_to(self, line: Line) -> None:
        self._answers = {**self._last_answers(), line.address: "it leads, and has not opened the session"}
        self._stop_search()
        self._seek_at = None
        self._use(line)
        self.cluster = line.welcome.get("cluster")
        self._learn(line.members)
        self._bind()

    def _learn(self, members):
        """After years all members that were given may have been replaced, and those that were named before as well."""
        # In place: watches read the same list.
        self.members[:] = dict.fromkeys([*self._given, *members])
        if self._wants_standbys:
            self._standbys.follow(self._line, self.members)

    def _bind(self):
        if OLD_VERSION.match(self._line.welcome.get("software", "")):
            self._refuse_old_leader()
            return
        show_mark(self._given, self._line)
        self._last_id += 1
        identity = self._last_id
        outstanding = [number for number, one in self._table.items() if one.is_command and one.sent is not None]
        if self._before is not None:
            request = self._before.resume()
        elif self.number == 0:
            request = self.opened
        else:
            named = {"session": self.number, "key": self._terms["key"], "outstanding": outstanding}
            request = Pending("session.resume", named)
            # The cluster forgets every answer that is not named here.
            self._acks = []
        self._binding = (identity, request, moment())
        self._send(request.frame(identity, []))

    def _refuse_old_leader(self) -> None:
        reason = f"the member at {self._line.address} is older than 0.6.0: upgrade the members first"
        if self.number == 0:
            self._end(Refused("session.open", "levelTooLow", {}, f": {reason}"))
        else:
            self._lose(reason)

    def _send_farewell(self) -> None:
        if self._farewell_at is None or time.monotonic() < self._farewell_at:
            return
        self._farewell_at, request = None, Pending("session.close", {})
        self._binding = (CLOSE_ID, request, moment())
        self._send(request.frame(CLOSE_ID, []))

    def _on_farewell(self, cause: Optional[str]) -> None:
        """The answer to the resume or the close of the lost session. `cause`: that of a refusal."""
        if cause in (*MOVED, "busy", "staleGeneration", "noSession"):
            self._drop(cause)
        elif cause is None and self._binding[0] != CLOSE_ID:
            self._binding, self._farewell_at = None, self._before.close_at
        else:
            # A connection serves one session only.
            self._before = self._lost = None
            self._failures = 0
            self._use(None)
            self._seek()

    def _drop(self, said):
        """The connection is of no use any more: the leader is looked for."""
        if self._line is not None:
            self._answers[self._line.address] = said
            self._lost = self._line
        self._failures += 1
        self._use(None)
        if self._standbys.lines and self._dialing.tls is not None:
            self._seek_at = time.monotonic() + STOOD_BY_ELECTION_S
        elif not self._ended.is_done:
            self._seek()

    def _send(self, data):
        if self._awaited is None:
            self._awaited = time.monotonic()
        self._line.send(data)

    def _send_unsent(self):
        if not self._bound:
            return
        now = time.monotonic()
        while self._busy and self._busy[0][0] <= now:
            self._write(self._busy.pop(0)[1])
        if not self._is_proof_asked and (now >= self._proven.monotonic + self._ttl / 3 or self._proven.jump() > 0):
            # A read and not a ping: a leader that was deposed without knowing it answers pings, but no read.
            self._is_proof_asked = True
            self._enter(Pending("session.get", {"session": self.number}))
        self._check_holdings()
        unsent, self._unsent = self._unsent, []
        self._write(*unsent)

    def _check_holdings(self) -> None:
        """Asks the cluster about the holdings that may be gone, one request at a time."""
        if self._check is not None and not self._check.is_done:
            return
        question = self._holdings.next_question()
        if question:
            self._check = Pending("session.get", {"session": self.number, "held": entries_of(question)})
            self._check.on_answer = lambda answer: self._holdings.learn(question, answer)
            self._enter(self._check)

    def _write(self, *identities: int) -> None:
        """They share one system call, and so as a rule one entry of the log."""
        frames = []
        for identity in identities:
            pending = self._table.get(identity)
            if pending is None or self._line is None:
                continue
            if pending.needs_calls and "calls" not in self._line.welcome.get("features", ()):
                del self._table[identity]
                pending.settle(error=Refused(pending.operation, "levelTooLow", {"needs": 10, "level": 9}))
                continue
            pending.sent = moment()
            if pending.first_sent is None:
                pending.first_sent, pending.changes = pending.sent, self._holdings.changes
            acks, self._acks = ([], self._acks) if pending.is_detached else (self._acks, [])
            frames.append(pending.frame(identity, acks))
        if frames:
            self._send(b"".join(frames))

    def _watch_silence(self):
        """A leader that hangs still accepts connections and says nothing: the others are asked beside it."""
        if self._line is None or self._awaited is None:
            return
        silent = time.monotonic() - self._awaited
        if silent >= self._silence_ping and self._pinged is None:
            self._pinged = time.monotonic()
            self._line.send(frame([PING, 0]))
        elif silent >= self._silence_max:
            self._seek()
        if self._knock_at is not None and time.monotonic() >= self._knock_at:
            self._knocker = Knocker(self._line, partial(self._post, self._on_knock_answered))

    def _on_knock_answered(self, knocker: Knocker) -> None:
        """A running member is at the virtual address. The search begins anew, because its attempt may wait at the old machine."""
        if knocker is self._knocker:
            self._stop_search()
            self._seek()

    def _end_silence(self) -> None:
        if self._knocker is not None:
            self._knocker.stop()
        self._awaited = self._pinged = self._knocker = None

    def _stop_search(self) -> None:
        if self._search is not None:
            self._search.stop()
            self._search = None

    def _on_message(self, message):
        self._end_silence()
        self._stop_search()
        tag = message[0]
        if tag == OK:
            self._on_answer(message[1], message[2:])
        elif tag == REFUSED:
            self._on_refusal(message[1], message[2], message[3] if len(message) > 3 else {})
        elif tag == EVENT:
            self._on_event(message[1], message[2:])
        elif tag == PING:
            self._line.send(frame([PONG, message[1]]))
        # While something waits in a queue of the cluster, its silence means nothing; that of the node does.
        if self._table or self._binding is not None:
            self._awaited = time.monotonic()

    def _on_answer(self, identity, row):
        if self._binding is not None:
            if identity == self._binding[0]:
                self._on_bound(row)
            return
        pending = self._answered(identity)
        if pending is None:
            return
        if not pending.is_detached:
            self._proven = max(self._proven, pending.sent)
        result = _contract.OPERATIONS[pending.answered_as].result.read(row)
        if pending.operation != "code.reserve":
            pending.undo = undo_of(pending.operation, pending.fields, result)
        elif pending.holding is not None and self._holdings.of(Key("code", pending.fields["owner"], pending.fields["code"])):
            # The other object may be released before this one's caller goes.
            pending.undo = [("code.release", pending.fields)]
        elif not self._codes.has(pending.fields["owner"], pending.fields["code"]):
            pending.undo = [("code.release", pending.fields)]
        self._codes.learn(pending.operation, pending.fields)
        later_release = self._later_owner_release(pending)
        if later_release is not None:
            pending.undo = [undo for undo in pending.undo if undo[0] not in ("semaphore.release", "code.release")]
        if pending.abandoned:
            self._undo(pending)
        elif pending.holding is not None and pending.operation in GRANTS:
            self._holdings.grant(pending.holding, pending.operation, pending.fields, result, pending.first_sent)
            if pending.changes != self._holdings.changes:
                self._holdings.doubt(pending.holding.keys)
            if later_release is not None:
                self._note_release(later_release)
        elif pending.operation == "owner.release":
            # Grants may have come since it was sent.
            self._note_release(pending)
        elif pending.operation in RELEASES and pending.holding is None:
            self._holdings.doubt(self._holdings.keys_of(pending.fields["owner"], RELEASES[pending.operation]))
        elif pending.on_answer is not None:
            pending.on_answer(result)
        pending.settle(result)

    def _later_owner_release(self, pending: Pending) -> Optional[Pending]:
        """Returns the unanswered `owner.release` that was sent after this request for permits or a code, and so ends its grant.
        The release of permits or a code names no token, so it could give back a later grant."""
        if pending.operation not in ("semaphore.acquire", "code.reserve", "bundle"):
            return None
        release = self._owner_releases.get(pending.fields["owner"])
        return release if release is not None and release.identity > pending.identity else None

    def _answered(self, identity):
        pending = self._table.pop(identity, None)
        if pending is not None and pending.is_command:
            self._acks.append(identity)
        if pending is not None and pending.operation == "session.get":
            self._is_proof_asked = False
        if pending is not None and pending.operation == "owner.release" and self._owner_releases.get(pending.fields.get("owner")) is pending:
            del self._owner_releases[pending.fields.get("owner")]
        self._takeovers = self._failures = 0
        return pending

    def _on_bound(self, row):
        if self._before is not None:
            self._on_farewell(None)
            return
        _, request, sent = self._binding
        result = _contract.OPERATIONS[request.operation].result.read(row)
        self._binding = None
        self._bound = True
        self._proven = sent if self._proven is None else max(self._proven, sent)
        self.number = result["session"]
        self._answers = {}
        self._holdings.doubt_all()
        self._unsent = []
        self.opened.settle(result)
        self._write(*self._table)

    def _on_refusal(self, identity, cause, detail):
        if identity == 0:
            raise ValueError(f"the node refuses the connection: {cause}")
        if self._binding is not None:
            if identity == self._binding[0]:
                self._on_bind_refusal(cause, detail)
            return
        pending = self._table.get(identity)
        if pending is None:
            return
        if cause in MOVED or cause == "noSession":
            # It stays in the table. Nothing more is sent here: a later request must not overtake it.
            self._drop(cause)
        elif cause == "staleGeneration":
            self._on_takeover()
        elif cause == "sessionUnknown" and pending.fields.get("session", self.number) == self.number:
            self._lose("the cluster has no such session any more")
        elif cause == "busy" and detail.get("field") != "leases":
            self._answers[self._line.address] = cause
            self._busy.append((time.monotonic() + BUSY_PAUSE_S, identity))
        elif cause == "staleRequest" and pending.reissues < REISSUES_MAX:
            self._reissue(identity, pending)
        else:
            self._answered(identity)
            if cause not in _contract.NODE_CAUSES and not pending.is_detached:
                self._proven = max(self._proven, pending.sent)
            pending.settle(error=Refused(pending.answered_as, cause, detail))

    def _reissue(self, identity, pending):
        """It was never acknowledged and has no answer: so it was not done, and a later one was."""
        pending.reissues += 1
        del self._table[identity]
        if pending.abandoned:
            pending.settle(error=Refused(pending.operation, "canceled", {}))
        else:
            self._enter(pending)

    def _on_bind_refusal(self, cause, detail):
        if self._before is not None:
            self._on_farewell(cause)
        elif cause == "busy" and detail.get("field") == "sessions":
            reason = f"this certificate or token has reached its limit of {detail.get('max')} sessions"
            self._limit_refusal = (reason, time.monotonic() + LIMIT_KEPT_S)
            self._drop(reason)
        elif cause in MOVED or cause == "busy":
            self._drop(cause)
        elif cause == "sessionUnknown":
            self._lose("the cluster has no such session any more")
        elif self.number == 0:
            self._end(Refused("session.open", cause, detail))
        else:
            self._lose(f"the session could not be resumed: {cause}")

    def _on_event(self, kind, row):
        if kind not in _contract.EVENTS:
            return
        name, schema = _contract.EVENTS[kind]
        event = schema.read(row)
        if name == "mark":
            keep_mark(self._given, event["mark"])
        elif name == "members":
            self._learn(event["members"])
        elif name == "draining" or (name == "leader" and event.get("node") != self._line.welcome["node"]):
            self._drop("it does not lead")
        elif name == "taken" and event["session"] == self.number:
            self._holdings.changes += 1
            self._holdings.lose([Key(event["kind"], event["owner"], event["name"])], "forced")
            if event["kind"] == "code":
                self._codes.learn("code.release", {"owner": event["owner"], "code": event["name"]})
        elif name == "revoked" and event["session"] == self.number:
            self._holdings.changes += 1
            self._holdings.revoke(event["owner"], event["token"], event["reason"])
        elif name == "sessionLost" and event["session"] == self.number:
            if event["reason"] == "resumed":
                self._on_takeover()
            elif event["reason"] == "revoked":
                self._lose(REVOKED)
            elif event["reason"] == "setBack":
                self._lose("the cluster was set back to older data")
            elif event["reason"] == "ended":
                self._lose("an administrator ended the session")
            else:
                self._lose("the cluster has ended the session")

    def _on_takeover(self):
        self._takeovers += 1
        if self._takeovers > TAKEOVERS_MAX:
            self._lose("another connection keeps taking this session over")
        else:
            self._drop("another connection has taken the session over")
