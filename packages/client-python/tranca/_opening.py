"""Opens the table `tranca_numbers` of one database, and keeps trying while that database is down."""

from __future__ import annotations

import threading
from collections.abc import Callable
from typing import Any

from ._caller import Caller
from ._driver_errors import summary_of
from ._server import is_file
from ._settler import Settler
from ._source import Source
from ._steps import Future
from ._table import Table
from ._table_check import TableCheck
from ._threads import call_back, cannot_wait, log
from .errors import TrancaError

# Opening waits this long for the settler's first round. The round goes on after that.
FIRST_ROUND_S = 2.0
# A caller waits this long for an attempt on another thread. That caller may hold the connection which the attempt needs.
OPEN_S = 10.0
RETRY_S = 1.0


class DatabaseDown(TrancaError):
    def __init__(self, problem: str) -> None:
        super().__init__("database", f"cannot open the table tranca_numbers: {problem}")


class Opening:
    """Only one attempt runs at a time. The first one that succeeds starts the settler."""

    def __init__(self, caller: Caller, connect: Any, table: Table | None, remember: Callable[[Table], None]) -> None:
        """`table` is the result of an earlier session's opening, if there was one. Otherwise `remember` gets the new table."""
        self.source = Source(connect)
        self.settler: Settler | None = None
        self._caller = caller
        self._remember = remember
        # A pool may wait long for a connection, and the caller's thread may have an event loop. But a function must run on the
        # caller's thread: only there can we see that it returns the caller's own connection.
        self._is_apart = not callable(connect)
        self._attempt: Future | None = None
        self._lock = threading.RLock()
        self._is_retrying = threading.Lock()
        if table is not None:
            self.settler = Settler(caller, table, self.source, TableCheck(caller))

    def begin(self) -> None:
        """Opens the table. If the database is down, this only warns, and a thread keeps trying."""
        if self.settler is not None or self._is_retrying.locked():
            return
        try:
            self.finish()
        except DatabaseDown as error:
            if self._is_retrying.acquire(blocking=False):
                log.warning("%s. Draws fail until the database answers", error)
                call_back(self._retry)

    def finish(self) -> Settler:
        """Returns the settler of the open table, or raises the reason why the table cannot be opened now."""
        # An attempt that is already running may have begun before the database came back, so its failure does not count.
        for is_last in (False, True):
            if self.settler is not None:
                break
            attempt, is_own = self._start_or_join()
            if not attempt.wait(OPEN_S):
                cure = "If the database runs, call numbers at the start, before any request holds a connection"
                raise DatabaseDown(f"no answer within {OPEN_S:g} s. {cure}")
            if is_own or is_last:
                attempt.outcome()
        assert self.settler is not None
        return self.settler

    def _start_or_join(self) -> tuple[Future, bool]:
        with self._lock:
            if self._attempt is not None and self._attempt.error is None:
                return self._attempt, False
            attempt = self._attempt = Future()
        if self._is_apart:
            call_back(self._run, attempt)
        else:
            self._run(attempt)
        return attempt, True

    def _run(self, attempt: Future) -> None:
        try:
            check = TableCheck(self._caller)
            table = self.source.run(lambda: self._open_table(check))
            self._remember(table)
            self.settler = Settler(self._caller, table, self.source, check)
            # On SQLite, the round's writes would fail a caller that opens the table inside its transaction.
            if not is_file(table.dialect) and not cannot_wait():
                self.settler.rounds.first.wait(FIRST_ROUND_S)
            attempt.settle()
        except BaseException as error:  # The callers get it.
            attempt.settle(error=error)

    def _open_table(self, check: TableCheck) -> Table:
        try:
            with self.source.lease_beside_pool() as connection:
                return check.open_table(connection)
        except Exception as error:  # Each driver has its own errors.
            # Python's own errors, such as a NameError in the function that connects, are mistakes of the program.
            is_mistake = type(error).__module__ == "builtins" and not isinstance(error, OSError)
            if is_mistake or isinstance(error, TrancaError):
                raise
            raise DatabaseDown(summary_of(error)) from error

    def _retry(self) -> None:
        try:
            while self.settler is None and not self._caller.wait_for_end(RETRY_S):
                try:
                    self.finish()
                except DatabaseDown:
                    continue
        except TrancaError as error:
            log.warning("draws will fail: %s", error)
        finally:
            self._is_retrying.release()
