"""One session at the cluster: exactly once, over any number of broken connections and leaders.

A thread owns the connection and does all that is sent and received. Callers put requests into its table and wait. A
request stays there until its answer has come; after a break the session is resumed, naming all that is outstanding, and
these requests are sent again, in order, under their ids and with the same bytes (docs/protocol.md, "Exactly once").
"""

import math
import os
import selectors
import socket
import threading
import time
from typing import Callable, Optional

from . import _contract
from ._codes import Codes
from ._line import EVENT, OK, PING, PONG, REFUSED, frame
from ._msgpack import pack
from ._search import Search
from ._undo import ALWAYS_FIT, FINAL, may_wait, undo_of
from .errors import Closed, Refused, SessionLost, TrancaError, Unreachable

OUTSTANDING_MAX = 32_768
SILENCE_PING_S = 0.5
SILENCE_MAX_S = 1.0
BUSY_PAUSE_S = 0.1
CLOSE_TIMEOUT_S = 5.0
TAKEOVERS_MAX = 5
REISSUES_MAX = 3
# Room for the operation, the id and the acks.
HEAD_SIZE_MAX = 262_144
# The node has not done the request: it is asked again, elsewhere if need be.
MOVED = ("notLeader", "noLeader", "draining", "uncertain")


class Pending:
    """One request from its call to its answer."""

    __slots__ = ("operation", "fields", "body", "identity", "sent", "reissues", "abandoned", "undo", "result", "error", "_done")

    def __init__(self, operation, fields):
        self.operation = operation
        self.fields = fields
        row = _contract.OPERATIONS[operation].request.write(fields)
        # Once, so that a request that is sent again has the same bytes.
        self.body = (len(row), b"".join(map(pack, row)))
        size, size_max = len(self.body[1]), _contract.LIMITS["frameSizeMax"] - HEAD_SIZE_MAX
        if size > size_max:
            raise ValueError(f"{operation} with {size} bytes, expected at most {size_max}")
        # None until it is in the table.
        self.identity = None
        self.sent = None
        self.reissues = 0
        self.abandoned = False
        # The requests that give back what the answer has granted.
        self.undo = []
        self.result = None
        self.error = None
        self._done = threading.Event()

    @property
    def is_command(self):
        return _contract.OPERATIONS[self.operation].kind == "command"

    def frame(self, identity, acks):
        count, fields = self.body
        head = pack([_contract.OPERATIONS[self.operation].code, identity, acks])
        # The head is an array of three: of as many fields more it is the whole request.
        size = len(head) - 1 + len(fields)
        start = bytes([0x90 | (3 + count)]) if count < 13 else b"\xdc" + (3 + count).to_bytes(2, "big")
        return (size + len(start)).to_bytes(4, "big") + start + head[1:] + fields

    def settle(self, result=None, error=None):
        self.result = result
        self.error = error
        self._done.set()

    def wait_for_answer(self) -> None:
        # In pieces: elsewhere than on Linux a wait without end cannot be interrupted by Ctrl-C.
        while not self._done.wait(1.0):
            pass

    def wait(self):
        self.wait_for_answer()
        if self.error is not None:
            raise self.error.with_traceback(None)
        return self.result


def _with_whole_wait(fields: dict) -> dict:
    """A wait that is computed from a deadline has a fraction, and is negative when the deadline has passed. Only the whole
    number -1 is the protocol's wait without end."""
    wait = fields.get("waitMs")
    if not isinstance(wait, (int, float)) or (isinstance(wait, int) and wait == -1):
        return fields
    return {**fields, "waitMs": -1 if wait == math.inf else math.ceil(max(wait, 0))}


