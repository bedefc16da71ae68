"""Lets the cluster compare a table with what it remembers. The cluster says which rows to count, and it alone decides."""

from __future__ import annotations

import math
import time as standard_time
from typing import Any, Literal

from . import _tuning
from ._caller import Caller
from ._committed import committed_numbers
from ._dbapi import Connection, Values, execute, query, short_transaction, time_limit
from ._dialects import Dialect
from ._driver_errors import summary_of
from ._mistakes import original_in_use, unread_row
from ._real_time import time
from ._server import Timeline, is_file, must_be_writable
from ._table import Row, Table
from ._threads import log
from .errors import TrancaError

# A check waits this long for each answer of the cluster.
ANSWER_S = 2.0
# A check that writes no mark looks for this row instead.
ID_ROW = {"counter": "#database", "mark": "#"}

CheckResult = Literal["checked", "copy"]


class TableCheck:
    """The checks of one table by one session."""

    def __init__(self, session: Caller) -> None:
        self._session = session
        self._has_passed = False
        self._timeline = Timeline()
        self._failed_at = -math.inf
        # The last restore after which the cluster was told the committed numbers.
        self._restored_ms: int | None = None

    def open_table(self, connection: Connection) -> Table:
        """Raises `databaseCopied`. A table in its recorded place opens also without an answer: the settler checks it later."""
        table = Table(connection, lambda dialect, database: self.run(connection, dialect, database, "otherServer") == "checked")
        try:
            is_copy = not self._has_passed and self.run(connection, table.dialect, table.database, "samePlace") == "copy"
        except Exception as error:  # Each driver has its own errors.
            log.warning("the table tranca_numbers will be checked later: %s", error)
            return table
        if is_copy:
            raise original_in_use(table.database)
        return table

    def note(self, dialect: Dialect, database: int, page: dict[str, Any]) -> bool:
        """Takes note of an answer to `sequence.inDoubt`, and returns whether it asks for a check."""
        if page.get("restoredMs") not in (None, self._restored_ms):
            numbers = [{"counter": counter, "value": value} for counter, value in committed_numbers.of(database).items()]
            for at in range(0, len(numbers), _tuning.COMMITTED_MAX):
                self._ask("sequence.checkTable", {"database": database, "committed": numbers[at : at + _tuning.COMMITTED_MAX]})
            self._restored_ms = page["restoredMs"]
        return bool(page.get("checkDue")) and not self._is_final(dialect)

    def report_failure(self, database: int, error: Exception) -> None:
        """Lets `tranca doctor` name the error."""
        if time.monotonic() >= self._failed_at + _tuning.FAILURE_REPORT_S:
            self._failed_at = time.monotonic()
            self._tell({"database": database, "failure": _cut(summary_of(error))})

    def report_uncommitted(self, database: int, ids: list[int]) -> None:
        """Lets other clients return these reservations after a failover, if this process has ended by then."""
        self._tell({"database": database, "uncommitted": ids})

    def run(self, connection: Connection, dialect: Dialect, database: int, start: str | None = None) -> CheckResult:
        """Checks the table with the cluster. The connection must have no open transaction. After an error of the database or the
        cluster, nothing was checked."""
        if self._is_final(dialect):
            return "checked"
        server, reads_only = must_be_writable(connection, dialect), is_file(dialect)
        place = {"address": _cut(server.address), "catalog": _cut(server.catalog)}
        request = {"database": database, "start": start, "readsOnly": reads_only, **place}
        answer, inserted = self._ask("sequence.checkTable", request), ""
        while (task := answer.get("task")) is not None:
            standard_time.sleep(task["waitMs"] / 1000)
            if task["mark"] != inserted and not reads_only:
                inserted = task["mark"]
                _write(connection, dialect.tombstone, Row(task["counter"], inserted, 0, 0).values)
            counts = _count(connection, dialect, {**task, **ID_ROW} if reads_only else task)
            report = {"task": task, "counts": counts, "timeline": self._timeline.read(connection, dialect)}
            answer = self._ask("sequence.checkTable", {**request, **report})
        if answer.get("verdict") == "copy":
            return "copy"
        if answer.get("verdict") != "checked":
            raise unread_row()
        self._has_passed = True
        if (prune := answer.get("prune")) is not None:
            _write(connection, dialect.delete_marks, {"marks": prune["counter"], "mark": prune["mark"]})
        return "checked"

    def _is_final(self, dialect: Dialect) -> bool:
        """Returns True if the table needs no further check, because a database file does not go back to older data while it is
        open."""
        return is_file(dialect) and self._has_passed

    def _tell(self, fields: dict[str, Any]) -> None:
        """Sends a report without waiting for the answer. The cluster is safe without these reports."""
        self._session.send("sequence.checkTable", fields)

    def _ask(self, operation: str, fields: dict[str, Any]) -> dict[str, Any]:
        answer = self._session.send(operation, self._session.with_namespace(operation, fields))
        if not answer.wait(ANSWER_S):
            raise TrancaError("deadline", f"{operation}: the cluster has not answered within {ANSWER_S:g} s")
        result: dict[str, Any] = answer.outcome()
        return result


def _write(connection: Connection, sql: str, values: Values) -> None:
    with time_limit(connection), short_transaction(connection):
        execute(connection, sql, values)


def _count(connection: Connection, dialect: Dialect, task: dict[str, Any]) -> list[int]:
    """Counts the rows of each span of the task. The list ends early if a statement does not see the new mark, as on a lagging
    replica."""
    counts = []
    for span in task["spans"]:
        values = {"counter": span["counter"], "value": span["from"], "last": span["to"]}
        with short_transaction(connection):
            rows = query(connection, dialect.count_span, {**values, "marks": task["counter"], "mark": task["mark"]})
        if not rows:
            break
        counts.append(int(rows[0][0]))
    return counts


def _cut(text: str) -> str:
    return text.encode(errors="replace")[:_tuning.FAILURE_TEXT_BYTES_MAX].decode(errors="ignore")
