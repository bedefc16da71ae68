"""The `Numbers` of one client or connector: one object for each database."""

from __future__ import annotations

import threading
from typing import Any

from ._caller import Caller
from ._numbers import Numbers
from ._real_time import time
from ._server import is_file
from ._source import Source, is_async_engine
from ._steps import Future, Steps
from ._table import Table
from ._table_check import TableCheck
from ._threads import call_back, cannot_wait
from .errors import TrancaError

DATABASES_MAX = 64
# `close` waits this long for numbers that were handed to a settler.
FINISH_S = 2.0
# Opening waits this long for the settler's first round. The round goes on after that.
FIRST_ROUND_S = 2.0
# A caller that waits for the first `numbers()` of another thread may hold the connection that this one needs.
OPEN_S = 20.0


class Databases:
    def __init__(self, caller: Caller, tables: dict[Any, Table]) -> None:
        """A connector keeps the `tables`, so that a request that holds a connection needs no second one in a new session."""
        self._caller = caller
        self._tables = tables
        self._numbers: dict[Any, Numbers] = {}
        self._lock = threading.RLock()

    def open(self, connect: Any) -> Numbers:
        # An AsyncEngine is a wrapper, and its connections name the engine inside it.
        connect = getattr(connect, "sync_engine", connect)
        if connect in self._numbers:
            return self._numbers[connect]
        if not is_async_engine(connect):
            return self._open(connect)
        # The caller's thread may have an event loop, and its other tasks would pass the re-entrant lock.
        opened = Future()

        def open_apart() -> None:
            try:
                opened.settle(self._open(connect))
            except Exception as error:  # The caller gets it.
                opened.settle(error=error)

        call_back(open_apart)
        opened.wait()
        numbers: Numbers = opened.outcome()
        return numbers

    def _open(self, connect: Any) -> Numbers:
        if not self._lock.acquire(timeout=OPEN_S):
            cure = "call client.numbers at the start, before any request holds a connection"
            raise TrancaError("database", f"another thread has not opened tranca_numbers within {OPEN_S:g} s: {cure}")
        try:
            if connect not in self._numbers:
                if len(self._numbers) >= DATABASES_MAX:
                    raise ValueError(f"connect: more than {DATABASES_MAX} functions, expected the same one for each database")
                source, table, check = Source(connect), self._tables.get(connect), TableCheck(self._caller)
                is_first = table is None
                if table is None:
                    table = source.run(lambda: _open_table(source, check))
                    if len(self._tables) < DATABASES_MAX:
                        self._tables[connect] = table
                self._numbers[connect] = Numbers(self._caller, source, table, check)
                # On SQLite, the round's writes would fail a caller that opens the table inside its transaction.
                if is_first and not is_file(table.dialect) and not cannot_wait():
                    self._numbers[connect]._settler.first_round.wait(FIRST_ROUND_S)
            return self._numbers[connect]
        finally:
            self._lock.release()

    def finish(self) -> Steps[None]:
        """Before the session ends, the numbers that were handed to a settler get a moment."""
        until = time.monotonic() + FINISH_S
        for numbers in [] if cannot_wait() or self._caller.has_ended else list(self._numbers.values()):
            yield from numbers._settler.finish(until)


def _open_table(source: Source, check: TableCheck) -> Table:
    with source.lease_beside_pool() as connection:
        return check.open_table(connection)
