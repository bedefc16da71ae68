"""The numbers that callers have handed to the settler, from the hand-over until the cluster has answered their report."""

from __future__ import annotations

import threading
from typing import TYPE_CHECKING

from ._epoch import IntactEpoch
from ._real_time import time
from ._settle_reports import Reports
from ._steps import Future
from ._table import Outcome

if TYPE_CHECKING:
    from ._drawn_number import DrawnNumber


class Job:
    def __init__(self, number: DrawnNumber, pause_s: float = 0.0) -> None:
        self.number = number
        self.due = time.monotonic() + pause_s
        self.attempts = 0
        # The job of a reported COMMIT exists before the settler gets it.
        self.is_started = False
        # Whether this job is held back for a common read of several rows. Any batch that begins earlier takes it along.
        self.is_gathering = False
        # Whoever takes it gives the cluster the first report about a COMMIT.
        self.first_report = threading.Lock()
        # The first attempt has failed, or the cluster has answered.
        self.tried = Future()
        # The last attempt has failed, or the cluster has answered.
        self.ended = Future()


class Jobs:
    """Ends each job with a report. A reported COMMIT gets only one first report, whichever thread decides about it."""

    def __init__(self, reports: Reports) -> None:
        self.unfinished: set[Job] = set()
        self._reports = reports

    def finish_missing(self, number: DrawnNumber, job: Job | None, epoch: IntactEpoch | None) -> None:
        """Settles a number whose row is missing for good. After a reported COMMIT, it returns only if the database has lost nothing."""
        commit, number._is_row_missing = number._commit, True
        if commit is None:
            self.finish(number, job, "aborted")
        elif number._epoch is not None and number._epoch.has_lost_nothing(epoch) and commit.first_report.acquire(blocking=False):
            number.committed = None
            self.finish(number, commit, "aborted")
        else:
            self.report_unproven(commit)

    def report_unproven(self, job: Job) -> None:
        """Other clients know nothing of a reported COMMIT, so its number must not be left to them: they would return it."""
        if job is job.number._commit and job.first_report.acquire(blocking=False):
            self.finish(job.number, job, "used" if job.number._is_kept is not False or job.number._is_credible else None)

    def finish(self, number: DrawnNumber, job: Job | None, outcome: Outcome | None) -> None:
        if job is not None:
            job.first_report.acquire(blocking=False)
        answer = self._reports.report(number, outcome)
        if job is not None:
            answer.listen(job.tried.settle)
            answer.listen(job.ended.settle)
            job.tried.listen(lambda: self.unfinished.discard(job))
