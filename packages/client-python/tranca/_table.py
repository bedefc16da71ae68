"""The table `tranca_numbers` in the application's database: it decides whether a reserved number was used.

A transaction that uses a number inserts a row with `aborted = 0`. Anybody who wants to know the result inserts a tombstone
with the same primary key. The database makes the tombstone wait for an open transaction, and refuses a transaction that comes
after it. All clients use the same statements. Values are written as literals, so no driver's placeholder style matters.
"""

from __future__ import annotations

import re
import secrets
from contextlib import closing
from dataclasses import dataclass
from typing import Literal

from ._dbapi import Connect, Connection, query, short_transaction
from .errors import TrancaError

KEEP_MS = 90 * 86_400_000

_INSERT = "INSERT INTO tranca_numbers (counter, serial_no, reservation, aborted, reserved_ms)"
# PostgreSQL would wait without a limit for a frozen transaction. The next round tries again.
_LOCK_TIMEOUT = "(SELECT set_config('lock_timeout', '200', true)) AS waiting"

# `taken`: a document has the number, but not by this reservation.
Outcome = Literal["used", "taken", "aborted"]


@dataclass(frozen=True)
class Row:
    """One reservation, as the table knows it."""

    counter: str
    value: str
    reservation: int
    reserved_ms: int


def table_statements() -> list[str]:
    """SQL that creates the table and gives the database a random id. For migrations: `Client.numbers` runs it if necessary."""
    create = (
        "CREATE TABLE tranca_numbers (counter VARCHAR(100) NOT NULL, serial_no VARCHAR(64) NOT NULL, "
        "reservation NUMERIC(19) NOT NULL, aborted NUMERIC(19) NOT NULL, reserved_ms NUMERIC(19) NOT NULL, "
        "PRIMARY KEY (counter, serial_no, reservation), UNIQUE (counter, serial_no, aborted))"
    )
    return [create, f"{_INSERT} VALUES ('#database', '#', {1 + secrets.randbelow(10**15 - 1)}, 0, 0)"]


class Table:
    """The table of one database. `database` is its id."""

    def __init__(self, connect: Connect) -> None:
        with closing(connect()) as connection:
            self.database = _read_id(connection) or _create(connection)
            self._has_lock_timeout = _try(connection, "SELECT current_setting('lock_timeout')") is None

    def read(self, connection: Connection, row: Row) -> Outcome | None:
        """None: no document has the number, and this reservation has no tombstone."""
        number = f"counter = {_text(row.counter)} AND serial_no = {_text(row.value)}"
        sql = f"SELECT aborted, reservation FROM tranca_numbers WHERE {number} AND aborted IN (0, {row.reservation:d})"
        found = {int(aborted): int(reservation) for aborted, reservation in query(connection, sql)}
        if 0 in found:
            return "used" if found[0] == row.reservation else "taken"
        return "aborted" if found else None

    def use(self, connection: Connection, row: Row) -> None:
        """Runs inside the application's transaction."""
        query(connection, f"{_INSERT} VALUES ({_values(row, aborted=0)})")

    def decide(self, connection: Connection, row: Row) -> Outcome:
        """The final answer, whatever the holder does. The connection must have no open transaction.

        Raises the driver's error if the holder's transaction is still open, or the database is away.
        """
        with short_transaction(connection):
            outcome = self.read(connection, row)
        if outcome is not None:
            return outcome
        values = _values(row, aborted=row.reservation)
        source = f"SELECT {values} FROM {_LOCK_TIMEOUT}" if self._has_lock_timeout else f"VALUES ({values})"
        error = _try(connection, f"{_INSERT} {source}")
        if error is None:
            return "aborted"
        # Drivers name a violated key in many ways. The row that violated it is the same everywhere.
        with short_transaction(connection):
            outcome = self.read(connection, row)
        if outcome is None:
            raise error
        return outcome

    def prune(self, connection: Connection, settled_before_ms: int) -> None:
        """Deletes old rows of used numbers. Tombstones and the largest number of each counter stay."""
        used = "aborted = 0 AND reservation > 0"
        with short_transaction(connection):
            counters = query(connection, f"SELECT counter, MAX(serial_no) FROM tranca_numbers WHERE {used} GROUP BY counter")
        for counter, largest in counters:
            if not counter.startswith("#"):
                older = f"serial_no < {_text(largest)} AND reserved_ms < {settled_before_ms - KEEP_MS:d}"
                with short_transaction(connection):
                    query(connection, f"DELETE FROM tranca_numbers WHERE counter = {_text(counter)} AND {used} AND {older}")


def _read_id(connection: Connection) -> int | None:
    """None: the table or its first row is missing."""
    try:
        with short_transaction(connection):
            found = query(connection, "SELECT reservation FROM tranca_numbers WHERE counter = '#database' AND serial_no = '#'")
    except Exception:  # If the cause is not a missing table, `_create` reports it.
        return None
    return int(found[0][0]) if found else None


def _create(connection: Connection) -> int:
    # Another process may do the same now, so a failure counts only if there is no id afterwards.
    errors = [error for error in (_try(connection, sql) for sql in table_statements()) if error is not None]
    database = _read_id(connection)
    if database is None:
        causes = "; ".join(str(error).strip() for error in errors)
        raise TrancaError("tableMissing", f"cannot read or create the table tranca_numbers: {causes}")
    return database


def _try(connection: Connection, sql: str) -> Exception | None:
    """Runs and commits a statement, and returns its error."""
    try:
        with short_transaction(connection):
            query(connection, sql)
    except Exception as error:  # Each driver has its own errors.
        return error
    return None


def _values(row: Row, aborted: int) -> str:
    return f"{_text(row.counter)}, {_text(row.value)}, {row.reservation:d}, {aborted:d}, {row.reserved_ms:d}"


def _text(value: str) -> str:
    if re.fullmatch(r"[A-Za-z0-9_./#-]*", value) is None:
        raise ValueError(f"{value!r} cannot be a key of tranca_numbers: expected letters, digits and _./#-")
    return f"'{value}'"
