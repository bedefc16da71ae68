"""Tries the hard cases of numbers in a transaction on a real database, with its own settings. It needs no cluster.

    python3 -m tranca.check myapp.database:pool
"""

from __future__ import annotations

import importlib
import sys
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from typing import Any, TypeVar

from ._dbapi import Connection, autocommit, execute, is_always_in_transaction, query, short_transaction, time_limit
from ._identity import GENERIC, random_id, state_of
from ._source import Source
from ._steps import Future
from ._table import Outcome, Row, Table
from ._transaction import Attempt
from .errors import TrancaError

# This module is a command, and has no public names.
__all__: list[str] = []

CASE_S = 15.0
ANSWER_S = 5.0

T = TypeVar("T")


def check_database(source: Any, write: Callable[[str], object] = print) -> bool:
    """Prints what holds, and returns whether no case has failed. `source` is as for `Client.numbers`.

    It uses two connections. It creates the table if that is missing, and deletes its scratch rows.
    """
    cases = _within(CASE_S, lambda: _Cases(Source(source)))
    write(f"{cases.table.dialect.name}: {', '.join(cases.place)}; id {cases.table.database}")
    is_sound = True
    for name, holds in _HOLDS.items():
        verdict, cause = "ok", ""
        if name in _NEED_DIALECT and cases.table.dialect is GENERIC:
            verdict = "unknown"
        else:
            try:
                _within(CASE_S, getattr(cases, f"try_{name}"))
            except _Unknown as reason:
                verdict, cause = "unknown", str(reason)
            except Exception as error:  # Each driver has its own errors.
                verdict, cause, is_sound = "FAILED", str(error).strip(), False
        write(f"{verdict:8}{name:11}{holds}")
        if cause:
            write(f"{'':19}{cause}")
    try:
        _within(CASE_S, cases.clean_up)
    except Exception as error:  # Each driver has its own errors.
        write(f"{'FAILED':8}the rows of the counter {cases.counter} are left: {str(error).strip()}")
        return False
    return is_sound


_HOLDS = {
    "rollback": "a number returns when its transaction rolls back",
    "commit": "a committed number is confirmed",
    "open": "an open transaction gets no verdict, and makes nobody wait",
    "others": "other numbers are settled meanwhile",
    "late": "a holder that wakes up late is shut out",
    "once": "a number is committed only once",
    "autocommit": "a draw outside of a transaction is refused",
    "lost": "a transaction that has ended early does not commit",
    "shared": "nothing is settled inside the holder's transaction",
    "prune": "old rows can be deleted",
}
# Plain SQL cannot ask for the state of a transaction.
_NEED_DIALECT = ("autocommit", "lost", "shared")


class _Unknown(Exception):
    """Raised if this database or driver cannot have the case."""


