"""One session at the cluster: exactly once, over any number of broken connections and leaders.

A thread owns the connection and the table of requests. Callers post their requests to it, and wait. They share no lock with
it, so a finalizer or a signal handler may call at any point. A second thread ends the session at its deadline.

A request stays in the table until its answer has come; after a break the session is resumed, naming all that is outstanding,
and these requests are sent again, in order, under their ids and with the same bytes (docs/protocol.md, "Exactly once").
"""

import os
import selectors
import socket
from collections import deque
from typing import Callable, Optional

from . import _contract
from ._binding import REVOKED, Binding, SessionPorts
from ._clock import LOOK_S
from ._deadline import Deadline
from ._farewell import LostSession
from ._holdings import Holding, Holdings, Key
from ._line import BROKEN, EVENT, OK, PING, PONG, REFUSED, frame
from ._outage import PROBE_S, LongWaits, OutageDetector, may_be_left, may_fail_fast
from ._pending import MOVED, Pending
from ._real_time import time
from ._request_table import RequestTable
from ._search import describe
from ._steps import BLOCKING, Future, Steps, must_be_able_to_wait
from ._threads import call_back, cannot_wait, log, start_own
from ._undo import ALWAYS_FIT, FINAL, needs_answer
from .errors import Closed, Refused, SessionLost, TrancaError, Unreachable

OUTSTANDING_MAX = 32_768
CLOSE_TIMEOUT_S = 5.0
REISSUES_MAX = 3


