"""Remembers the committed numbers of this process. If cluster and database are both restored to older data, only the clients know
how far the counters had come."""

from __future__ import annotations

import os
import threading

from . import _tuning


class CommittedNumbers:
    """For each counter, as the table names it, the largest number that this process knows to be committed."""

    def __init__(self) -> None:
        # The largest number by database and counter. The least recently used entry comes first, and is forgotten first.
        self._largest: dict[tuple[int, str], str] = {}
        self.renew_lock()

    def renew_lock(self) -> None:
        """Makes a new lock, because a child process could inherit a held one. The lock is re-entrant because a finalizer may
        settle a number."""
        self._lock = threading.RLock()

    def note(self, database: int, counter: str, value: str) -> None:
        with self._lock:
            self._largest[database, counter] = max(value, self._largest.pop((database, counter), ""))
            if len(self._largest) > _tuning.COMMITTED_COUNTERS_MAX:
                del self._largest[next(iter(self._largest))]

    def of(self, database: int) -> dict[str, str]:
        with self._lock:
            largest = self._largest.copy()
        return {counter: value for (one, counter), value in largest.items() if one == database}


# The record of the whole process, so that it outlives each session.
committed_numbers = CommittedNumbers()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=committed_numbers.renew_lock)
