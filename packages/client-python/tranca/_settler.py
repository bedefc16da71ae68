"""Settles numbers: the table says whether a number was committed, and the cluster is informed."""

from __future__ import annotations

import atexit
import os
import sys
import threading
from collections import Counter, deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import partial
from itertools import islice, takewhile
from typing import Any, Literal, Optional
from weakref import WeakSet

from ._caller import Caller
from ._committed import committed_numbers
from ._dbapi import Connection, time_limit
from ._driver_errors import is_table_too_new, is_write_refused
from ._enclosing import Enclosing, must_hold_locks
from ._epoch import Epoch, IntactEpoch
from ._held_connection import HeldConnection
from ._mistakes import TransactionEnded, transaction_failed, transaction_lost
from ._real_time import time
from ._rollback_cause import Cause, Failure, ask
from ._sequence import Sequence
from ._source import Source
from ._steps import Future, Steps
from ._table import BLOCK_MAX, KEEP_MS, Outcome, Row, Table
from ._table_check import TableCheck
from ._threads import call_back, cannot_wait, log
from .errors import Closed, TrancaError

POLL_S = 2.0
FIRST_PRUNE_S = 3_600.0
PRUNE_S = 86_400.0
# Its first statement reads the whole table.
PRUNE_LIMIT_MS = 60_000
# A caller waits this long for its numbers, and for one step of the settler: that may need the caller's own connection.
SETTLE_S = 5.0
STEP_S = 1.0
# A caller that knows its result waits only this long for the settler to get a connection.
LEASE_S = 0.1
# A draw waits at most this long for the numbers that its process has just rolled back.
RETURN_S = 0.5
# After so many suspicious rollbacks of one number, draws no longer wait for it. A stored document may have it.
SUSPICIOUS_MAX = 3
# Reported commits wait this long for others, so that one statement finds the rows of many.
GATHER_S = 0.1
# A caller waits this long for the answer of the cluster. The request goes on after that.
ANSWER_S = 2.0
# The settler gives its connection back after this time.
BATCH_S = 0.2
# A number that is handed over just before its COMMIT is tried again after these pauses. Then the rounds find it.
RETRY_S = (0.02, 0.1, 0.5, 2.0)
PAGE_SIZE = 1_000
QUEUE_MAX = 10_000
ROUND_MAX = 100_000
# In one round, a holder with this many open numbers is passed over, so that it delays no other.
HOLDER_PENDING_MAX = 50
OWNER = "settler"
# The document key of a number whose transaction ended early.
LOST = "transactionLost"
# That of a number whose COMMIT was reported, if nothing proves what became of its row.
UNPROVEN = "commitUnproven"

# Why the holder knows that no COMMIT has succeeded. With that, a number returns also after its table has gone back in time.
Evidence = Literal["notCommitted", "writeRefused"]


