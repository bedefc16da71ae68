"""Lets invoices of one day draw their numbers side by side, and commit in the order of these numbers.

Tryton reads from a snapshot, so two transactions cannot both change the row of a sequence. While a sequence has an open day in
`tranca_days`, each number is a new row of `tranca_turns` instead. Its key works across snapshots: who inserts the same row
waits for the holder, and so learns whether the number was committed. A posting ends only after the one before it has committed.

Any other use of the sequence waits for these postings, closes the day and changes the row. Transactions with an older snapshot
then fail, and Tryton repeats them. So an invoice that Tryton's check of dates cannot see always has the date of the open day.
"""

from __future__ import annotations

import datetime
import enum
import logging
import threading
from contextlib import closing
from typing import Any

from trytond import backend
from trytond.transaction import Transaction

from . import cluster, hooks

IS_AVAILABLE = backend.name == "postgresql" and hooks.SERIES != "6.0"
# The first half of the key of PostgreSQL's advisory locks: "TRAN". The second is the id of the sequence.
LOCK_CLASS = 0x5452414E
# Tryton repeats a request that has waited this long.
WAIT_S = 10

SCHEMA = f"""
CREATE TABLE IF NOT EXISTS tranca_days (sequence integer PRIMARY KEY, day date NOT NULL);
CREATE TABLE IF NOT EXISTS tranca_turns (sequence integer, series text, number bigint, PRIMARY KEY (sequence, series, number));
CREATE OR REPLACE FUNCTION tranca_lock(id integer, is_shared boolean) RETURNS void AS $$
    SELECT CASE WHEN is_shared THEN pg_advisory_xact_lock_shared({LOCK_CLASS}, id) ELSE pg_advisory_xact_lock({LOCK_CLASS}, id) END
$$ LANGUAGE sql SET lock_timeout = '{WAIT_S}s';
CREATE OR REPLACE FUNCTION tranca_is_committed(integer, text, bigint) RETURNS boolean AS $$
BEGIN
    INSERT INTO tranca_turns VALUES ($1, $2, $3);
    RAISE no_data_found; -- This takes the row back.
EXCEPTION
    WHEN unique_violation THEN RETURN true;
    WHEN no_data_found THEN RETURN false;
END $$ LANGUAGE plpgsql SET lock_timeout = '{WAIT_S}s';
"""

logger = logging.getLogger(__name__)


class Access(enum.Enum):
    ROW = "under Tryton's lock on the row of the sequence"
    ALONE = "in the open day, while no other transaction draws"
    SHARED = "in the open day, beside other transactions"


class _Thread(threading.local):
    # Tryton repeats a request in the same thread. The repetition draws alone, so it cannot fail for the same reason.
    has_uncommitted_turn = False


_thread = _Thread()


class _Turn:
    """A data manager of Tryton's transaction. `Transaction.join` keeps the first of equal ones."""

    def __init__(self) -> None:
        self.previous: tuple[int, str, int] | None = None
        self.has_drawn = False

    def __eq__(self, other: object) -> bool:
        return isinstance(other, _Turn)

    def tpc_vote(self, _transaction: Any) -> None:
        previous, self.previous = self.previous, None
        if previous is not None and not _is_committed(previous):
            _fail(previous[0], previous[2], "was not committed before its successor")

    def tpc_finish(self, _transaction: Any) -> None:
        if self.has_drawn:
            _thread.has_uncommitted_turn = False

    def tpc_abort(self, _transaction: Any) -> None:
        self.previous, self.has_drawn = None, False

    def _ignore(self, _transaction: Any) -> None:
        pass

    tpc_begin = commit = _ignore


def create_tables() -> None:
    if IS_AVAILABLE:
        _query(SCHEMA)


def enter(sequence: Any, date: datetime.date | None, may_share: bool) -> Access:
    """Waits until the transaction may draw. `date` is that of a customer invoice, and None for all other documents."""
    if not IS_AVAILABLE:
        return Access.ROW
    wait()
    _turn().has_drawn = True
    day = _open_day(sequence)
    if date is None and day is None:
        return Access.ROW
    is_shared = date == day and may_share and not _thread.has_uncommitted_turn
    _query("SELECT tranca_lock(%s, %s)", sequence.id, is_shared)
    if date != day:
        return Access.ROW
    # This fails if the day was closed after the snapshot.
    _query("SELECT 1 FROM tranca_days WHERE sequence = %s FOR SHARE", sequence.id)
    if is_shared:
        _thread.has_uncommitted_turn = True
    return Access.SHARED if is_shared else Access.ALONE