class Session:
    def __init__(self, addresses, dialing, terms, patience, on_lost, standby=False, before=None):
        """`terms`: the fields of session.open without its key; `patience`: seconds for the first leader to be found; `before`: a
        lost session that is ended before this one opens."""
        self._terms = {"key": os.urandom(16), **terms}
        self._on_lost = on_lost
        self._process = os.getpid()
        self._deadline = Deadline(terms["ttlMs"] / 1000, patience)
        # Functions for the session's thread, each with its arguments.
        self._inbox = deque()
        # The session's thread has looked into the inbox for the last time before its wait, and nobody has woken it.
        self._needs_wake = False
        # The requests of callers that have no answer yet.
        self._open = set()
        self._ended = Future()
        self._closing = Future()
        self._given_up = None
        # Only the session of a connector with `fail_fast` has a detector.
        self.outage: Optional[OutageDetector] = None
        self._long_waits = LongWaits()
        # All below belongs to the session's thread.
        self._holdings = Holdings()
        self._requests = RequestTable(self._holdings)
        self._selector = selectors.DefaultSelector()
        self._wake_in, self._wake_out = socket.socketpair()
        self._wake_in.setblocking(False)
        self._wake_out.setblocking(False)
        self.opened = Pending("session.open", self._terms)
        ports = SessionPorts(self.opened, self._ended, self._requests, self._deadline, self._selector, self._post, self._end, self._lose)
        self._binding = Binding(ports, addresses, dialing, standby, before)
        start_own(self._run)
        start_own(self._keep_deadlines)

    # -- for callers -----------------------------------------------------------------------------------------

    @property
    def number(self) -> int:
        return self._binding.number

    @property
    def cluster(self) -> Optional[str]:
        return self._binding.cluster

    @property
    def members(self) -> list:
        return self._binding.members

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
        answers = {**self._binding.last_answers(), **(others or {})}
        refusal = self._binding.limit_refusal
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
        pending = self._requests.confirmations.admit(fields, release_follows)
        if pending is not None:
            self._add(pending)
        return pending

    def forget(self, holding: Holding) -> None:
        self._post(self._holdings.remove, holding)

    @property
    def remaining(self):
        """Seconds for which the session is guaranteed if nothing more is heard."""
        if self._ended.is_done or os.getpid() != self._process:
            return 0.0
        return self._deadline.guaranteed_s()

    @property
    def is_lost(self):
        self._end_if_late()
        return isinstance(self._ended.error, SessionLost)

    @property
    def unended(self) -> Optional[LostSession]:
        """This session or the one before, if the client has given it up and the cluster may still have it."""
        return self._given_up or self._binding.farewell.lost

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
                self._post(self._requests.accept, pending)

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
            self._post(self._requests.abandon, pending)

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
            self._ended.wait(min(LOOK_S, seconds, self._deadline.left_s()))

    def _end_if_late(self) -> None:
        if self._ended.is_done or os.getpid() != self._process:
            return
        if self._closing.is_done and time.monotonic() >= self._closing.result:
            self._end(Closed())
        if self._deadline.left_s() > 0:
            return
        since, answers = self._deadline.describe_silence(), self._binding.last_answers()
        if since is None:
            self._end(self.unreachable())
            return
        # Closing ends no lock-delay early.
        close_at = time.monotonic() + self._deadline.margin_s + self._terms.get("lockDelayMs", 0) / 1000
        self._given_up = LostSession(self.number, self._terms["key"], self._terms["ttlMs"], close_at)
        self._lose(f"the cluster has not answered {since} ({describe(answers)})", answers)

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
            self._binding.seek()
            while not self._ended.is_done:
                line = self._binding.line
                if line is not None:
                    writes = selectors.EVENT_WRITE if line.wants_to_write else 0
                    self._selector.modify(line, selectors.EVENT_READ | writes)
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
            self._binding.close()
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
            line = self._binding.line
            if line in ready:
                line.flush()
                for message in line.receive():
                    self._on_message(message)
                    if self._binding.line is not line:
                        break
            self._read_inbox()
            self._requests.confirmations.advance()
            self._binding.send_farewell()
            self._send_unsent()
            self._binding.watch_silence()
        except BROKEN as error:
            self._binding.drop(str(error) or type(error).__name__)
        try:
            self._binding.heed_standbys(ready)
        except BROKEN as error:
            self._binding.drop(str(error) or type(error).__name__)

    def _read_inbox(self):
        for _ in range(len(self._inbox)):
            work, arguments = self._inbox.popleft()
            work(*arguments)

    def _timeout(self):
        """Seconds until there is something to do though nothing comes."""
        now = time.monotonic()
        due = [now if self._inbox else now + LOOK_S, self._requests.due, self._binding.due]
        if self._binding.is_bound and not self._requests.is_proof_asked:
            due.append(self._deadline.proof_due)
        return max(0.0, min(due) - now)

    def _send_unsent(self):
        if not self._binding.is_bound:
            return
        if not self._requests.is_proof_asked and self._deadline.needs_proof:
            self._requests.ask_for_proof(self.number)
        self._requests.check_holdings(self.number)
        self._binding.write(self._requests.take_unsent())

    def _on_message(self, message):
        self._binding.before_message()
        tag = message[0]
        if tag == OK:
            self._on_answer(message[1], message[2:])
        elif tag == REFUSED:
            self._on_refusal(message[1], message[2], message[3] if len(message) > 3 else {})
        elif tag == EVENT:
            self._on_event(message[1], message[2:])
        elif tag == PING:
            self._binding.line.send(frame([PONG, message[1]]))
        self._binding.after_message()

    def _on_answer(self, identity, row):
        if self._binding.is_binding:
            self._binding.on_answer(identity, row)
            return
        pending = self._answered(identity)
        if pending is None:
            return
        if not pending.is_detached:
            self._deadline.prove(pending.sent)
        self._requests.finish(pending, row)

    def _answered(self, identity):
        self._binding.note_progress()
        return self._requests.remove(identity)

    def _on_refusal(self, identity, cause, detail):
        if identity == 0:
            raise ValueError(f"the node refuses the connection: {cause}")
        if self._binding.is_binding:
            self._binding.on_refusal(identity, cause, detail)
            return
        pending = self._requests.get(identity)
        if pending is None:
            return
        if cause in MOVED or cause == "noSession":
            # It stays in the table. Nothing more is sent here: a later request must not overtake it.
            self._binding.drop(cause)
        elif cause == "staleGeneration":
            self._binding.on_takeover()
        elif cause == "sessionUnknown" and pending.fields.get("session", self.number) == self.number:
            self._lose("the cluster has no such session any more")
        elif cause == "busy" and detail.get("field") != "leases":
            self._binding.note_refusal(cause)
            self._requests.pause(identity)
        elif cause == "staleRequest" and pending.reissues < REISSUES_MAX:
            self._requests.reissue(identity)
        else:
            self._answered(identity)
            if cause not in _contract.NODE_CAUSES and not pending.is_detached:
                self._deadline.prove(pending.sent)
            pending.settle(error=Refused(pending.answered_as, cause, detail))

    def _on_event(self, kind, row):
        if kind not in _contract.EVENTS:
            return
        name, schema = _contract.EVENTS[kind]
        event = schema.read(row)
        if name == "mark":
            self._binding.keep_mark(event["mark"])
        elif name == "members":
            self._binding.learn(event["members"])
        elif name == "draining" or (name == "leader" and event.get("node") != self._binding.line.welcome["node"]):
            self._binding.drop("it does not lead")
        elif name == "taken" and event["session"] == self.number:
            self._requests.note_taken(Key(event["kind"], event["owner"], event["name"]))
        elif name == "revoked" and event["session"] == self.number:
            self._holdings.changes += 1
            self._holdings.revoke(event["owner"], event["token"], event["reason"])
        elif name == "sessionLost" and event["session"] == self.number:
            if event["reason"] == "resumed":
                self._binding.on_takeover()
            elif event["reason"] == "revoked":
                self._lose(REVOKED)
            elif event["reason"] == "setBack":
                self._lose("the cluster was set back to older data")
            elif event["reason"] == "ended":
                self._lose("an administrator ended the session")
            else:
                self._lose("the cluster has ended the session")
