"""Settles numbers: the table says whether a number was committed, and the cluster is informed.

This module has the calls with which a holder hands its numbers over and waits for them. The modules `_settle_*` do the work.
"""

from __future__ import annotations

import atexit
import os
import threading
from contextlib import suppress
from functools import partial
from weakref import WeakSet

from . import _tuning
from ._caller import Caller
from ._drawn_number import DrawnNumber
from ._real_time import time
from ._settle_batches import Batches
from ._settle_directly import DirectSettler
from ._settle_jobs import Job, Jobs
from ._settle_progress import Progress
from ._settle_reports import Reports, wait_for_answer
from ._settle_returns import Returns
from ._settle_rounds import Rounds
from ._source import Source
from ._steps import Future, Steps
from ._table import Table
from ._table_check import TableCheck
from ._threads import cannot_wait


class Settler:
    """Settles the numbers of one database in the background, with at most one connection. The rounds end with the session."""

    def __init__(self, session: Caller, table: Table, source: Source, check: TableCheck) -> None:
        self.table = table
        self._session = session
        self._progress = Progress()
        self.reports = Reports(session, table, check)
        self._jobs = Jobs(self.reports)
        self.returns = Returns(self._progress)
        self.direct = DirectSettler(table, self.reports, self._jobs, self.returns)
        self.rounds = Rounds(session, table, check, self._progress, partial(DrawnNumber, self))
        self.batches = Batches(session, table, source, self.reports, self._jobs, self.rounds, self._progress)
        _settlers.add(self)
        threading.Thread(target=self._poll, name="tranca-settler", daemon=True).start()

    def settle_soon(self, number: DrawnNumber, pause_s: float = 0.0) -> Job | None:
        """Hands a number to the settler's thread. A number that does not fit into the queue is found again by a later round."""
        number._drawn_in = number._held = None
        if number._commit is not None:
            self._start_commit(number._commit)
            return number._commit
        if number.committed is not None or number._is_lost or len(self._jobs.unfinished) >= _tuning.QUEUE_MAX:
            return None
        job = Job(number, pause_s)
        self.returns.follow(job)
        return self.batches.hand_over(job)

    def _start_commit(self, job: Job) -> None:
        if job.is_started:
            return
        job.is_started = True
        if job.number._is_proven and not cannot_wait():
            self._jobs.finish(job.number, job, "used")
        elif len(self._jobs.unfinished) >= _tuning.QUEUE_MAX:
            self._jobs.report_unproven(job)
        else:
            # The program may soon close its pool. Any other number would then stay in doubt, so it must not wait.
            job.is_gathering = job.number._is_credible
            job.due = time.monotonic() + (_tuning.GATHER_S if job.is_gathering else 0.0)
            self.batches.hand_over(job)

    def settle(self, numbers: list[DrawnNumber]) -> None:
        """Settles the numbers of one draw, and waits for the result. It prefers their own connection, which may be the last one
        of the pool."""
        held = numbers[0]._held if numbers and not cannot_wait() else None
        commits = [number._commit for number in numbers if number._commit is not None and not number._commit.is_started]
        for job in commits:
            if job.number._is_proven:
                self._jobs.finish(job.number, job, "used")
        answers: list[Future] = []
        with suppress(Exception):  # The settler's thread asks again, and reports its error.
            if held is not None and commits:
                self.direct.decide_commits(held, [job for job in commits if not job.first_report.locked()])
            elif held is not None:
                answers = self.direct.decide_rollbacks(held, numbers)
        reported = [job for job in commits if job.first_report.locked()]
        for job in reported:
            job.is_started, job.number._drawn_in, job.number._held = True, None, None
        wait_for_answer(*answers, *(job.tried for job in reported))
        left = [number for number in numbers if number._commit not in reported]
        if held is not None and held.is_pool_exhausted() and any(number._is_row_missing for number in left):
            # The settler needs a connection to decide about a missing row, so a wait may be in vain.
            for number in left:
                self.settle_soon(number)
        else:
            self.wait_for(left)

    def wait_for(self, numbers: list[DrawnNumber]) -> None:
        until = time.monotonic() + _tuning.SETTLE_WAIT_S
        jobs = [job for job in map(self.settle_soon, numbers) if job is not None]
        for job in jobs:
            self.batches.hurry(job)
        for job in jobs:
            while not cannot_wait() and not job.tried.wait(_tuning.STALL_S / 20):
                is_known = job is job.number._commit and job.number._is_credible
                stall_s = _tuning.LEASE_S if is_known and self._progress.awaits_connection else _tuning.STALL_S
                if time.monotonic() >= until or self._progress.has_stalled(stall_s):
                    # The caller may hold the last connection of the pool. The settler still looks for the rows.
                    for number in numbers:
                        if number._commit is not None and number._is_credible and not number._commit.first_report.locked():
                            number.committed = True
                    return

    def wait_for_all_attempts(self, numbers: list[DrawnNumber]) -> None:
        """As `wait_for`, but it outlasts a slow or failed connection, as after a restart of the database."""
        until = time.monotonic() + _tuning.SETTLE_WAIT_S
        for job in [self.settle_soon(number) for number in numbers]:
            if job is not None and not cannot_wait():
                job.ended.wait(until - time.monotonic())

    def finish(self, until: float) -> Steps[None]:
        """Waits for the first round and for the numbers that were handed over, at most `until` that time. Call it before the
        client closes."""
        for job in self._jobs.unfinished.copy():
            self.batches.hurry(job)
            yield job.tried, until - time.monotonic()
            self.reports.announce(job.number)
            self._jobs.report_unproven(job)
        yield self.rounds.first, until - time.monotonic()

    def _poll(self) -> None:
        """The thread that asks the cluster. It also reports the commits of a batch that hangs."""
        while True:
            try:
                self.rounds.begin()
            except Exception as error:  # The next round asks again.
                self.batches.log_failure(error)
            if self._progress.has_stalled(_tuning.SETTLE_WAIT_S):
                for job in self._jobs.unfinished.copy():
                    self._jobs.report_unproven(job)
            self.batches.wake()
            if self._session.wait_for_end(_tuning.ROUND_S):
                self.batches.wake()
                return


_settlers: WeakSet[Settler] = WeakSet()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_settlers.clear)


@atexit.register
def _finish_at_exit() -> None:
    """Waits a moment for reported commits, so that a script that ends without closing its client leaves none in doubt."""
    until = time.monotonic() + _tuning.STALL_S
    for settler in list(_settlers):
        for job in settler._jobs.unfinished.copy():
            if job is job.number._commit:
                settler.batches.hurry(job)
                job.tried.wait(until - time.monotonic())