def next_in_snapshot(sequence: Any) -> Any:
    number = sequence.number_next_internal
    if _open_day(sequence) is None:
        return number
    ((last,),) = _query("SELECT max(number) FROM tranca_turns WHERE sequence = %s AND series = %s", *_key(sequence))
    return number if last is None else max(number, last + sequence.number_increment)


def next_committed(sequence: Any) -> int:
    """Returns the number after the last one of the open day. No other transaction may be drawing."""
    number: int = next_in_snapshot(sequence)
    while _is_committed((*_key(sequence), number)):
        number += sequence.number_increment
    return number


def take(sequence: Any, number: int, expected: int) -> None:
    """Records a number of the open day. The numbers below `expected` are known to be used."""
    transaction = Transaction()
    transaction.atexit(_update_row, transaction.database.name, *_key(sequence))
    if number < expected:
        _fail(sequence.id, number, "came back after a larger one was used")
    _query("INSERT INTO tranca_turns VALUES (%s, %s, %s) ON CONFLICT DO NOTHING", *_key(sequence), number)
    if number > expected:
        _turn().previous = (*_key(sequence), number - sequence.number_increment)
    # Records forget the next number that they have read.
    transaction.counter += 1


def wait() -> None:
    """Returns when the numbers before this transaction's are committed. If one was not, the transaction fails."""
    _turn().tpc_vote(Transaction())


def open_day(sequence: Any, date: datetime.date) -> None:
    """The caller has changed the row of the sequence."""
    _query("INSERT INTO tranca_days VALUES (%s, %s)", sequence.id, date)


def close_day(sequence: Any) -> int | None:
    """Returns the next number, which the caller must write into the row of the sequence. None: no day was open."""
    if _open_day(sequence) is None:
        return None
    wait()
    _query("SELECT tranca_lock(%s, false)", sequence.id)
    number = next_committed(sequence)
    _query("DELETE FROM tranca_days WHERE sequence = %s; DELETE FROM tranca_turns WHERE sequence = %s", sequence.id, sequence.id)
    return number


def _update_row(database: str, id_: int, series: str) -> None:
    """After the last of the postings, the row of the sequence has the next number again, as without the module."""
    try:
        with closing(cluster.connect(database)) as connection, connection.cursor() as cursor:
            cursor.execute(
                "SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SELECT pg_try_advisory_xact_lock(%s, %s)", (LOCK_CLASS, id_)
            )
            if cursor.fetchone()[0]:
                cursor.execute(
                    """UPDATE ir_sequence_strict SET number_next_internal = last + number_increment
                    FROM (SELECT max(number) AS last FROM tranca_turns WHERE sequence = %(id)s AND series = %(series)s) AS turns
                    WHERE id = %(id)s AND coalesce(tranca_series, '') = %(series)s AND number_next_internal <= last""",
                    {"id": id_, "series": series},
                )
            connection.commit()
    except Exception as error:  # The invoice is committed, and its user must not see an error.
        logger.warning("the row of the strict sequence %s stays behind until the next invoice: %s", id_, error)


def _open_day(sequence: Any) -> datetime.date | None:
    rows = _query("SELECT day FROM tranca_days WHERE sequence = %s", sequence.id) if IS_AVAILABLE else []
    return rows[0][0] if rows else None


def _is_committed(row: tuple[int, str, int]) -> bool:
    return bool(_query("SELECT tranca_is_committed(%s, %s, %s)", *row)[0][0])


def _fail(id_: int, number: int, cause: str) -> None:
    """The error comes from PostgreSQL, so Tryton repeats the request, and a caller that swallows it cannot commit."""
    message = f"number {number:d} of the strict sequence {id_:d} {cause}: repeat the transaction"
    _query("DO $$ BEGIN RAISE serialization_failure USING MESSAGE = %s; END $$", message)


def _turn() -> _Turn:
    turn: _Turn = Transaction().join(_Turn())
    return turn


def _key(sequence: Any) -> tuple[int, str]:
    return sequence.id, sequence.tranca_series or ""


def _query(sql: str, *values: object) -> list[Any]:
    with Transaction().connection.cursor() as cursor:
        cursor.execute(sql, values or None)
        return list(cursor) if cursor.description else []
