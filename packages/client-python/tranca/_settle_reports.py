"""Tells the cluster what became of a number: it was used, it was not used, or it must stay in doubt."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING

from . import _settle_limits as limits
from ._caller import Caller
from ._committed import committed_numbers
from ._dbapi import Connection
from ._real_time import time
from ._steps import Future
from ._table import Outcome, Table
from ._table_check import TableCheck
from ._threads import call_back, cannot_wait, log
from .errors import TrancaError

if TYPE_CHECKING:
    from ._drawn_number import DrawnNumber

# The document key of a number whose transaction ended early.
LOST = "transactionLost"
# The document key of a number whose COMMIT was reported, if nothing proves what became of its row.
UNPROVEN = "commitUnproven"




class Reports:
    """The reports about the numbers of one database. Any thread may use it."""

    def __init__(self, session: Caller, table: Table, check: TableCheck) -> None:
        self._session = session
        self._table = table
        self._check = check

    def report(self, number: DrawnNumber, outcome: Outcome | None, may_ride: bool = False) -> Future:
        """Sends the outcome of a number to the cluster. With None, the number stays in doubt until a person has looked, because a
        document may have it without its row.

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
            answer = self._session.send("sequence.rollback", {**fields, "database": self._table.database, **why})
        else:
            committed_numbers.note(self._table.database, number._row.counter, number.value)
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
            # These codes mean that another client has settled the number first.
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
        """Reports the other numbers of a block in one request. Unless that settles them all, each one gets its own request."""
        handled, companions, database = Future(), number._companions, self._table.database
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
        """Lets the cluster check the table for lost rows. Call it before reporting that a row is missing, unless the holder knows
        the reason."""
        self._table.refresh(connection)
        self._check.run(connection, self._table.dialect, self._table.database)

    def report_failed_check(self, error: Exception) -> None:
        self._check.report_failure(self._table.database, error)

    def announce(self, number: DrawnNumber) -> None:
        """Tells the cluster that a number is uncommitted, although the table has not decided yet. That knowledge must outlive the
        process."""
        if number._is_uncommitted and number.committed is None and not number._is_lost and not number._is_announced:
            number._is_announced = True
            self._check.report_uncommitted(self._table.database, [one.id for one in [number, *number._companions]])


def wait_for_answer(*answers: Future) -> None:
    until = time.monotonic() + limits.ANSWER_S
    for answer in () if cannot_wait() else answers:
        answer.wait(until - time.monotonic())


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
