"""The settler's thread. In each batch, it takes one connection, and asks the table about the numbers that are due."""

from __future__ import annotations

import threading
from collections import deque
from functools import partial
from itertools import islice
from typing import Optional

from . import _settle_limits as limits
from . import _tuning
from ._caller import Caller
from ._dbapi import Connection, time_limit
from ._drawn_number import DrawnNumber
from ._real_time import time
from ._settle_jobs import Job, Jobs
from ._settle_progress import Progress
from ._settle_reports import Reports, warn
from ._settle_rounds import Rounds
from ._source import Source
from ._steps import Future
from ._table import Table
from ._threads import call_back, log
from .errors import Closed, TrancaError

# Numbers whose rows are missing, each with its caller's job. A failover may have lost the rows, so they wait for a check.
Missing = list[tuple[DrawnNumber, Optional[Job]]]


class Batches:
    """Runs the batches of one database. Callers only append to a queue, so a finalizer may hand a number over at any point."""

    def __init__(self, session: Caller, table: Table, source: Source, reports: Reports, jobs: Jobs, rounds: Rounds, progress: Progress) -> None:
        self._session = session
        self._table = table
        self._source = source
        self._reports = reports
        self._jobs = jobs
        self._rounds = rounds
        self._progress = progress
        self._handed: deque[Job] = deque()
        self._must_look = False
        self._news = Future()
        self._has_worker = threading.Lock()
        self._last_failure = ""

    def hand_over(self, job: Job) -> Job:
        self._jobs.unfinished.add(job)
        self._handed.append(job)
        self.wake()
        return job

    def hurry(self, job: Job) -> None:
        """Makes the job of a reported COMMIT due now, if it was held back for a common read."""
        if job.is_gathering:
            job.due = 0.0
            self.wake()

    def look_at_database(self) -> None:
        """Makes the next batch check the database's place. A draw has met another place, and the database may have been declared
        as moved."""
        self._must_look = True
        self.wake()

    def wake(self) -> None:
        if not self._news.is_done:
            self._news.settle()
        if self._has_worker.acquire(blocking=False):
            call_back(self._source.run, self._work)

    # -- the settler's thread --------------------------------------------------------------------------------

    def _work(self) -> None:
        later: list[Job] = []
        while True:
            news = self._news = Future()
            later.extend(self._handed.popleft() for _ in range(len(self._handed)))
            now, has_ended = time.monotonic(), self._session.has_ended
            if has_ended:
                # The rounds end with the session. Jobs go on, because callers of `settle` still get the database's answer.
                self._rounds.drop_steps()
                self._rounds.must_check, self._rounds.unproven = False, []
            self._rounds.note_if_first_is_done()
            has_work = self._rounds.has_steps or self._rounds.unproven or self._rounds.must_check or self._must_look
            if has_work or any(job.due <= now for job in later):
                later = self._batch(later)
            elif later or not has_ended:
                news.wait(min([_tuning.ROUND_S, *(job.due - now for job in later)]))
            else:
                break
        self._has_worker.release()
        if self._handed:
            self.wake()

    def _batch(self, jobs: list[Job]) -> list[Job]:
        """Runs one batch, and returns the jobs that are left."""
        now = time.monotonic()
        for job in jobs:
            if job.is_gathering:
                job.is_gathering, job.due = False, now
        due, left = deque(job for job in jobs if job.due <= now), [job for job in jobs if job.due > now]
        unproven, self._rounds.unproven = self._rounds.unproven, []
        missing: Missing = []
        must_check, self._rounds.must_check = self._rounds.must_check, False
        must_look, self._must_look = self._must_look, False
        self._progress.begin_step()
        try:
            with self._source.lease() as connection:
                self._progress.connection = connection
                self._confirm_present(connection, due, unproven)
                has_work = due or self._rounds.has_steps
                if has_work or must_look or must_check:
                    self._table.guard(connection)
                if has_work:
                    with time_limit(connection):
                        self._use(connection, due, left, missing)
                if missing or must_check:
                    self._progress.end_step()
                    self._reports.check_table(connection)
                epoch = self._table.intact_epoch(connection) if any(number._commit for number, _ in missing) else None
            while missing:
                self._jobs.finish_missing(*missing.pop(0), epoch)
            self._last_failure = ""
        except Exception as error:  # Each driver has its own errors.
            self.log_failure(error)
            if missing or must_check:
                self._reports.report_failed_check(error)
            self._rounds.drop_steps()
            due.extend(job for _, job in missing if job is not None)
            while due:
                self._postpone(due.popleft(), error, left)
        finally:
            self._progress.end_batch()
        return [*due, *left]

    def _confirm_present(self, connection: Connection, due: deque[Job], unproven: list[DrawnNumber]) -> None:
        """Confirms the reported commits whose rows are in the table. That is true of most, and takes one statement for each
        counter.

        The holders of the `unproven` numbers have reported a COMMIT too. Only a person can decide about one without a row.
        """
        jobs = [job for job in islice(due, _tuning.NUMBERS_PER_REQUEST_MAX) if job is job.number._commit]
        rows = [number._row for number in [*unproven, *(job.number for job in jobs)]]
        try:
            present = set(self._table.committed_of(connection, rows) if rows else ())
        except Exception as error:  # Each driver has its own errors.
            # Any other error comes again when a number is settled alone.
            if unproven or isinstance(error, TrancaError):
                raise
            return
        for job in jobs:
            job.number._is_row_missing = job.number._row not in present
            if job.number._row in present:
                due.remove(job)
                self._jobs.finish(job.number, job, "used")
        for number in unproven:
            if number._row in present:
                self._reports.report(number, "used")

    def _use(self, connection: Connection, due: deque[Job], left: list[Job], missing: Missing) -> None:
        """Settles the due jobs, and then works on the round. The round has a share of each batch, so that callers cannot starve
        it."""
        until = time.monotonic() + _tuning.BATCH_S
        while due and time.monotonic() < until:
            job = due.popleft()
            try:
                self._try_settle(connection, missing, job.number, job)
            except Exception as error:  # Each driver has its own errors.
                self._postpone(job, error, left)
        until = max(until, time.monotonic() + _tuning.BATCH_S / 2)
        while self._rounds.step(connection, partial(self._try_settle, connection, missing)) and time.monotonic() < until:
            pass

    def _try_settle(self, connection: Connection, missing: Missing, number: DrawnNumber, job: Job | None = None) -> None:
        """Lets the table decide about one number. Raises the driver's error while the number's transaction is open."""
        self._progress.begin_step()
        outcome = self._table.decide(connection, number._row, has_ended=number._is_uncommitted)
        if outcome == "aborted":
            number._find_cause(connection)
        if outcome == "aborted" and not number._is_uncommitted:
            missing.append((number, job))
        else:
            self._jobs.finish(number, job, outcome)

    def _postpone(self, job: Job, error: Exception, left: list[Job]) -> None:
        if job.number._note_refusal(error):
            self._jobs.finish(job.number, job, "aborted")
            return
        self._reports.announce(job.number)
        self._jobs.report_unproven(job)
        if job is not job.number._commit:
            job.tried.settle()
        elif job.number.committed:
            return
        now, attempts = time.monotonic(), job.attempts
        job.attempts += 1
        if attempts < len(limits.RETRY_S) and not self._session.has_ended:
            job.due = now + limits.RETRY_S[attempts]
            left.append(job)
        elif (job.number._is_uncommitted or job is job.number._commit) and not self._session.has_ended:
            # Only this process is sure to know how the transaction ended, so it keeps trying. All such jobs share one batch.
            job.due = (now // _tuning.ROUND_S + 1) * _tuning.ROUND_S
            left.append(job)
            if attempts == len(limits.RETRY_S):
                warn(job.number, error)
        else:
            self._jobs.unfinished.discard(job)
            job.ended.settle()
            warn(job.number, error)

    def log_failure(self, error: Exception) -> None:
        if str(error) != self._last_failure and not self._session.has_ended and not isinstance(error, Closed):
            log.warning("cannot look after the table tranca_numbers: %s", error)
        self._last_failure = str(error)