class DrawnNumber:
    """A number that was drawn inside a transaction of the database. `text` is what is printed.

    `committed` is None until the number is settled. Then it is the database's answer, also if COMMIT raised an error.
    It stays None if a failover may have lost the number's row.
    """

    def __init__(self, settler: Settler, counter: dict[str, Any], result: dict[str, Any]) -> None:
        self.value: str = result["value"]
        self.text: str = result["prefix"] + self.value
        self.id: int = result["id"]
        self.period: str = counter["scope"]["period"]
        self.reissued: bool = result.get("reissued", False)
        self.committed: bool | None = None
        self._settler = settler
        self._counter = counter
        self._row = Row(result["row"]["counter"], self.value, self.id, result["row"]["reservedMs"])
        self._holder = (result.get("session"), result.get("owner"))
        # The connection of the draw and the id of its transaction, until that has ended.
        self._drawn_in: tuple[Connection, str] | None = None
        self._is_lost = False
        # The blocks inside which the number was drawn. A framework may verify it in another context.
        self._enclosing = Enclosing([], [], [])
        # `verify` has found that a COMMIT would store the row. None: the engine could not be asked.
        self._is_kept: bool | None = False
        # `verify` has found that a savepoint has undone the draw.
        self._is_undone = False
        # If the row is missing after a COMMIT, only an unchanged epoch proves that the database has not lost it.
        self._epoch: Epoch | None = None
        # The connection of the draw, which `settle` may still be able to use.
        self._held: HeldConnection | None = None
        # A read after the reported COMMIT has not found the row. That read may have come from a replica.
        self._is_row_missing = False
        # Whether this number was rolled back so often that draws no longer wait for it. None: this rollback is not counted yet.
        self._keeps_failing: bool | None = None
        # The caller says that COMMIT has succeeded, and this job looks for the row.
        self._commit: _Job | None = None
        # This process holds the number, and knows that no COMMIT of it has succeeded.
        self._is_uncommitted = False
        self._evidence: Evidence = "notCommitted"
        self._has_document: Callable[[Connection, DrawnNumber], bool] | None = None
        self._failure: Failure | None = None
        self._cause: Cause | None = None
        # The cluster has heard that, although the table has not decided yet.
        self._is_announced = False
        # Numbers that end as this one does: see `_blocks`.
        self._companions: list[DrawnNumber] = []

    @property
    def _is_outermost(self) -> bool:
        return self._epoch is not None and self._epoch.is_outermost

    @property
    def _is_proven(self) -> bool:
        """Whether a COMMIT that succeeds stores the row. After `verify`, only a savepoint from before the draw could undo it."""
        return self._is_kept is not False and self._is_outermost

    @property
    def _is_credible(self) -> bool:
        """Whether the report of a COMMIT is enough to confirm the number if the table gives no answer."""
        return not self._is_row_missing and (self._is_kept is not False or self._is_outermost)

    def verify(self) -> None:
        """Call it just before COMMIT, unless a savepoint has undone the draw.

        Raises `transactionLost` if the transaction of the draw has ended early, as that of a deadlock victim, and `notHolder` if
        an enclosing lock is lost: roll back.
        """
        self._verify_row()
        must_hold_locks(self._enclosing.locks)

    def _verify_row(self) -> None:
        if self._is_lost:
            raise transaction_lost()
        if self._drawn_in is None:
            raise TransactionEnded(f"number {self.text}: verify")
        (connection, transaction), table = self._drawn_in, self._settler.table
        has_id, self._is_kept = transaction not in ("open", "unknown"), False
        try:
            now, kept = table.look_before_commit(connection, self._row, self._is_outermost) if has_id else (None, {})
            if now == transaction:
                self._is_kept = kept[self._row] if kept else table.keeps_row(connection, self._row)
                self._is_undone = self._is_kept is False
                return
            has_row = table.has_row(connection, self._row)
            if not has_row and table.has_lasted(connection, self._epoch):
                self._is_undone = True
                return
        except Exception as error:  # Each driver has its own errors.
            if not is_table_too_new(error, table.dialect):
                raise transaction_failed(error) from error
            self._is_kept = None
            return
        if not has_row:
            self._settler.wait_for_answer(self._settler.report(self, None))
        if has_id or not has_row:
            raise transaction_lost()
        self._is_kept = True

    def settle(self, committed: bool | None = None) -> bool | None:
        """Call it after COMMIT or ROLLBACK. It confirms the number or gives it back, and returns `committed`.

        The argument says whether the outermost COMMIT has succeeded, whatever savepoints did. With True, the number returns only
        if the table proves that its row was undone. With False, it returns even if the database may have lost a COMMIT.

        It waits for five seconds at most, and never raises an error. If it fails, or if nobody calls it, any client of this
        database settles the number later.
        """
        self._note(committed)
        self._settler.settle([self])
        return self.committed

    def settle_later(self, committed: bool | None = None) -> None:
        """As `settle`, without a wait: for the hooks of a framework."""
        self._note(committed)
        self._settler.settle_soon(self)

    def _note(self, committed: bool | None) -> None:
        """Takes note of what the holder has seen. Nothing takes the report of a COMMIT back."""
        if self._commit is not None or self.committed is not None or self._is_lost:
            return
        if committed is not None or self._is_undone:
            self._note_end(is_uncommitted=self._is_undone or not committed)
        if committed and not self._is_undone:
            self._commit = _Job(self)

    def _note_end(self, is_uncommitted: bool) -> None:
        """Frameworks roll back while they handle the error that has ended the transaction, so that error can be seen here."""
        self._is_uncommitted = is_uncommitted
        error = sys.exc_info()[1]
        if error is not None and not self._is_suspect():
            self._failure = Failure(error, self._settler.table.dialect)

    def _is_suspect(self) -> bool:
        return self._failure is not None and self._failure.suspects(self.value, self._has_document is not None)

    def _find_cause(self, connection: Connection) -> None:
        """Call it when the table has said `aborted`. It raises no error."""
        if self._has_document is not None and not self._companions:
            self._cause = ask(connection, partial(self._has_document, connection, self))
        if self._cause is None and self._failure is not None:
            scope = [str(self._counter["scope"][name]).strip() for name in ("company", "branch")]
            self._cause = self._failure.cause(connection, self.text, self.value, [one.value for one in self._companions], scope)

    def _note_refusal(self, error: Exception) -> bool:
        """After a failure of the table. True: the number returns without a tombstone, because the database takes no writes."""
        is_refused = self._is_uncommitted and is_write_refused(error, self._settler.table.dialect)
        if is_refused:
            self._evidence = "writeRefused"
        return is_refused