class Session:
    def __init__(self, addresses, dialing, terms, patience, on_lost):
        """`terms`: the fields of session.open without its key; `patience`: seconds for the first leader to be found."""
        self.number = 0
        self.leader = None
        # That of the first leader: the others must belong to it too.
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
        # Callers and threads of a search wait for this lock only for moments; the session's thread never holds it long.
        self._lock = threading.Lock()
        self._table = {}
        self._unsent = []
        self._found = None
        self._last_id = 0
        self._end_error = None
        self._is_closing = False
        self._ended = threading.Event()
        # All below belongs to the session's thread.
        self._acks = []
        self._codes = Codes()
        self._line = None
        self._search = None
        self._binding = None
        self._bound = False
        self._proven = None
        self._open_until = time.monotonic() + patience
        self._pinged = None
        self._awaited = None
        self._busy = []
        self._takeovers = 0
        # How many connections in a row were given up without an answer to a request.
        self._failures = 0
        self._is_proof_asked = False
        self._selector = selectors.DefaultSelector()
        self._wake_in, self._wake_out = socket.socketpair()
        self._wake_in.setblocking(False)
        self._wake_out.setblocking(False)
        self._opened = Pending("session.open", self._terms)
        try:
            threading.Thread(target=self._run, name="tranca-session", daemon=True).start()
            self._opened.wait()
        except BaseException:
            self._end(Closed())
            raise

    # -- for callers -----------------------------------------------------------------------------------------

    def request(self, operation, fields, on_done: Optional[Callable[[], None]] = None):
        """The namespace is that of the session, if no other is named.

        A signal handler or a library may raise any exception in the wait. `on_done` is called if the command takes effect
        for good, also when the caller leaves with such an exception."""
        if operation not in _contract.OPERATIONS:
            raise ValueError(f"{operation!r} is no operation of the protocol")
        if "namespace" in _contract.OPERATIONS[operation].request.fields:
            fields = {"namespace": self._terms["namespace"], **fields}
        pending = Pending(operation, _with_whole_wait(fields))
        try:
            self._add(pending)
            result = pending.wait()
            if on_done is not None:
                on_done()
            return result
        except BaseException as error:
            if self._leave(pending, error) and on_done is not None:
                on_done()
            raise

    def send(self, operation: str, fields: dict, wait_s: float) -> None:
        """A command whose caller waits only for a limited time. It goes on after that, and a later refusal is not reported."""
        pending = Pending(operation, fields)
        self._add(pending)
        if pending._done.wait(wait_s):
            pending.wait()

    @property
    def remaining(self):
        """Seconds for which the session is guaranteed if nothing more is heard."""
        proven = self._proven
        if proven is None or self._end_error is not None:
            return 0.0
        return max(0.0, proven + self._ttl - self._margin - time.monotonic())

    @property
    def is_lost(self):
        return isinstance(self._end_error, SessionLost)

    @property
    def has_ended(self) -> bool:
        return self._ended.is_set()

    def wait_for_end(self, seconds: float) -> bool:
        """True: the session is closed or lost."""
        return self._ended.wait(seconds)

    def close(self):
        """A second call waits for the first one."""
        with self._lock:
            is_first, self._is_closing = not self._is_closing, True
        if not is_first:
            self._ended.wait(CLOSE_TIMEOUT_S)
            return
        pending = Pending("session.close", {})
        try:
            self._add(pending, closes=True)
            pending._done.wait(CLOSE_TIMEOUT_S)
        except TrancaError:
            pass
        finally:
            self._end(Closed())

    def _add(self, pending, closes=False):
        if os.getpid() != self._process:
            raise RuntimeError("the client was opened in another process: connect after the fork")
        # The thread may not have run since this process stood still.
        if self._end_error is None and self.number != 0 and self.remaining == 0:
            self._lose_by_deadline()
        with self._lock:
            if self._end_error is not None:
                # Otherwise each call would add its frames to the same error.
                raise self._end_error.with_traceback(None)
            if self._is_closing and not closes:
                raise Closed()
            most = OUTSTANDING_MAX * 3 // 2 if pending.operation in ALWAYS_FIT else OUTSTANDING_MAX
            if len(self._table) >= most:
                raise TrancaError("outstandingExceeded", f"{most} requests wait for their answers")
            self._last_id += 1
            pending.identity = self._last_id
            self._unsent.append(pending.identity)
            self._table[pending.identity] = pending
        self._wake()

    def _leave(self, pending: Pending, error: BaseException) -> bool:
        """The caller goes with this error. True: the command has taken effect, or goes on without its caller."""
        gives_back = pending.operation in ALWAYS_FIT
        with self._lock:
            if pending.identity is None or pending.error is not None:
                return False
            if pending.sent is None and not gives_back:
                self._table.pop(pending.identity, None)
                return False
        self._wake()
        if pending.operation in FINAL:
            # A second exception ends this wait.
            pending.wait_for_answer()
            if pending.result is not None:
                vars(error)["tranca_result"] = pending.result
            return pending.result is not None
        if pending.operation == "code.reserve":
            # A code has no count: a release that came after the caller's next reservation would take that one away.
            pending.wait_for_answer()
        if not gives_back:
            self._abandon(pending)
        return gives_back

    def _abandon(self, pending):
        """The request stays, so that what it grants can be given back."""
        with self._lock:
            pending.abandoned = True
            is_answered = pending.result is not None
        if is_answered:
            # The answer came in the same moment.
            self._forget(pending.undo)
        elif may_wait(pending.operation, pending.fields):
            self._forget([("request.cancel", {"request": pending.identity})])

    def _forget(self, requests):
        """Asks without waiting for the answers."""
        for operation, fields in requests:
            try:
                self._add(Pending(operation, fields))
            except TrancaError:
                return

    def _wake(self):
        try:
            self._wake_out.send(b"\0")
        except OSError:
            pass  # Full: it will wake. Closed: the session has ended.

    # -- the session's thread --------------------------------------------------------------------------------

    def _run(self):
        self._selector.register(self._wake_in, selectors.EVENT_READ)
        try:
            self._seek()
            while self._end_error is None:
                if self._line is not None:
                    writes = selectors.EVENT_WRITE if self._line.wants_to_write else 0
                    self._selector.modify(self._line, selectors.EVENT_READ | writes)
                ready = self._selector.select(self._timeout())
                self._turn([key.fileobj for key, _ in ready])
        except BaseException as error:  # A defect must not leave callers waiting for ever.
            self._end(TrancaError("internal", f"the client failed: {error!r}"))
            raise
        finally:
            if self._search is not None:
                self._search.stop()
            self._use(None)
            self._selector.close()
            self._wake_in.close()
            self._wake_out.close()

    def _turn(self, ready):
        if self._wake_in in ready:
            self._wake_in.recv(4096)
        # First of all: what comes too late is not believed, whatever it grants.
        if not self._is_in_time():
            return
        try:
            line = self._line
            if line in ready:
                line.flush()
                for message in line.receive():
                    self._on_message(message)
                    if self._line is not line:
                        break
            self._adopt()
            self._send_unsent()
            self._watch_silence()
        except (OSError, EOFError, ValueError, IndexError, KeyError, TypeError):
            # Broken, or what came cannot be read.
            self._drop()

    def _use(self, line):
        """The connection from now on; the one before is closed."""
        # Whatever is in the table is sent again on the next connection.
        self._busy = []
        if self._line is not None:
            self._selector.unregister(self._line)
            self._line.close()
        self._line = line
        self._bound = False
        self._binding = None
        self._is_proof_asked = False
        self._pinged = self._awaited = None
        if line is not None:
            self._selector.register(line, selectors.EVENT_READ)

    def _timeout(self):
        """Seconds until there is something to do though nothing comes."""
        now = time.monotonic()
        due = [self._open_until if self._proven is None else self._proven + self._ttl - self._margin]
        if self._bound and not self._is_proof_asked:
            due.append(self._proven + self._ttl / 3)
        if self._line is not None and self._awaited is not None and self._search is None:
            due.append(self._awaited + (SILENCE_PING_S if self._pinged is None else SILENCE_MAX_S))
        if self._busy:
            due.append(self._busy[0][0])
        return max(0.0, min(due) - now)

    def _is_in_time(self):
        now = time.monotonic()
        if self._proven is None and now >= self._open_until:
            said = "" if self._search is None else self._search.describe()
            self._end(Unreachable(f"no leader was found ({said})"))
        elif self._proven is not None and self.remaining == 0:
            self._lose_by_deadline()
        return self._end_error is None

    def _seek(self):
        if self._search is None:
            self._search = Search(self.members, self._dialing, self._on_found, self.cluster, self._failures)

    def _on_found(self, search, line):
        """Called by a thread of the search."""
        with self._lock:
            if self._end_error is None:
                self._found = (search, line)
                line = None
        if line is not None:
            line.close()
        self._wake()

    def _adopt(self):
        """A leader was found: the session goes there."""
        with self._lock:
            found, self._found = self._found, None
        if found is None:
            return
        search, line = found
        if search is not self._search:
            line.close()  # The one that was silent has spoken meanwhile.
            return
        self._search = None
        self._use(line)
        self.leader = line.address
        self.cluster = line.welcome.get("cluster")
        self._learn(line.welcome.get("members", []))
        self._bind()

    def _learn(self, members):
        """After years all members that were given may have been replaced, and those that were named before as well."""
        # In place: watches read the same list.
        self.members[:] = dict.fromkeys([*self._given, *members])

    def _bind(self):
        with self._lock:
            self._last_id += 1
            identity = self._last_id
            outstanding = [number for number, one in self._table.items() if one.is_command and one.sent is not None]
        if self.number == 0:
            request = self._opened
        else:
            named = {"session": self.number, "key": self._terms["key"], "outstanding": outstanding}
            request = Pending("session.resume", named)
            # The cluster forgets every answer that is not named here.
            self._acks = []
        self._binding = (identity, request, time.monotonic())
        self._send(request.frame(identity, []))

    def _drop(self):
        """The connection is of no use any more: the leader is looked for."""
        self._failures += 1
        self._use(None)
        if self._end_error is None:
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
        if not self._is_proof_asked and now >= self._proven + self._ttl / 3:
            # A read and not a ping: a leader that was deposed without knowing it answers pings, but no read.
            self._is_proof_asked = True
            self._forget([("session.get", {"session": self.number})])
        with self._lock:
            unsent, self._unsent = self._unsent, []
        for identity in unsent:
            self._write(identity)

    def _write(self, identity):
        # Under the lock, because a caller that leaves takes a request out until it is sent.
        with self._lock:
            pending = self._table.get(identity)
            if pending is None or self._line is None:
                return
            pending.sent = time.monotonic()
        acks, self._acks = self._acks, []
        self._send(pending.frame(identity, acks))

    def _watch_silence(self):
        """A leader that hangs still accepts connections and says nothing: the others are asked beside it."""
        if self._line is None or self._awaited is None:
            return
        silent = time.monotonic() - self._awaited
        if silent >= SILENCE_PING_S and self._pinged is None:
            self._pinged = time.monotonic()
            self._line.send(frame([PING, 0]))
        elif silent >= SILENCE_MAX_S:
            self._seek()

    def _on_message(self, message):
        self._awaited = self._pinged = None
        if self._search is not None:
            self._search.stop()
            self._search = None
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
        self._proven = max(self._proven, pending.sent)
        result = _contract.OPERATIONS[pending.operation].result.read(row)
        undo = undo_of(pending.operation, pending.fields, result)
        if pending.operation == "code.reserve" and not self._codes.has(pending.fields["owner"], pending.fields["code"]):
            undo = [("code.release", pending.fields)]
        self._codes.learn(pending.operation, pending.fields)
        with self._lock:
            pending.result, pending.undo = result, undo
            is_abandoned = pending.abandoned
        if is_abandoned:
            self._forget(undo)
        pending.settle(result)

    def _answered(self, identity):
        with self._lock:
            pending = self._table.pop(identity, None)
        if pending is not None and pending.is_command:
            self._acks.append(identity)
        if pending is not None and pending.operation == "session.get":
            self._is_proof_asked = False
        self._takeovers = self._failures = 0
        return pending

    def _on_bound(self, row):
        _, request, sent = self._binding
        result = _contract.OPERATIONS[request.operation].result.read(row)
        self._binding = None
        self._bound = True
        self._proven = sent if self._proven is None else max(self._proven, sent)
        self.number = result["session"]
        with self._lock:
            self._unsent = []
            outstanding = list(self._table)
        for identity in outstanding:
            self._write(identity)
        if request is self._opened:
            self._opened.settle(result)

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
            self._drop()
        elif cause == "staleGeneration":
            self._on_takeover()
        elif cause == "sessionUnknown" and pending.fields.get("session", self.number) == self.number:
            self._lose("the cluster has no such session any more")
        elif cause == "busy":
            self._busy.append((time.monotonic() + BUSY_PAUSE_S, identity))
        elif cause == "staleRequest" and pending.reissues < REISSUES_MAX:
            self._reissue(identity, pending)
        else:
            self._answered(identity)
            if cause not in _contract.NODE_CAUSES:
                self._proven = max(self._proven, pending.sent)
            pending.settle(error=Refused(pending.operation, cause, detail))

    def _reissue(self, identity, pending):
        """It was never acknowledged and has no answer: so it was not done, and a later one was."""
        pending.reissues += 1
        with self._lock:
            del self._table[identity]
            if pending.abandoned:
                return
            self._last_id += 1
            pending.identity = self._last_id
            self._table[self._last_id] = pending
            self._unsent.append(self._last_id)

    def _on_bind_refusal(self, cause, detail):
        if cause in MOVED or cause == "busy":
            self._drop()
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
        if name == "members":
            self._learn(event["members"])
        elif name == "draining" or (name == "leader" and event.get("node") != self._line.welcome["node"]):
            self._drop()
        elif name == "sessionLost" and event["session"] == self.number:
            if event["reason"] == "resumed":
                self._on_takeover()
            else:
                self._lose("the cluster has ended the session")

    def _on_takeover(self):
        self._takeovers += 1
        if self._takeovers > TAKEOVERS_MAX:
            self._lose("another connection keeps taking this session over")
        else:
            self._drop()

    def _lose_by_deadline(self):
        self._lose(f"the cluster has not answered for {self._ttl - self._margin:g} s")

    def _lose(self, reason):
        if self._is_closing:
            self._end(Closed())
        elif self._end(SessionLost(reason)) and self._on_lost is not None:
            threading.Thread(target=self._on_lost, args=(self._end_error,), name="tranca-lost", daemon=True).start()

    def _end(self, error):
        """True: it had not ended before. All who wait are told."""
        with self._lock:
            if self._end_error is not None:
                return False
            self._end_error = error
            waiting, self._table = list(self._table.values()), {}
            found, self._found = self._found, None
        if found is not None:
            found[1].close()
        if self.number == 0:
            waiting.append(self._opened)
        for pending in waiting:
            pending.settle(error=error)
        self._ended.set()
        self._wake()
        return True
