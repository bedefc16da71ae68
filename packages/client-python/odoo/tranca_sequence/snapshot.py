"""Odoo's transactions see the database as it was at their first statement. A hand-over must also see later commits."""

from collections.abc import Iterator
from contextlib import contextmanager

from odoo.sql_db import Cursor, db_connect


@contextmanager
def newest_snapshot(cr: Cursor) -> Iterator[Cursor]:
    with db_connect(cr.dbname).cursor() as newest:
        # PostgreSQL would not see a deadlock with the caller's own transaction.
        newest.execute("SET LOCAL lock_timeout = '5s'")
        yield newest