class _Job:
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


# Numbers whose rows are missing, each with its caller's job. A failover may have lost the rows, so they wait for a check.
_Missing = list[tuple[DrawnNumber, Optional[_Job]]]


class Settler:
    """Settles the numbers of one database in the background, with at most one connection. The rounds end with the session.

    Callers only append to a queue, so a finalizer may hand a number over at any point.
    """

    def __init__(self, session: Caller, table: Table, source: Source, check: TableCheck) -> None:
        self.table = table
        self._check = check
        self._session = session
        self._source = source
        self._handed: deque[_Job] = deque()
        self._unfinished: set[_Job] = set()
        # The jobs of numbers that callers have rolled back, until their first attempts have ended.
        self._returning: set[_Job] = set()
        # How often each number was rolled back for a violated key or an unknown cause, by counter and value.
        self._suspicious: Counter[tuple[str, str]] = Counter()
        # The numbers that the cluster has listed as `commitUnproven`.
        self._unproven: list[DrawnNumber] = []
        self._round: tuple[deque[DrawnNumber], Counter[object]] = (deque(), Counter())
        # When each doubt was last tried.
        self._tried: dict[int, float] = {}
        self._pruning: Iterator[None] | None = None
        self._must_look = False
        self._must_check = False
        self._news = Future()
        self._step_since: float | None = None
        self._connection: Connection | None = None
        self._settled_before_ms: int | None = None
        self._last_failure = ""
        self._has_worker = threading.Lock()
        self._has_listed = False
        # A program that ends soon would otherwise never settle the numbers of an earlier run.
        self.first_round = Future()
        _settlers.add(self)
        threading.Thread(target=self._poll, name="tranca-settler", daemon=True).start()

    # -- for callers -----------------------------------------------------------------------------------------

    def settle_soon(self, number: DrawnNumber, pause_s: float = 0.0) -> _Job | None:
        """A number that does not fit into the queue is found again by a later round."""
        number._drawn_in = number._held = None
        if number._commit is not None:
            self._start_commit(number._commit)
            return number._commit
        if number.committed is not None or number._is_lost or len(self._unfinished) >= QUEUE_MAX:
            return None
        job = _Job(number, pause_s)
        if self._is_awaited(number):
            self._returning.add(job)
            job.tried.listen(lambda: self._returning.discard(job))
        return self._hand_over(job)

    def _is_awaited(self, number: DrawnNumber) -> bool:
        """Whether the next draw should get this number. If no draw could overtake one that keeps failing, its counter would stand still."""
        if not number._is_uncommitted or number.committed is not None or number._is_lost:
            return False
        if number._keeps_failing is None and (number._failure is None or number._failure.violation):
            if len(self._suspicious) >= QUEUE_MAX:
                self._suspicious.clear()
            key = (number._row.counter, number.value)
            self._suspicious[key] += 1
            number._keeps_failing = self._suspicious[key] >= SUSPICIOUS_MAX
        return not number._keeps_failing

    def _start_commit(self, job: _Job) -> None:
        if job.is_started:
            return
        job.is_started = True
        if job.number._is_proven and not cannot_wait():
            self._finish(job.number, job, "used")
        elif len(self._unfinished) >= QUEUE_MAX:
            self._report_unproven(job)
        else:
            # The program may soon close its pool. Any other number would then stay in doubt, so it must not wait.
            job.is_gathering = job.number._is_credible
            job.due = time.monotonic() + (GATHER_S if job.is_gathering else 0.0)
            self._hand_over(job)

    def _hurry(self, job: _Job) -> None:
        """Ends the wait of a reported COMMIT for others."""
        if job.is_gathering:
            job.due = 0.0
            self._wake()

    def settle(self, numbers: list[DrawnNumber]) -> None:
        """For the numbers of one draw. It prefers their own connection to the pool, whose last connection that may be."""
        held = numbers[0]._held if numbers and not cannot_wait() else None
        commits = [number._commit for number in numbers if number._commit is not None and not number._commit.is_started]
        for job in commits:
            if job.number._is_proven:
                self._finish(job.number, job, "used")
        answers: list[Future] = []
        with suppress(Exception):  # The settler's thread asks again, and reports its error.
            if held is not None and commits:
                self._decide_commits(held, [job for job in commits if not job.first_report.locked()])
            elif held is not None:
                answers = self._decide_rollbacks(held, numbers)
        reported = [job for job in commits if job.first_report.locked()]
        for job in reported:
            job.is_started, job.number._drawn_in, job.number._held = True, None, None
        self.wait_for_answer(*answers, *(job.tried for job in reported))
        left = [number for number in numbers if number._commit not in reported]
        if held is not None and held.is_pool_exhausted() and any(number._is_row_missing for number in left):
            # The settler needs a connection to decide about a missing row, so a wait may be in vain.
            for number in left:
                self.settle_soon(number)
        else:
            self.wait_for(left)

    def _decide_commits(self, held: HeldConnection, jobs: list[_Job]) -> None:
        """Looks for the rows of reported commits on the caller's own connection."""
        present = held.present_of(self.table, [job.number._row for job in jobs]) if jobs else None
        if present is None:
            return
        for job in jobs:
            job.number._is_row_missing = job.number._row not in present
            if not job.number._is_row_missing:
                self._finish(job.number, job, "used")
        missing = [job for job in jobs if job.number._is_row_missing]
        if not missing or (connection := held.take()) is None:
            return
        with _rolling_back(connection):
            self.table.guard(connection)
            with time_limit(connection):
                outcomes = [self.table.decide(connection, job.number._row) for job in missing]
            self.check_table(connection)
            epoch = self.table.intact_epoch(connection)
            for at, job in enumerate(missing):
                if outcomes[at] == "aborted":
                    self._finish_missing(job.number, job, epoch)
                else:
                    self._finish(job.number, job, outcomes[at])

    def _decide_rollbacks(self, held: HeldConnection, numbers: list[DrawnNumber]) -> list[Future]:
        """Returns numbers on the caller's own connection. Gives the answers of the cluster."""
        if (connection := held.take()) is not None:
            return self.return_now(connection, numbers)
        # A look for a stored document needs the pool anyway.
        ours = [one for one in numbers if self._is_awaited(one) and not one._has_document and not one._is_suspect()]
        present = held.present_of(self.table, [one._row for one in ours]) if ours and held.is_pool_exhausted() else None
        return [self.report(one, "aborted") for one in ours if present is not None and one._row not in present]

    def return_now(self, connection: Connection, numbers: list[DrawnNumber]) -> list[Future]:
        """Settles numbers that were rolled back, on the caller's own connection. So they are free before its next draw.

        It raises no error, and leaves to the caller what it cannot settle at once. Gives the answers of the cluster.
        """
        # `has_document` expects a connection as the pool gives it.
        ours = [one for one in numbers if self._is_awaited(one) and not one._has_document]
        answers: list[Future] = []
        until = time.monotonic() + BATCH_S
        if not ours:
            return answers
        with suppress(Exception), _rolling_back(connection):  # The settler's thread asks again, and reports its error.
            self.table.guard(connection)
            with time_limit(connection):
                for number in takewhile(lambda _: time.monotonic() < until, ours):
                    outcome = self.table.decide(connection, number._row, has_ended=True)
                    if outcome == "aborted":
                        number._find_cause(connection)
                    answers.append(self.report(number, outcome))
        return answers

    def wait_for_returns(self, sequence: Sequence) -> None:
        """Before a draw: the numbers that this process has just rolled back get a moment to become free."""
        for job in () if not self._returning or cannot_wait() else self._returning.copy():
            while job.attempts == 0 and sequence._includes(job.number._counter) and not job.tried.is_done:
                # The caller may hold the connection for which the settler waits.
                is_waiting = self._step_since is not None and self._connection is None
                if time.monotonic() >= job.due + (LEASE_S if is_waiting else RETURN_S):
                    break
                job.tried.wait(LEASE_S / 10)

    def _hand_over(self, job: _Job) -> _Job:
        self._unfinished.add(job)
        self._handed.append(job)
        self._wake()
        return job

    def wait_for(self, numbers: list[DrawnNumber]) -> None:
        until = time.monotonic() + SETTLE_S
        jobs = [job for job in map(self.settle_soon, numbers) if job is not None]
        for job in jobs:
            self._hurry(job)
        for job in jobs:
            while not cannot_wait() and not job.tried.wait(STEP_S / 20):
                now, since = time.monotonic(), self._step_since
                is_known = job is job.number._commit and job.number._is_credible
                stall_s = LEASE_S if is_known and self._connection is None else STEP_S
                if now >= until or (since is not None and now - since >= stall_s):
                    # The caller may hold the last connection of the pool. The settler still looks for the rows.
                    for number in numbers:
                        if number._commit is not None and number._is_credible and not number._commit.first_report.locked():
                            number.committed = True
                    return

    def wait_for_all_attempts(self, numbers: list[DrawnNumber]) -> None:
        """As `wait_for`, but it outlasts a slow or failed connection, as after a restart of the database."""
        until = time.monotonic() + SETTLE_S
        for job in [self.settle_soon(number) for number in numbers]:
            if job is not None and not cannot_wait():
                job.ended.wait(until - time.monotonic())

    def finish(self, until: float) -> Steps[None]:
        """Before the client closes: the first round and the numbers that were handed over get a moment."""
        for job in self._unfinished.copy():
            self._hurry(job)
            yield job.tried, until - time.monotonic()
            self.announce(job.number)
            self._report_unproven(job)
        yield self.first_round, until - time.monotonic()

    def announce(self, number: DrawnNumber) -> None:
        """The table has not decided about this number. If it is uncommitted, that knowledge must outlive the process."""
        if number._is_uncommitted and number.committed is None and not number._is_lost and not number._is_announced:
            number._is_announced = True
            self._check.report_uncommitted(self.table.database, [one.id for one in [number, *number._companions]])

    def look_at_database(self) -> None:
        """A draw has met another place. The database may have been declared as moved."""
        self._must_look = True
        self._wake()

    def report(self, number: DrawnNumber, outcome: Outcome | None, may_ride: bool = False) -> Future:
        """None: a document may have the number without its row. It stays in doubt until somebody has looked.

        `may_ride`: a confirmation may be left to the next draw. Then the result is done at once."""
        handled = Future()
        fields = {**number._counter, "value": number.value, "id": number.id}
        if outcome is None:
            number._is_lost = True
            answer = self._session.send("sequence.depart", {**fields, "document": _document_of(number)})
        elif outcome == "aborted":
            # The protocol has no cause `numberKey`. The evidence `duplicateKey` says that the number has violated a unique key.
            evidence = "duplicateKey" if number._cause in ("numberStored", "numberKey") else number._evidence
            cause = "keyViolated" if number._cause == "numberKey" else number._cause
            why = {"evidence": evidence if number._is_uncommitted else None, "cause": cause}
            answer = self._session.send("sequence.rollback", {**fields, "database": self.table.database, **why})
        else:
            committed_numbers.note(self.table.database, number._row.counter, number.value)
            is_in_lock = any(lock._is_open for lock in number._enclosing.locks)
            riding = self._session.confirm_soon(fields, is_in_lock) if may_ride else None
            answer = self._session.send("sequence.confirm", fields) if riding is None else riding
            if riding is not None:
                handled.settle()
        # The cluster keeps such a number in doubt if its table has gone back in time.
        may_be_held = outcome == "aborted" and not number._is_uncommitted
        if outcome is not None and not may_be_held:
            number.committed = outcome == "used"

        def on_answer() -> None:
            # With these codes, another client was quicker.
            is_settled = outcome is not None and getattr(answer.error, "code", "") in ("notReserved", "reservationLost")
            if answer.error is not None and not is_settled:
                call_back(warn, number, answer.error)
            if may_be_held and number.committed is None and not (answer.result or {}).get("held"):
                number.committed = False
            handled.settle()

        answer.listen(on_answer)
        # That another document has the number says nothing about its companions. They go into doubt, and the table decides.
        if not number._companions or outcome == "taken":
            return handled
        return _all_of([handled, self._report_companions(number, outcome)])

    def _report_companions(self, number: DrawnNumber, outcome: Outcome | None) -> Future:
        """They share one request. Unless that settles them all, each one gets its own."""
        handled, companions, database = Future(), number._companions, self.table.database
        action = {None: "depart", "used": "confirm", "aborted": "rollback"}[outcome]
        for companion in companions:
            companion._is_uncommitted, companion._evidence = number._is_uncommitted, number._evidence
            companion._commit = number._commit
            if outcome == "used":
                committed_numbers.note(database, companion._row.counter, companion.value)
        numbers = [{"value": one.value, "id": one.id} for one in companions]
        why = {"database": database, "evidence": number._evidence if number._is_uncommitted else None, "document": _document_of(number)}
        answer = self._session.send("sequence.settle", {**number._counter, "action": action, "numbers": numbers, **why})

        def on_answer() -> None:
            left = [] if (answer.result or {}).get("settled") == len(companions) else companions
            _all_of([self.report(one, outcome) for one in left]).listen(handled.settle)

        answer.listen(on_answer)
        return handled

    def check_table(self, connection: Connection) -> None:
        """It comes between finding that a row is missing and reporting that, unless the holder knows the reason."""
        self.table.refresh(connection)
        self._check.run(connection, self.table.dialect, self.table.database)

    def wait_for_answer(self, *answers: Future) -> None:
        until = time.monotonic() + ANSWER_S
        for answer in () if cannot_wait() else answers:
            answer.wait(until - time.monotonic())

    def open_numbers(self, **filters: Any) -> Iterator[tuple[dict[str, Any], DrawnNumber]]:
        """The entries of `sequence.inDoubt` that belong to this database."""
        database, after = self.table.database, None
        while True:
            page = self._session.request(
                "sequence.inDoubt", {"database": database, "limit": PAGE_SIZE, "after": after, **filters}
            )
            self._settled_before_ms = page.get("settledBeforeMs")
            if self._check.note(self.table.dialect, database, page) or self.table.has_moved:
                self._must_check = True
            if page.get("unproven"):
                self._unproven = [self._number_of(entry) for entry in page["unproven"]]
            for entry in page["numbers"]:
                yield entry, self._number_of(entry)
            after = page.get("next")
            if after is None:
                return

    def _number_of(self, entry: dict[str, Any]) -> DrawnNumber:
        return DrawnNumber(self, {"owner": OWNER, "name": entry["name"], "scope": entry["scope"]}, entry)

    def _wake(self) -> None:
        if not self._news.is_done:
            self._news.settle()
        if self._has_worker.acquire(blocking=False):
            call_back(self._source.run, self._work)

    # -- the thread that asks the cluster --------------------------------------------------------------------

    def _poll(self) -> None:
        prune_at = time.monotonic() + FIRST_PRUNE_S
        while True:
            try:
                doubts = [number for _, number in islice(self.open_numbers(), ROUND_MAX)]
                self._tried = {number.id: self._tried.get(number.id, 0.0) for number in doubts}
                self._round = (deque(sorted(doubts, key=lambda number: self._tried[number.id])), Counter())
                if self._settled_before_ms is not None and time.monotonic() >= prune_at:
                    prune_at = time.monotonic() + PRUNE_S
                    self._pruning = self._prune(self._settled_before_ms - KEEP_MS)
            except Exception as error:  # The next round asks again.
                self._fail(error)
            self._has_listed = True
            since = self._step_since
            if since is not None and time.monotonic() - since >= SETTLE_S:
                for job in self._unfinished.copy():
                    self._report_unproven(job)
            self._wake()
            if self._session.wait_for_end(POLL_S):
                self._wake()
                return

    # -- the thread that has the connection ------------------------------------------------------------------

    def _work(self) -> None:
        later: list[_Job] = []
        while True:
            news = self._news = Future()
            later.extend(self._handed.popleft() for _ in range(len(self._handed)))
            now, has_ended = time.monotonic(), self._session.has_ended
            if has_ended:
                # The database still answers the callers of `settle`.
                self._round[0].clear()
                self._pruning, self._must_check, self._unproven = None, False, []
            if self._has_listed and not self._round[0] and not self._unproven and not self.first_round.is_done:
                self.first_round.settle()
            has_work = self._round[0] or self._unproven or self._pruning is not None or self._must_look or self._must_check
            if has_work or any(job.due <= now for job in later):
                later = self._batch(later)
            elif later or not has_ended:
                news.wait(min([POLL_S, *(job.due - now for job in later)]))
            else:
                break
        self._has_worker.release()
        if self._handed:
            self._wake()

    def _batch(self, jobs: list[_Job]) -> list[_Job]:
        """Gives the jobs that are left."""
        now = time.monotonic()
        for job in jobs:
            if job.is_gathering:
                job.is_gathering, job.due = False, now
        due, left = deque(job for job in jobs if job.due <= now), [job for job in jobs if job.due > now]
        unproven, self._unproven = self._unproven, []
        missing: _Missing = []
        must_check, self._must_check = self._must_check, False
        must_look, self._must_look, self._step_since = self._must_look, False, now
        try:
            with self._source.lease() as connection:
                self._connection = connection
                self._confirm_present(connection, due, unproven)
                has_work = due or self._round[0] or self._pruning is not None
                if has_work or must_look or must_check:
                    self.table.guard(connection)
                if has_work:
                    with time_limit(connection):
                        self._use(connection, due, left, missing)
                if missing or must_check:
                    self._step_since = None
                    self.check_table(connection)
                epoch = self.table.intact_epoch(connection) if any(number._commit for number, _ in missing) else None
            while missing:
                self._finish_missing(*missing.pop(0), epoch)
            self._last_failure = ""
        except Exception as error:  # Each driver has its own errors.
            self._fail(error)
            if missing or must_check:
                self._check.report_failure(self.table.database, error)
            self._round[0].clear()
            self._pruning = None
            due.extend(job for _, job in missing if job is not None)
            while due:
                self._postpone(due.popleft(), error, left)
        finally:
            self._step_since = self._connection = None
        return [*due, *left]

    def _confirm_present(self, connection: Connection, due: deque[_Job], unproven: list[DrawnNumber]) -> None:
        """Most reported commits have their rows, so one statement for each counter settles them.

        The holders of the `unproven` numbers have reported a COMMIT too. Only a person can decide about one without a row.
        """
        jobs = [job for job in islice(due, BLOCK_MAX) if job is job.number._commit]
        rows = [number._row for number in [*unproven, *(job.number for job in jobs)]]
        try:
            present = set(self.table.committed_of(connection, rows) if rows else ())
        except Exception as error:  # Each driver has its own errors.
            # Any other error comes again when a number is settled alone.
            if unproven or isinstance(error, TrancaError):
                raise
            return
        for job in jobs:
            job.number._is_row_missing = job.number._row not in present
            if job.number._row in present:
                due.remove(job)
                self._finish(job.number, job, "used")
        for number in unproven:
            if number._row in present:
                self.report(number, "used")

    def _use(self, connection: Connection, due: deque[_Job], left: list[_Job], missing: _Missing) -> None:
        """Callers come first. The round has a share of each batch, so that they cannot starve it."""
        until = time.monotonic() + BATCH_S
        while due and time.monotonic() < until:
            job = due.popleft()
            try:
                self.try_settle(connection, job.number, job, missing)
            except Exception as error:  # Each driver has its own errors.
                self._postpone(job, error, left)
        until = max(until, time.monotonic() + BATCH_S / 2)
        while self._step_of_round(connection, missing) and time.monotonic() < until:
            pass

    def _step_of_round(self, connection: Connection, missing: _Missing) -> bool:
        """False: there is nothing more to do."""
        doubts, pending = self._round
        while doubts:
            number = doubts.popleft()
            if pending[number._holder] >= HOLDER_PENDING_MAX:
                continue
            is_first, self._tried[number.id] = not self._tried.get(number.id), time.monotonic()
            try:
                self.try_settle(connection, number, None, missing)
            except Exception as error:  # Each driver has its own errors.
                pending[number._holder] += 1
                if is_first:
                    warn(number, error)
            return True
        if self._pruning is not None:
            self._step_since = time.monotonic()
            with time_limit(connection, PRUNE_LIMIT_MS), suppress(StopIteration):
                next(self._pruning)
                return True
            self._pruning = None
        return False

    def try_settle(self, connection: Connection, number: DrawnNumber, job: _Job | None, missing: _Missing) -> None:
        """Raises the driver's error while the number's transaction is open."""
        self._step_since = time.monotonic()
        outcome = self.table.decide(connection, number._row, has_ended=number._is_uncommitted)
        if outcome == "aborted":
            number._find_cause(connection)
        if outcome == "aborted" and not number._is_uncommitted:
            missing.append((number, job))
        else:
            self._finish(number, job, outcome)

    def _finish_missing(self, number: DrawnNumber, job: _Job | None, epoch: IntactEpoch | None) -> None:
        """Settles a number whose row is missing for good. After a reported COMMIT, it returns only if the database has lost nothing."""
        commit, number._is_row_missing = number._commit, True
        if commit is None:
            self._finish(number, job, "aborted")
        elif number._epoch is not None and number._epoch.has_lost_nothing(epoch) and commit.first_report.acquire(blocking=False):
            number.committed = None
            self._finish(number, commit, "aborted")
        else:
            self._report_unproven(commit)

    def _report_unproven(self, job: _Job) -> None:
        """Other clients know nothing of a reported COMMIT, so its number must not be left to them: they would return it."""
        if job is job.number._commit and job.first_report.acquire(blocking=False):
            self._finish(job.number, job, "used" if job.number._is_kept is not False or job.number._is_credible else None)

    def _finish(self, number: DrawnNumber, job: _Job | None, outcome: Outcome | None) -> None:
        if job is not None:
            job.first_report.acquire(blocking=False)
        answer = self.report(number, outcome)
        if job is not None:
            answer.listen(job.tried.settle)
            answer.listen(job.ended.settle)
            job.tried.listen(lambda: self._unfinished.discard(job))

    def _postpone(self, job: _Job, error: Exception, left: list[_Job]) -> None:
        if job.number._note_refusal(error):
            self._finish(job.number, job, "aborted")
            return
        self.announce(job.number)
        self._report_unproven(job)
        if job is not job.number._commit:
            job.tried.settle()
        elif job.number.committed:
            return
        now, attempts = time.monotonic(), job.attempts
        job.attempts += 1
        if attempts < len(RETRY_S) and not self._session.has_ended:
            job.due = now + RETRY_S[attempts]
            left.append(job)
        elif (job.number._is_uncommitted or job is job.number._commit) and not self._session.has_ended:
            # Only this process is sure to know how the transaction ended, so it keeps trying. All such jobs share one batch.
            job.due = (now // POLL_S + 1) * POLL_S
            left.append(job)
            if attempts == len(RETRY_S):
                warn(job.number, error)
        else:
            self._unfinished.discard(job)
            job.ended.settle()
            warn(job.number, error)

    def _prune(self, reserved_ms: int) -> Iterator[None]:
        """One statement in each step, on the connection of the present batch."""
        assert self._connection is not None
        for largest in self.table.list_counters(self._connection, reserved_ms):
            before = "#"
            yield
            # A replica may show the same rows again.
            while (bound := self.table.prune(self._connection, largest)) not in ("#", before):
                before = bound
                yield

    def _fail(self, error: Exception) -> None:
        if str(error) != self._last_failure and not self._session.has_ended and not isinstance(error, Closed):
            log.warning("cannot look after the table tranca_numbers: %s", error)
        self._last_failure = str(error)


_settlers: WeakSet[Settler] = WeakSet()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_settlers.clear)


