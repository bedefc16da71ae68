"""Lets a draw wait for the numbers that its process has just rolled back, so that the next document gets them."""

from __future__ import annotations

from collections import Counter

from . import _tuning
from ._drawn_number import DrawnNumber
from ._real_time import time
from ._sequence import Sequence
from ._settle_jobs import Job
from ._settle_progress import Progress
from ._threads import cannot_wait


class Returns:
    """The rolled-back numbers of one database that are on their way back. Any thread may use it."""

    def __init__(self, progress: Progress) -> None:
        self._progress = progress
        # The jobs of numbers that callers have rolled back, until their first attempts have ended.
        self._returning: set[Job] = set()
        # How often each number was rolled back for a violated key or an unknown cause, by counter and value.
        self._suspicious: Counter[tuple[str, str]] = Counter()

    def follow(self, job: Job) -> None:
        """Makes draws wait for this job, if its number is awaited."""
        if self.is_awaited(job.number):
            self._returning.add(job)
            job.tried.listen(lambda: self._returning.discard(job))

    def is_awaited(self, number: DrawnNumber) -> bool:
        """Returns True if the next draw should wait for this number. Draws must overtake a number that keeps failing, or its
        counter would stand still."""
        if not number._is_uncommitted or number.committed is not None or number._is_lost:
            return False
        if number._keeps_failing is None and (number._failure is None or number._failure.violation):
            if len(self._suspicious) >= _tuning.QUEUE_MAX:
                self._suspicious.clear()
            key = (number._row.counter, number.value)
            self._suspicious[key] += 1
            number._keeps_failing = self._suspicious[key] >= _tuning.SUSPICIOUS_MAX
        return not number._keeps_failing

    def wait(self, sequence: Sequence) -> None:
        """Waits a moment for the numbers of this sequence that the process has just rolled back. Call it before a draw."""
        for job in () if not self._returning or cannot_wait() else self._returning.copy():
            while job.attempts == 0 and sequence._includes(job.number._counter) and not job.tried.is_done:
                if time.monotonic() >= job.due + (_tuning.LEASE_S if self._progress.awaits_connection else _tuning.DRAW_WAIT_S):
                    break
                job.tried.wait(_tuning.LEASE_S / 10)
