"""Finds out when a running member has the cluster's virtual IP address again, while the leader there is unresponsive.

The machine of a frozen leader still accepts connections. An ordinary connection attempt would wait there for its whole
timeout, although the address has moved meanwhile, and repeated attempts would load a leader that is only slow with TLS
handshakes. So the client sends knocks. A knock is a TCP connection that ends without a byte, and a running member answers it
by closing its own side.
"""

from __future__ import annotations

import socket
import threading
from collections.abc import Callable

from ._line import Line
from ._real_time import time
from ._search import MOVE_S, move_step
from ._threads import start_own


class Knocker:
    """A thread that sends knocks (empty TCP connections) to the address of the unresponsive connection `silent`, for at most
    MOVE_S seconds. At the first answer, the thread calls `answered` and ends."""

    def __init__(self, silent: Line, answered: Callable[[Knocker], None]) -> None:
        self._stopped = threading.Event()
        try:
            start_own(self._run, silent.peer, move_step(silent), answered)
        except RuntimeError:
            pass  # The system has no thread left. The session does not depend on this one.

    def stop(self) -> None:
        self._stopped.set()

    def _run(self, peer: tuple[str, int], step: float, answered: Callable[[Knocker], None]) -> None:
        until = time.monotonic() + MOVE_S
        while (began := time.monotonic()) < until:
            if _is_answered(peer, began + step):
                answered(self)
                return
            if self._stopped.wait(max(0.0, began + step - time.monotonic())):
                return


def _is_answered(peer: tuple[str, int], until: float) -> bool:
    try:
        with socket.create_connection(peer, timeout=max(0.001, until - time.monotonic())) as connection:
            connection.shutdown(socket.SHUT_WR)
            connection.settimeout(max(0.001, until - time.monotonic()))
            connection.recv(1)
    except OSError:
        return False
    return True