@atexit.register
def _finish_at_exit() -> None:
    """A script may end without closing its client. Its reported commits must not be left in doubt."""
    until = time.monotonic() + STEP_S
    for settler in list(_settlers):
        for job in settler._unfinished.copy():
            if job is job.number._commit:
                settler._hurry(job)
                job.tried.wait(until - time.monotonic())


@contextmanager
def _rolling_back(connection: Connection) -> Iterator[None]:
    """For statements on the application's connection: an error leaves no transaction of the library open."""
    try:
        yield
    except Exception as error:  # Each driver has its own errors.
        # With this code, the open transaction belongs to the application.
        if getattr(error, "code", "") != "sharedConnection":
            with suppress(Exception):  # It is broken.
                connection.rollback()
        raise


def _document_of(number: DrawnNumber) -> str:
    return LOST if number._commit is None else UNPROVEN


def _all_of(futures: list[Future]) -> Future:
    done, waiting = Future(), set(futures)

    def note(future: Future | None) -> None:
        waiting.difference_update([future])
        if not waiting:
            done.settle()

    for future in futures:
        future.listen(partial(note, future))
    note(None)
    return done


def warn(number: DrawnNumber, error: BaseException) -> None:
    if number._is_lost and (number._commit is None or isinstance(error, TrancaError)):
        problem = "may be on a document, and could not be kept in doubt"
        log.error("number %s of %r %s: %s", number.text, number._counter["name"], problem, error)
    else:
        log.warning("number %s of %r will be settled later: %s", number.text, number._counter["name"], error)
