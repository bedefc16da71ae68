"""Settles numbers on the caller's own connection. That may be the last one of the pool, so the settler's thread would get none."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from itertools import takewhile

from . import _tuning
from ._dbapi import Connection, time_limit
from ._drawn_number import DrawnNumber
from ._held_connection import HeldConnection
from ._real_time import time
from ._settle_jobs import Job, Jobs
from ._settle_reports import Reports
from ._settle_returns import Returns
from ._steps import Future
from ._table import Table


class DirectSettler:
    """Runs on the caller's thread, after the end of the caller's transaction."""

    def __init__(self, table: Table, reports: Reports, jobs: Jobs, returns: Returns) -> None:
        self._table = table
        self._reports = reports
        self._jobs = jobs
        self._returns = returns

    def decide_commits(self, held: HeldConnection, jobs: list[Job]) -> None:
        """Looks for the rows of reported commits on the caller's own connection."""
        present = held.present_of(self._table, [job.number._row for job in jobs]) if jobs else None
        if present is None:
            return
        for job in jobs:
            job.number._is_row_missing = job.number._row not in present
            if not job.number._is_row_missing:
                self._jobs.finish(job.number, job, "used")
        missing = [job for job in jobs if job.number._is_row_missing]
        if not missing or (connection := held.take()) is None:
            return
        with _rolling_back(connection):
            self._table.guard(connection)
            with time_limit(connection):
                outcomes = [self._table.decide(connection, job.number._row) for job in missing]
            self._reports.check_table(connection)
            epoch = self._table.intact_epoch(connection)
            for at, job in enumerate(missing):
                if outcomes[at] == "aborted":
                    self._jobs.finish_missing(job.number, job, epoch)
                else:
                    self._jobs.finish(job.number, job, outcomes[at])

    def decide_rollbacks(self, held: HeldConnection, numbers: list[DrawnNumber]) -> list[Future]:
        """Gives rolled-back numbers back, on the caller's own connection. Returns the futures of the cluster's answers."""
        if (connection := held.take()) is not None:
            return self.return_now(connection, numbers)
        # A look for a stored document needs the pool anyway.
        ours = [one for one in numbers if self._returns.is_awaited(one) and not one._has_document and not one._is_suspect()]
        present = held.present_of(self._table, [one._row for one in ours]) if ours and held.is_pool_exhausted() else None
        return [self._reports.report(one, "aborted") for one in ours if present is not None and one._row not in present]

    def return_now(self, connection: Connection, numbers: list[DrawnNumber]) -> list[Future]:
        """Settles numbers that were rolled back, on the caller's own connection. So they are free before its next draw.

        It raises no error, and leaves to the caller what it cannot settle at once. Gives the answers of the cluster.
        """
        # `has_document` expects a connection as the pool gives it.
        ours = [one for one in numbers if self._returns.is_awaited(one) and not one._has_document]
        answers: list[Future] = []
        until = time.monotonic() + _tuning.BATCH_S
        if not ours:
            return answers
        with suppress(Exception), _rolling_back(connection):  # The settler's thread asks again, and reports its error.
            self._table.guard(connection)
            with time_limit(connection):
                for number in takewhile(lambda _: time.monotonic() < until, ours):
                    outcome = self._table.decide(connection, number._row, has_ended=True)
                    if outcome == "aborted":
                        number._find_cause(connection)
                    answers.append(self._reports.report(number, outcome))
        return answers


@contextmanager
def _rolling_back(connection: Connection) -> Iterator[None]:
    """Rolls back after an error, so that no transaction of the library stays open on the application's connection."""
    try:
        yield
    except Exception as error:  # Each driver has its own errors.
        # With the code `sharedConnection`, the open transaction belongs to the application.
        if getattr(error, "code", "") != "sharedConnection":
            with suppress(Exception):  # It is broken.
                connection.rollback()
        raise