class _Cases:
    def __init__(self, source: Source) -> None:
        self.counter = f"#check-{random_id()}"
        self._source = source
        self._last = 0
        with source.lease() as connection:
            self.table = Table(connection)
            with short_transaction(connection):
                self.place = state_of(connection, self.table.dialect).place

    def try_rollback(self) -> None:
        with self._open(row := self._row()):
            pass
        _expect(self._decide(row), "aborted")

    def try_commit(self) -> None:
        _expect(self._decide(self._commit(self._row())), "used")

    def try_open(self) -> None:
        def verdict() -> str:
            with self._own() as connection, suppress(Exception):  # The database refuses to wait.
                return self.table.decide(connection, row)
            return "no verdict"

        with self._open(row := self._row()):
            _expect(_within(ANSWER_S, verdict), "no verdict")

    def try_others(self) -> None:
        if self.table.dialect.name == "sqlite":
            raise _Unknown("SQLite has one writer at a time")
        other = self._row()
        with self._open(self._row()):
            _expect(_within(ANSWER_S, lambda: self._decide(other)), "aborted")

    def try_late(self) -> None:
        self._decide(row := self._row())
        with self._attempt() as attempt:
            _expect(attempt.use(row), None)
            _expect(attempt.use(self._row()) is not None, True)
            attempt.commit()

    def try_once(self) -> None:
        second = self._row(self._commit(self._row()).value)
        with self._attempt() as attempt:
            _expect(attempt.use(second), None)
            attempt.commit()
        _expect(self._decide(second), "taken")

    def try_autocommit(self) -> None:
        row = self._row()
        with self._own() as connection, autocommit(connection, True):
            _expect(_code_of(lambda: self.table.use(connection, row)), "notInTransaction")
        _expect(self._decide(row), "aborted")

    def try_lost(self) -> None:
        with self._open(self._row()) as attempt:
            query(attempt.connection, "ROLLBACK")
            _expect(_code_of(attempt.commit), "transactionLost")

    def try_shared(self) -> None:
        with self._open(self._row()) as attempt:
            if is_always_in_transaction(attempt.connection, self.table.dialect.name):
                raise _Unknown("this driver always keeps a transaction open")
            _expect(_code_of(lambda: self.table.guard(attempt.connection)), "sharedConnection")

    def try_prune(self) -> None:
        old, largest = self._commit(self._row()), self._commit(self._row())
        with self._own() as connection:
            self.table.list_counters(connection, 0)
            self.table.prune(connection, Row(self.counter, largest.value, 0, 2))
            _expect([self.table.is_used(connection, row) for row in (old, largest)], [False, True])

    def clean_up(self) -> None:
        with self._own() as connection, short_transaction(connection):
            execute(connection, self.table.dialect.delete_counter, {"counter": self.counter})

    def _row(self, value: str | None = None) -> Row:
        self._last += 1
        return Row(self.counter, value or f"{self._last:03}", self._last, 1)

    @contextmanager
    def _own(self) -> Iterator[Connection]:
        """Takes a connection in the way that the settler does."""
        with self._source.lease() as connection:
            self.table.guard(connection)
            with time_limit(connection):
                yield connection

    @contextmanager
    def _attempt(self) -> Iterator[Attempt]:
        with self._source.lease() as connection:
            self.table.guard(connection)
            with autocommit(connection, False):
                attempt = Attempt(self.table, connection, is_borrowed=False)
                try:
                    attempt.begin()
                    yield attempt
                finally:
                    attempt.roll_back()

    @contextmanager
    def _open(self, row: Row) -> Iterator[Attempt]:
        """Keeps the row in an open transaction during the block, and then rolls back."""
        with self._attempt() as attempt:
            _expect(attempt.use(row) is not None, True)
            yield attempt

    def _commit(self, row: Row) -> Row:
        with self._open(row) as attempt:
            attempt.commit()
        return row

    def _decide(self, row: Row) -> Outcome:
        with self._own() as connection:
            return self.table.decide(connection, row)


def _expect(found: object, expected: object) -> None:
    if found != expected:
        raise TrancaError("database", f"expected {expected}, found {found}")


def _code_of(work: Callable[[], object]) -> str:
    try:
        work()
    except TrancaError as error:
        return str(error.code)
    return "no error"


def _within(seconds: float, work: Callable[[], T]) -> T:
    done = Future()

    def run() -> None:
        try:
            done.settle(work())
        except Exception as error:  # The caller raises it.
            done.settle(error=error)

    threading.Thread(target=run, name="tranca-check", daemon=True).start()
    if not done.wait(seconds):
        raise TrancaError("database", f"no answer within {seconds:g} s: has the pool two free connections?")
    result: T = done.outcome()
    return result


def main(arguments: list[str]) -> int:
    module, _, name = arguments[0].partition(":") if len(arguments) == 1 else ("", "", "")
    if not module or not name:
        print("Usage: python3 -m tranca.check MODULE:NAME\n", file=sys.stderr)
        print("NAME is a pool, an engine, or a function that opens a connection.", file=sys.stderr)
        return 2
    try:
        return 0 if check_database(getattr(importlib.import_module(module), name)) else 1
    except Exception as error:  # The application's module and its driver have their own errors.
        print(f"{arguments[0]}: {str(error).strip()}", file=sys.stderr)
        return 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
