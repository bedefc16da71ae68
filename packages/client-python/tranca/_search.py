"""Looks for the leader: asks all addresses at a time, again and again, until one of them leads."""

import random
import threading
import time

from ._line import HelloRefused, Line

DIAL_TIMEOUT_S = 1.0
DIAL_TLS_TIMEOUT_S = 2.0
# A node to which all clients connect at once needs longer. Whoever gives up early only makes it begin again.
DIAL_TIMEOUT_MAX_S = 16.0
PAUSE_MIN_S = 0.01
PAUSE_MAX_S = 0.25
REFUSED_PAUSE_S = 1.0
ADDRESSES_MAX = 64
# A leader that is not reached for this time is perhaps reached through a follower.
RELAY_AFTER_S = 0.5
# A follower tells when another leader is elected. To dial again would cost a TLS handshake, and delay the election.
ELECTION_S = 0.2


class Search:
    """A thread for each address. The first that finds the leader ends it; `found` is called from that thread."""

    def __init__(self, addresses, options, found, cluster=None, failures=0):
        """`cluster`: the only one whose leader will do. `failures`: how many leaders in a row were found in vain: it begins
        after a pause, so that they are not asked in a tight loop."""
        self._options = options
        self._cluster = cluster
        self._found = found
        self._changed = threading.Condition()
        self._hint = None
        self._is_over = False
        self._complaints = {}
        self._relay_at = time.monotonic() + RELAY_AFTER_S
        pause = 0 if failures < 2 else min(PAUSE_MAX_S, PAUSE_MIN_S * 2 ** min(failures - 1, 16))
        for address in addresses:
            self._ask(address, pause)

    def stop(self):
        with self._changed:
            self._is_over = True
            self._changed.notify_all()

    def describe(self):
        """What each address said last."""
        with self._changed:
            return "; ".join(f"{address}: {said}" for address, said in self._complaints.items())

    def _ask(self, address, pause=0):
        with self._changed:
            if address in self._complaints or len(self._complaints) >= ADDRESSES_MAX:
                return
            self._complaints[address] = "no answer yet"
        threading.Thread(target=self._look, args=(address, pause), name="tranca-search", daemon=True).start()

    def _look(self, address, first_pause):
        if first_pause > 0 and self._is_over_after(first_pause):
            return
        pause = PAUSE_MIN_S
        timeout = DIAL_TIMEOUT_S if self._options.tls is None else DIAL_TLS_TIMEOUT_S
        while True:
            try:
                if self._dial(address, timeout):
                    return
            except (OSError, EOFError, ValueError, KeyError, TypeError, IndexError) as error:
                said = str(error) or type(error).__name__
                if isinstance(error, HelloRefused):
                    pause = REFUSED_PAUSE_S
                elif isinstance(error, TimeoutError):
                    timeout = min(2 * timeout, DIAL_TIMEOUT_MAX_S)
            else:
                said = "it does not lead"
            with self._changed:
                self._complaints[address] = said
            if self._is_over_after(pause):
                return
            pause = min(2 * pause, PAUSE_MAX_S)

    def _is_over_after(self, pause):
        """Ends early when another leader is named: everybody may know more by then."""
        with self._changed:
            if not self._is_over:
                self._changed.wait(pause * random.uniform(0.5, 1))
            return self._is_over

    def _dial(self, address, timeout):
        """True: the search is over."""
        line = Line.dial(address, self._options, timeout, relay=time.monotonic() >= self._relay_at)
        welcome = line.welcome
        if self._cluster is not None and welcome.get("cluster") != self._cluster:
            # It does not know our session, which would look as if that had been lost.
            line.close()
            raise ValueError(f"it belongs to another cluster, {welcome.get('cluster')}")
        leads = welcome["role"] == "leader" and not welcome.get("draining")
        try:
            if not leads:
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
        with self._changed:
            self._complaints[line.address] = "it does not lead"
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
