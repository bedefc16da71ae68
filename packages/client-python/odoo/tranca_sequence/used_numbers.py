"""Reads from `tranca_numbers` which values of a counter are on documents."""

from __future__ import annotations

from odoo.sql_db import Cursor

from .counters import Counter, digits_of

# A counter's key begins with its name. This jumps through the index from key to key, which works with any collation.
_KEYS = """WITH RECURSIVE all_keys (key) AS (
        SELECT min(counter) FROM tranca_numbers
        UNION ALL SELECT (SELECT min(counter) FROM tranca_numbers WHERE counter > key) FROM all_keys WHERE key IS NOT NULL
    ), keys AS (SELECT key FROM all_keys WHERE starts_with(key, %s))"""


def last(cr: Cursor, counter: Counter) -> int:
    """Returns the largest used value, whose row is never pruned. If none was used, it is the value before the first one."""
    largest = "SELECT max(serial_no) FROM tranca_numbers WHERE counter = key AND aborted = 0"
    cr.execute(f"{_KEYS} SELECT max(({largest})) FROM keys", [counter.name])
    (value,) = cr.fetchone()
    return counter.first_value - 1 if value is None else int(value)


def among(cr: Cursor, counter: Counter, values: set[int]) -> set[int]:
    cr.execute(
        f"{_KEYS} SELECT serial_no FROM keys JOIN tranca_numbers ON counter = key WHERE aborted = 0 AND serial_no = ANY(%s)",
        [counter.name, [digits_of(value) for value in values]],
    )
    return {int(value) for (value,) in cr.fetchall()}
