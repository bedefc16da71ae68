"""The table `tranca_counters` says who numbers a sequence or a date range: Tranca if the row has a name, otherwise Odoo.

Each draw holds a shared lock of its sequence until its transaction ends. A hand-over holds that lock exclusively, and updates the
sequence's row. A draw with an older snapshot then gets a serialization failure, and Odoo repeats its request.

These are no columns of `ir_sequence`: under load, each update of a "No gap" sequence would lose against the draws.
"""

from __future__ import annotations

from dataclasses import astuple, dataclass
from typing import NamedTuple

from odoo.sql_db import Cursor

from .snapshot import newest_snapshot

# Odoo's numbers are integers of 32 bits.
WIDTH = 10
# The longest wait for the lock of a hand-over. It is longer than a draw waits for a cluster that is down.
LOCK_TIMEOUT_S = 25
# The first key of the advisory locks: "trnc".
_LOCK_CLASS = 0x74726E63

# At REPEATABLE READ, ON CONFLICT fails if the snapshot does not see the newest version of the row.
_SHARE = f"""pg_advisory_xact_lock_shared({_LOCK_CLASS}, %(sequence_id)s);
    INSERT INTO tranca_counters (sequence_id) VALUES (%(sequence_id)s) ON CONFLICT DO NOTHING"""
_FIND = """SELECT namespace, name, first_number, step FROM tranca_counters
    WHERE sequence_id = %(sequence_id)s AND range_id = %(range_id)s AND name IS NOT NULL"""
_KEYS_IN_TRIGGERS = {
    "ir_sequence": {"sequence_id": "OLD.id", "range_id": "0"},
    "ir_sequence_date_range": {"sequence_id": "OLD.sequence_id", "range_id": "OLD.id"},
}


class Key(NamedTuple):
    sequence_id: int
    # The id of the date range, or 0 for the sequence itself.
    range_id: int = 0


@dataclass(frozen=True)
class Counter:
    """A sequence of the cluster. It counts by one, so its value is Odoo's number divided by the step."""

    namespace: str
    name: str
    first_number: int
    step: int

    @property
    def first_value(self) -> int:
        return self.first_number // self.step

    def number_of(self, value: int) -> int:
        return value * self.step + self.first_number % self.step


def digits_of(value: int) -> str:
    return f"{value:0{WIDTH}}"


def find(cr: Cursor, key: Key) -> Counter | None:
    """Returns the counter as the transaction's snapshot has it."""
    return _read(cr, _FIND, key)


def lock_shared(cr: Cursor, key: Key) -> Counter | None:
    """As `find`, but the answer is current, and no other transaction changes it before this one ends."""
    return _read(cr, f"SELECT {_SHARE}; {_FIND}", key)


def lock_exclusively(cr: Cursor, sequence_id: int) -> None:
    """Waits for the transactions that have drawn. Later draws queue behind it. Raises LockNotAvailable after the time-out."""
    cr.execute("SHOW lock_timeout")
    cr.execute(
        f"""SET LOCAL lock_timeout = '{LOCK_TIMEOUT_S}s';
            SELECT pg_advisory_xact_lock({_LOCK_CLASS}, %(id)s);
            SET LOCAL lock_timeout = %(before)s;
            INSERT INTO tranca_counters (sequence_id) VALUES (%(id)s)
                ON CONFLICT (sequence_id, range_id) DO UPDATE SET name = tranca_counters.name""",
        {"id": sequence_id, "before": cr.fetchone()[0]},
    )


def has_unseen_range(cr: Cursor, sequence_id: int) -> bool:
    """Whether a date range was created after the transaction's snapshot. Each new one gets a row."""
    query = "SELECT range_id FROM tranca_counters WHERE sequence_id = %s"
    cr.execute(query, [sequence_id])
    with newest_snapshot(cr) as newest:
        # The locked rows are those that this transaction has deleted.
        newest.execute(f"{query} FOR KEY SHARE SKIP LOCKED", [sequence_id])
        return not set(newest.fetchall()) <= set(cr.fetchall())


def store(cr: Cursor, key: Key, counter: Counter | None) -> None:
    values = (None,) * 4 if counter is None else astuple(counter)
    cr.execute(
        """INSERT INTO tranca_counters (sequence_id, range_id, namespace, name, first_number, step) VALUES %s
           ON CONFLICT (sequence_id, range_id) DO UPDATE SET (namespace, name, first_number, step) = %s""",
        [(*key, *values), values],
    )


def delete(cr: Cursor, key: Key) -> None:
    """Deletes the row of a counter. For a sequence, it also deletes those of its date ranges."""
    cr.execute("DELETE FROM tranca_counters WHERE sequence_id = %s AND %s IN (0, range_id)", tuple(key))


def enabled_ids(cr: Cursor) -> list[int]:
    cr.execute("SELECT DISTINCT sequence_id FROM tranca_counters WHERE name IS NOT NULL ORDER BY 1")
    return [row[0] for row in cr.fetchall()]


def store_report(cr: Cursor, sequence_id: int, report: str) -> None:
    cr.execute("UPDATE tranca_counters SET report = %s WHERE sequence_id = %s AND range_id = 0", [report, sequence_id])


def reports(cr: Cursor) -> dict[int, str]:
    cr.execute("SELECT sequence_id, report FROM tranca_counters WHERE report <> ''")
    return dict(cr.fetchall())


def install(cr: Cursor) -> None:
    cr.execute(
        """CREATE TABLE IF NOT EXISTS tranca_counters (
               sequence_id integer, range_id integer DEFAULT 0, namespace text, name text, first_number bigint, step integer,
               report text, PRIMARY KEY (sequence_id, range_id));
           INSERT INTO tranca_counters (sequence_id) SELECT id FROM ir_sequence ON CONFLICT DO NOTHING"""
    )
    # Odoo starts although the files of an installed module are missing. Such a server must not count from the old number.
    for table, key in _KEYS_IN_TRIGGERS.items():
        cr.execute(
            f"""DROP FUNCTION IF EXISTS tranca_guard_{table} CASCADE;
                CREATE FUNCTION tranca_guard_{table}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                    PERFORM {_SHARE % key};
                    IF EXISTS ({_FIND % key}) THEN
                        RAISE 'Tranca numbers this sequence: only an Odoo with the module tranca_sequence may change its number';
                    END IF;
                    RETURN NEW;
                END $$;
                CREATE TRIGGER tranca_guard BEFORE UPDATE OF number_next ON {table} FOR EACH ROW
                    WHEN (OLD.number_next <> NEW.number_next) EXECUTE FUNCTION tranca_guard_{table}()"""
        )


def drop_triggers(cr: Cursor) -> None:
    for table in _KEYS_IN_TRIGGERS:
        cr.execute(f"DROP FUNCTION IF EXISTS tranca_guard_{table} CASCADE")


def _read(cr: Cursor, sql: str, key: Key) -> Counter | None:
    cr.execute(sql, key._asdict(), log_exceptions=False)
    row = cr.fetchone()
    return None if row is None else Counter(*row)
