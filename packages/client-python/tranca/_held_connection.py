"""The connection of a draw, after its transaction has ended.

A caller of `settle` may still hold it, and it may be the last one of the pool. Or the caller has given it back, and another thread
has it now. So the library uses it only if the driver or the pool can show that this is safe.
"""

from __future__ import annotations

from typing import Any

from ._dbapi import Connection, has_begun, with_literals
from ._table import Row, Table


class HeldConnection:
    def __init__(self, connection: Any, pool: Any) -> None:
        """Create the object during the draw. `pool` is the argument of `Client.numbers`."""
        self._connection = connection
        self._pool = pool
        self._key = self._key_in_pool()

    def _key_in_pool(self) -> object:
        """Returns the connection's key in a pool of psycopg2, which gives it a new key each time that it is taken."""
        return getattr(self._pool, "_rused", {}).get(id(self._connection))

    def is_pool_exhausted(self) -> bool:
        """Returns True if a pool of psycopg 3 has no free connection. `take` cannot return the connections of such a pool."""
        return hasattr(self._pool, "get_stats") and self._pool.get_stats().get("pool_available") == 0

    def take(self) -> Connection | None:
        """The driver's connection, if the caller still holds it and has begun no further transaction."""
        connection = self._connection
        if hasattr(connection, "in_atomic_block"):
            # Each thread of Django has its own object, which drops the driver's connection when it is closed.
            connection.validate_thread_sharing()
            driver = None if connection.in_atomic_block else connection.connection
        elif hasattr(connection, "dbapi_connection"):
            # SQLAlchemy's wrapper also drops the driver's connection when it is closed.
            driver = connection.dbapi_connection
        else:
            driver = connection if self._key is not None and self._key == self._key_in_pool() else None
        return None if driver is None or has_begun(driver) else driver

    def present_of(self, table: Table, rows: list[Row]) -> list[Row] | None:
        """Returns those of the rows that the table has, or None if this connection cannot be asked."""
        if hasattr(self._connection, "pgconn") and not hasattr(self._connection, "dbapi_connection"):
            return self._ask_psycopg(table, rows)
        connection = self.take()
        if connection is None:
            return None
        return table.committed_of(connection, rows)

    def _ask_psycopg(self, table: Table, rows: list[Row]) -> list[Row] | None:
        """Reads the rows on a connection of psycopg 3, whose pool does not show who has it. Under the connection's lock, a read
        outside a transaction disturbs no user."""
        connection = self._connection
        if not connection.lock.acquire(blocking=False):
            return None
        try:
            if connection.pgconn.transaction_status != 0:
                return None
            results = [connection.pgconn.exec_(with_literals(table.dialect.has_row, row.values).encode()) for row in rows]
            return [row for at, row in enumerate(rows) if int(results[at].get_value(0, 0)) > 0]
        finally:
            connection.lock.release()
