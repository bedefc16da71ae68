"""Stops and resumes Odoo's own counter of a sequence or date range: a column, or a sequence of PostgreSQL."""

from odoo.exceptions import ConcurrencyError
from odoo.models import Model
from psycopg2.errors import SerializationFailure

from .snapshot import newest_snapshot


def stop(record: Model) -> int:
    """Stops Odoo's counter, and returns its next number. The caller must have locked out the draws of other transactions."""
    cr, sequence = record.env.cr, record._tranca_sequence()
    if sequence.implementation != "standard":
        return _newest_number(record)
    name, step = _name_of(record), sequence.number_increment
    # Each ALTER makes `nextval` wait until this transaction ends.
    cr.execute(f"ALTER SEQUENCE {name} NO CYCLE; SELECT last_value - CASE WHEN is_called THEN 0 ELSE %s END FROM {name}", [step])
    (last,) = cr.fetchone()
    # An exhausted sequence gives no number to a server that lacks the module. For the column, a trigger does that.
    cr.execute(f"ALTER SEQUENCE {name} MINVALUE %s MAXVALUE %s START %s RESTART; SELECT nextval(%s)", [last - 1, last, last, name])
    return int(last + step)


def resume(record: Model, number: int) -> None:
    if record._tranca_sequence().implementation == "standard":
        record.env.cr.execute(f"ALTER SEQUENCE {_name_of(record)} MINVALUE 1 MAXVALUE %s START 1 RESTART %s", [2**63 - 1, number])
    record.env.cr.execute(f"UPDATE {record._table} SET number_next = %s WHERE id = %s", [number, record.id])
    record.invalidate_recordset(["number_next", "number_next_actual"])


def _newest_number(record: Model) -> int:
    cr, query = record.env.cr, f"SELECT number_next FROM {record._table} WHERE id = %s"
    record.flush_recordset(["number_next"])
    try:
        with cr.savepoint(flush=False):
            cr.execute(f"{query} FOR SHARE", [record.id], log_exceptions=False)
            row = cr.fetchone()
    except SerializationFailure:
        # Others have drawn since the snapshot. Under load, a repeated request would find the same again.
        with newest_snapshot(cr) as newest:
            newest.execute(query, [record.id])
            row = newest.fetchone()
    if row is None:
        raise ConcurrencyError(f"{record} was deleted")
    return int(row[0])


def _name_of(record: Model) -> str:
    return "ir_sequence" + "".join(f"_{part:03}" for part in record._tranca_key() if part)
