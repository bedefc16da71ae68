"""The settler's periodic work: the numbers that other processes have left open, and the deletion of old rows."""

from __future__ import annotations

from collections import Counter, deque
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import islice
from typing import Any

from . import _settle_limits as limits
from . import _tuning
from ._caller import Caller
from ._dbapi import Connection, time_limit
from ._drawn_number import DrawnNumber
from ._real_time import time
from ._settle_progress import Progress
from ._settle_reports import warn
from ._steps import Future
from ._table import Table
from ._table_check import TableCheck

OWNER = "settler"

# Makes a number from its counter and its entry in `sequence.inDoubt`.
MakeNumber = Callable[[dict[str, Any], dict[str, Any]], DrawnNumber]


class Rounds:
    """A round tries each open number once. One thread asks the cluster with `begin`, and the batches do the work with `step`."""

    def __init__(self, session: Caller, table: Table, check: TableCheck, progress: Progress, make_number: MakeNumber) -> None:
        # The numbers that the cluster has listed as `commitUnproven`.
        self.unproven: list[DrawnNumber] = []
        # True if the next batch must check the table.
        self.must_check = False
        # Done after the first round. A program waits for it, or a short one would never settle the numbers of an earlier run.
        self.first = Future()
        self._session = session
        self._table = table
        self._check = check
        self._progress = progress
        self._make_number = make_number
        # The numbers that this round has not tried yet, and how many attempts have failed for each holder.
        self._round: tuple[deque[DrawnNumber], Counter[object]] = (deque(), Counter())
        # When each open number was last tried, by its id.
        self._tried: dict[int, float] = {}
        self._has_listed = False
        self._pruning: Iterator[None] | None = None
        self._prune_at = time.monotonic() + _tuning.FIRST_PRUNE_S
        self._settled_before_ms: int | None = None

    @property
    def has_steps(self) -> bool:
        return bool(self._round[0]) or self._pruning is not None

    def begin(self) -> None:
        """Lists the open numbers for a new round. Those that were tried longest ago come first."""
        try:
            doubts = [number for _, number in islice(self.open_numbers(), limits.ROUND_MAX)]
            self._tried = {number.id: self._tried.get(number.id, 0.0) for number in doubts}
            self._round = (deque(sorted(doubts, key=lambda number: self._tried[number.id])), Counter())
            if self._settled_before_ms is not None and time.monotonic() >= self._prune_at:
                self._prune_at = time.monotonic() + _tuning.PRUNE_S
                self._pruning = self._prune(self._settled_before_ms - _tuning.ROW_RETENTION_MS)
        finally:
            self._has_listed = True

    def note_if_first_is_done(self) -> None:
        """Completes the future `first` if the first round is over. Call it between batches."""
        if self._has_listed and not self._round[0] and not self.unproven and not self.first.is_done:
            self.first.settle()

    def drop_steps(self) -> None:
        self._round[0].clear()
        self._pruning = None

    def step(self, connection: Connection, try_settle: Callable[[DrawnNumber], None]) -> bool:
        """Tries one number, or runs one statement of the pruning. Returns False if there was nothing to do."""
        doubts, pending = self._round
        while doubts:
            number = doubts.popleft()
            if pending[number._holder] >= _tuning.BLOCKED_MAX:
                continue
            is_first, self._tried[number.id] = not self._tried.get(number.id), time.monotonic()
            try:
                try_settle(number)
            except Exception as error:  # Each driver has its own errors.
                pending[number._holder] += 1
                if is_first:
                    warn(number, error)
            return True
        if self._pruning is not None:
            self._progress.begin_step()
            with time_limit(connection, limits.PRUNE_LIMIT_MS), suppress(StopIteration):
                next(self._pruning)
                return True
            self._pruning = None
        return False

    def open_numbers(self, **filters: Any) -> Iterator[tuple[dict[str, Any], DrawnNumber]]:
        """The entries of `sequence.inDoubt` that belong to this database."""
        database, after = self._table.database, None
        while True:
            page = self._session.request(
                "sequence.inDoubt", {"database": database, "limit": _tuning.PAGE_MAX, "after": after, **filters}
            )
            self._settled_before_ms = page.get("settledBeforeMs")
            if self._check.note(self._table.dialect, database, page) or self._table.has_moved:
                self.must_check = True
            if page.get("unproven"):
                self.unproven = [self._number_of(entry) for entry in page["unproven"]]
            for entry in page["numbers"]:
                yield entry, self._number_of(entry)
            after = page.get("next")
            if after is None:
                return

    def _number_of(self, entry: dict[str, Any]) -> DrawnNumber:
        return self._make_number({"owner": OWNER, "name": entry["name"], "scope": entry["scope"]}, entry)

    def _prune(self, reserved_ms: int) -> Iterator[None]:
        """Deletes old rows. Each step of the iterator runs one statement, on the connection of the running batch."""
        assert self._progress.connection is not None
        for largest in self._table.list_counters(self._progress.connection, reserved_ms):
            before = "#"
            yield
            # A replica may show the same rows again.
            while (bound := self._table.prune(self._progress.connection, largest)) not in ("#", before):
                before = bound
                yield
