"""Looks for the leader: asks all addresses at a time, again and again, until one of them leads."""

import random
import socket
import threading

from ._line import BROKEN, CONNECT_TIMEOUT_S, HelloRefused, Line, NotReached, is_name, resolve
from ._real_time import time
from ._threads import start_own
from .errors import Refused

DIAL_TIMEOUT_S = 1.0
DIAL_TLS_TIMEOUT_S = 2.0
# A node to which all clients connect at once needs longer. Whoever gives up early only makes it begin again.
DIAL_TIMEOUT_MAX_S = 16.0
PAUSE_MIN_S = 0.01
PAUSE_MAX_S = 0.25
REFUSED_PAUSE_S = 1.0
RESOLVE_PAUSE_S = 1.0
ADDRESSES_MAX = 64
IPS_MAX = 16
NO_ANSWER = "no answer yet"
# A leader that is not reached for this time is perhaps reached through a follower.
RELAY_AFTER_S = 0.5
# A follower tells when another leader is elected. To dial again would cost a TLS handshake, and delay the election.
ELECTION_S = 0.2
# The address of a lost leader may be moving to another machine. Until it is there, the first packet of a connection is lost,
# and the system sends it again only after a second. So for MOVE_S that address is dialed anew in short steps. A step is at
# least CONNECT_SLACK times as long as the last connection there needed.
MOVE_S = 5.0
MOVE_STEP_S = 0.1
CONNECT_SLACK = 3


class Search:
    """A thread for each address, and for each IP address of a name. The first that finds the leader ends the search, and
    calls `found`."""

    def __init__(self, addresses, options, found, cluster=None, failures=0, lost=None, revoked=None):
        """`cluster`: the only one whose leader will do. `failures`: how many leaders in a row were found in vain: it begins
        after a pause, so that they are not asked in a tight loop. `lost`: the connection to the leader that is silent or gone.
        `revoked`: gets the error if a node says that no other will accept the credentials."""
        self._revoked = revoked
        self._lost = lost
        self._moved_at = time.monotonic() + MOVE_S
        self._options = options
        self._cluster = cluster
        self._found = found
        self._changed = threading.Condition()
        self._hint = None
        self._is_over = False
        self._asked = set()
        self._complaints = {}
        self._relay_at = time.monotonic() + RELAY_AFTER_S
        pause = 0 if failures < 2 else min(PAUSE_MAX_S, PAUSE_MIN_S * 2 ** min(failures - 1, 16))
        for address in addresses:
            self._ask(address, pause)

    def stop(self):
        with self._changed:
            self._is_over = True
            self._changed.notify_all()

    def answers(self) -> "dict[str, str]":
        """What each address said last. It takes no lock, so any thread may ask."""
        problem = self._options.tls_problem
        return {address: f"{said} ({problem})" if problem else said for address, said in self._complaints.copy().items()}

    def _ask(self, address, pause=0, ip=None):
        label = _label(address, ip)
        with self._changed:
            if label in self._asked or len(self._asked) >= ADDRESSES_MAX:
                return
            self._asked.add(label)
            self._complaints[label] = NO_ANSWER
        if ip is None and is_name(address):
            start_own(self._resolve, address, pause)
        else:
            start_own(self._look, address, pause, ip)

    def _resolve(self, address: str, first_pause: float) -> None:
        """Again and again: the name may get other addresses while the search lasts."""
        while True:
            try:
                for ip in resolve(address)[:IPS_MAX]:
                    self._ask(address, first_pause, ip)
                self._complaints.pop(address, None)
            except (OSError, ValueError) as error:
                self._complaints[address] = str(error)
            if self._is_over_after(RESOLVE_PAUSE_S):
                return

    def _look(self, address, first_pause, ip):
        if first_pause > 0 and self._is_over_after(first_pause):
            return
        pause = PAUSE_MIN_S
        timeout = DIAL_TIMEOUT_S if self._options.tls is None else DIAL_TLS_TIMEOUT_S
        while True:
            step = self._step(address)
            if step is not None:
                pause = min(pause, step)
            try:
                if self._dial(address, timeout, ip, step or CONNECT_TIMEOUT_S):
                    return
            except BROKEN as error:
                said = str(error) or type(error).__name__
                if isinstance(error, HelloRefused):
                    pause = REFUSED_PAUSE_S
                    if error.detail.get("isFinal") is True and self._revoked is not None and not self._is_over:
                        self._revoked(Refused("hello", error.cause, error.detail))
                elif isinstance(error, NotReached) and step is not None:
                    pause = 0
                elif isinstance(error, (TimeoutError, socket.timeout)):
                    timeout = min(2 * timeout, DIAL_TIMEOUT_MAX_S)
            else:
                said = "it does not lead"
            self._complaints[_label(address, ip)] = said
            if self._is_over_after(pause):
                return
            pause = min(max(2 * pause, PAUSE_MIN_S), PAUSE_MAX_S)

    def _step(self, address: str) -> "float | None":
        """The time for a connection to an address that may be moving."""
        if self._lost is None or self._lost.address != address or time.monotonic() >= self._moved_at:
            return None
        return move_step(self._lost)

    def _is_over_after(self, pause):
        """Ends early when another leader is named: everybody may know more by then."""
        with self._changed:
            if not self._is_over:
                self._changed.wait(pause * random.uniform(0.5, 1))
            return self._is_over

    def _dial(self, address, timeout, ip, connect_timeout):
        """True: the search is over."""
        relay = time.monotonic() >= self._relay_at
        line = Line.dial(address, self._options, timeout, relay=relay, ip=ip, connect_timeout=connect_timeout)
        welcome = line.welcome
        if self._cluster is not None and welcome.get("cluster") != self._cluster:
            # It does not know our session, which would look as if that had been lost.
            line.close()
            raise ValueError(f"it belongs to another cluster, {welcome.get('cluster')}")
        leads = welcome["role"] == "leader" and not welcome.get("draining")
        try:
            if not leads:
                self._complaints[_label(address, ip)] = "it does not lead"
                for member in welcome.get("members", []):
                    self._ask(member)
                leads = self._will_lead(line)
        except BaseException:
            line.close()
            raise
        with self._changed:
            is_first = leads and not self._is_over
            if is_first:
                self._is_over = True
                self._changed.notify_all()
        if is_first:
            self._found(self, line)
        else:
            line.close()
        return self._is_over

    def _will_lead(self, line: Line) -> bool:
        """Follows the node's hints. After the loss of a leader, it also waits a moment for the election."""
        hint = line.welcome.get("leader", {}).get("address")
        self._follow(hint)
        # The address that moves with the leader is about to leave this node.
        if self._cluster is None or hint == line.address or self._is_over:
            return False
        leader = line.next_leader(time.monotonic() + ELECTION_S)
        if leader.get("node") == line.welcome["node"]:
            return True
        self._follow(leader.get("address", hint))
        return False

    def _follow(self, hint: "str | None") -> None:
        if hint is not None:
            self._ask(hint)
        with self._changed:
            if hint != self._hint:
                self._hint = hint
                self._changed.notify_all()


def move_step(lost: Line) -> float:
    """Seconds between two attempts at the address of this connection, while that address may be moving."""
    return min(CONNECT_TIMEOUT_S, max(MOVE_STEP_S, CONNECT_SLACK * lost.connect_s))


def describe(answers: "dict[str, str]") -> str:
    return "; ".join(f"{address}: {said}" for address, said in answers.items())


def _label(address: str, ip: "str | None") -> str:
    return address if ip is None else f"{address} ({ip})"
