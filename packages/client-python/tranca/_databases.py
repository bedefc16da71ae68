"""The `Numbers` of one client or connector: one object for each database."""

from __future__ import annotations

import threading
from functools import partial
from typing import Any

from ._caller import Caller
from ._numbers import Numbers
from ._opening import Opening
from ._real_time import time
from ._steps import Steps
from ._table import Table
from ._threads import cannot_wait

DATABASES_MAX = 64
# `close` waits this long for numbers that were handed to a settler.
FINISH_S = 2.0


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
        numbers = self._numbers.get(connect) or self._add(connect)
        numbers._opening.begin()
        return numbers

    def _add(self, connect: Any) -> Numbers:
        with self._lock:
            if connect not in self._numbers:
                if len(self._numbers) >= DATABASES_MAX:
                    raise ValueError(f"connect: more than {DATABASES_MAX} functions, expected the same one for each database")
                opening = Opening(self._caller, connect, self._tables.get(connect), partial(self._remember, connect))
                self._numbers[connect] = Numbers(self._caller, opening)
            return self._numbers[connect]

    def _remember(self, connect: Any, table: Table) -> None:
        if len(self._tables) < DATABASES_MAX:
            self._tables[connect] = table

    def finish(self) -> Steps[None]:
        """Waits a moment for the numbers that were handed to a settler. Call it before the session ends."""
        until = time.monotonic() + FINISH_S
        for numbers in [] if cannot_wait() or self._caller.has_ended else list(self._numbers.values()):
            if numbers._opening.settler is not None:
                yield from numbers._opening.settler.finish(until)
