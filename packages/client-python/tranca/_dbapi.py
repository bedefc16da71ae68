"""Runs statements on a DB-API connection of any driver."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from typing import Any, Protocol


class Connection(Protocol):
    """The part of a DB-API connection that the client uses."""

    def cursor(self) -> Any: ...
    def commit(self) -> Any: ...
    def rollback(self) -> Any: ...
    def close(self) -> Any: ...


Connect = Callable[[], Connection]


def query(connection: Connection, sql: str) -> list[tuple[Any, ...]]:
    """The rows. A statement without a result gives an empty list."""
    with closing(connection.cursor()) as cursor:
        cursor.execute(sql)
        rows = [] if cursor.description is None else cursor.fetchall()
        # The application may have asked its driver for rows that are dictionaries.
        return [tuple(row.values() if isinstance(row, dict) else row) for row in rows]


@contextmanager
def short_transaction(connection: Connection) -> Iterator[None]:
    """Commits at the end of the block, also after a read: an open transaction would keep an old snapshot."""
    try:
        yield
        connection.commit()
    except BaseException:
        with suppress(Exception):  # The first error says more.
            connection.rollback()
        raise


def is_autocommit(connection: Connection) -> bool:
    """DB-API has no standard for this, so these are the names of sqlite3, psycopg, pyodbc, oracledb and MySQL's drivers."""
    if hasattr(connection, "get_autocommit"):
        return bool(connection.get_autocommit())
    mode = getattr(connection, "autocommit", None)
    if isinstance(mode, bool):
        return mode
    return hasattr(connection, "in_transaction") and getattr(connection, "isolation_level", "") is None


def has_begun(connection: Connection) -> bool:
    """Whether the driver knows of an open transaction. After an explicit BEGIN, autocommit does not apply."""
    status = getattr(getattr(connection, "info", None), "transaction_status", 0)
    return bool(status or getattr(connection, "in_transaction", False))
