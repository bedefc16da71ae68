"""Runs statements on a DB-API connection of any driver, and asks the driver what DB-API has no standard for."""

from __future__ import annotations

import re
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing, contextmanager, suppress
from functools import lru_cache
from typing import Any, Protocol, Union

STATEMENT_TIMEOUT_MS = 1_000
SQLITE_BUSY_MS = 100

_PARAMETER = re.compile(r":(\w+)")
_PLACEHOLDERS = {"qmark": "?", "format": "%s", "numeric": ":{at}", "named": ":{name}", "pyformat": "%({name})s"}
_DRIVERS = ("psycopg", "psycopg2", "pymysql", "MySQLdb", "pyodbc", "sqlite3")

Values = Mapping[str, Union[str, int]]


class Connection(Protocol):
    """The part of a DB-API connection that the client uses."""

    def cursor(self) -> Any: ...
    def commit(self) -> Any: ...
    def rollback(self) -> Any: ...
    def close(self) -> Any: ...


Connect = Callable[[], Connection]


def query(connection: Connection, sql: str, values: Values | None = None) -> list[tuple[Any, ...]]:
    """Runs a statement and returns its rows, or an empty list if it has no result. Each `:name` is bound to one of the values."""
    with closing(connection.cursor()) as cursor:
        _ask_for_tuples(cursor)
        _run(cursor, sql, values)
        rows = [] if cursor.description is None else cursor.fetchall()
        # The application may have asked its driver for rows that are dictionaries.
        return [tuple(row.values() if isinstance(row, Mapping) else row) for row in rows]


def execute(connection: Connection, sql: str, values: Values | None = None) -> int | None:
    """Runs a statement. Returns how many rows it has changed, or None if the driver does not say."""
    with closing(connection.cursor()) as cursor:
        _run(cursor, sql, values)
        count = getattr(cursor, "rowcount", None)
        return count if isinstance(count, int) and count >= 0 else None


def texts(row: Sequence[object]) -> tuple[str, ...]:
    return tuple((value.decode() if isinstance(value, (bytes, bytearray)) else str(value)).strip() for value in row)


def with_literals(sql: str, values: Values) -> str:
    return _PARAMETER.sub(lambda found: literal(values[found[1]]), sql)


def with_positions(sql: str) -> tuple[str, list[str]]:
    """Returns the statement with PostgreSQL's placeholders `$1`, `$2` and so on, and the names that they stand for."""
    names = list(dict.fromkeys(_PARAMETER.findall(sql)))
    return _PARAMETER.sub(lambda found: f"${names.index(found[1]) + 1}", sql), names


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


def driver_of(connection: Any) -> Any:
    """Returns the driver's own connection inside a connection of Django or of SQLAlchemy's pool. Those wrappers do not pass
    settings on."""
    if hasattr(connection, "in_atomic_block"):
        connection.ensure_connection()
        return connection.connection
    return getattr(connection, "dbapi_connection", None) or connection


def discard(connection: Any) -> None:
    """Closes the driver's connection, so that the server ends its transaction and no pool hands it out again."""
    with suppress(Exception):  # It is broken already.
        if hasattr(connection, "invalidate"):
            connection.invalidate()
        else:
            (connection.connection if hasattr(connection, "in_atomic_block") else connection).close()


def is_bare(connection: object) -> bool:
    """Whether it is a known driver's own connection, whose `close` gives it to no other user."""
    return type(connection).__module__.partition(".")[0] in _DRIVERS and getattr(connection, "_pool", None) is None


def is_autocommit(connection: Connection) -> bool:
    """Returns True if autocommit is on. It knows the attributes of sqlite3, psycopg, pyodbc, oracledb, pymssql, MySQL's drivers
    and Django."""
    if hasattr(connection, "get_autocommit"):
        return bool(connection.get_autocommit())
    for name in ("autocommit", "autocommit_state"):
        if isinstance(mode := getattr(connection, name, None), bool):
            return mode
    return _is_sqlite(connection) and getattr(connection, "isolation_level", "") is None


def has_begun(connection: Connection) -> bool:
    """Whether the driver knows of an open transaction. After an explicit BEGIN, autocommit does not apply."""
    connection = driver_of(connection)
    status = getattr(getattr(connection, "info", None), "transaction_status", 0)
    # The lowest bit of MySQL's status flags shows an open transaction.
    flags = getattr(connection, "server_status", 0)
    return bool(status or getattr(connection, "in_transaction", False) or (isinstance(flags, int) and flags & 1))


def is_known_idle(connection: Connection) -> bool:
    """Returns True if psycopg knows, without a statement, that no transaction is open. It is False for Django, whose blocks may
    begin before the driver's transaction."""
    if hasattr(connection, "in_atomic_block"):
        return False
    return getattr(getattr(driver_of(connection), "info", None), "transaction_status", None) == 0


def is_always_in_transaction(connection: Connection, engine: str) -> bool:
    """Returns True if the driver begins the next transaction at once. An open transaction then does not show that the application
    has work in it."""
    if _is_sqlite(connection):
        return getattr(connection, "autocommit", None) is False
    return engine == "sqlserver" and not is_autocommit(connection)


def has_transaction_blocks(connection: Connection) -> bool:
    """Returns True for psycopg 3. Its `connection.transaction()` sets a savepoint only if a transaction has begun, and otherwise
    commits."""
    return hasattr(driver_of(connection), "pgconn")


@contextmanager
def autocommit(connection: Connection, is_on: bool) -> Iterator[None]:
    """Turns autocommit on or off for the block. It rolls back before it restores the old mode, because that change could commit
    an open transaction."""
    driver = driver_of(connection)
    if is_autocommit(driver) == is_on:
        yield
        return
    name = "autocommit"
    before: object = not is_on
    wanted: object = is_on
    if _is_sqlite(driver) and not isinstance(getattr(driver, "autocommit", None), bool):
        name, before, wanted = "isolation_level", driver.isolation_level, None if is_on else "DEFERRED"
    setter = driver.autocommit if callable(getattr(driver, "autocommit", None)) else lambda mode: setattr(driver, name, mode)
    setter(wanted)
    try:
        yield
    finally:
        with suppress(Exception):  # The connection is broken, and its pool will notice.
            driver.rollback()
            setter(before)


@contextmanager
def time_limit(connection: Connection, limit_ms: int = STATEMENT_TIMEOUT_MS) -> Iterator[None]:
    """Limits each statement of the block, for the engines whose SQL cannot: SQLite, python-oracledb and pyodbc."""
    driver = driver_of(connection)
    if _is_sqlite(driver):
        ((before,),) = query(driver, "PRAGMA busy_timeout")
        query(driver, f"PRAGMA busy_timeout = {SQLITE_BUSY_MS}")
        try:
            yield
        finally:
            query(driver, f"PRAGMA busy_timeout = {before:d}")
        return
    limits = {"call_timeout": limit_ms, "timeout": limit_ms // 1000}
    settings = {name: getattr(driver, name) for name in limits if isinstance(getattr(driver, name, None), int)}
    try:
        for name in settings:
            with suppress(Exception):  # PostgreSQL's driver for ODBC refuses it. The SQL of that engine has its own limit.
                setattr(driver, name, limits[name])
        yield
    finally:
        with suppress(Exception):  # The connection is broken, and its pool will notice.
            for name, before in settings.items():
                setattr(driver, name, before)


def _is_sqlite(connection: object) -> bool:
    return hasattr(connection, "total_changes") and hasattr(connection, "in_transaction")


def _ask_for_tuples(cursor: Any) -> None:
    """Makes the cursor return tuples. A cursor of sqlite3 or psycopg 3 inherits the row factory of its connection."""
    if hasattr(cursor, "pgresult"):
        cursor.row_factory = lambda _: tuple
    elif getattr(cursor, "row_factory", None) is not None and _is_sqlite(getattr(cursor, "connection", None)):
        cursor.row_factory = None


def _run(cursor: Any, sql: str, values: Values | None) -> None:
    cursor.execute(*_bound(cursor, sql, values))
    driver: Any = getattr(cursor, "connection", None)
    if getattr(getattr(driver, "pgconn", None), "pipeline_status", 0):
        # In a pipeline of psycopg 3, the results arrive at the end of a nested one.
        with driver.pipeline():
            pass


def _bound(cursor: object, sql: str, values: Values | None) -> tuple[Any, ...]:
    """Returns the arguments for the cursor's `execute`."""
    if values is None:
        return (sql,)
    kind: type = type(cursor)
    style, text, names = _translated(kind, sql)
    if style is None or not names:
        return (with_literals(sql, values),)
    return text, {name: values[name] for name in names} if "{name}" in _PLACEHOLDERS[style] else tuple(map(values.get, names))


@lru_cache(maxsize=256)
def _translated(cursor: type, sql: str) -> tuple[str | None, str, list[str]]:
    """The style of the cursor's placeholders, the statement in that style, and the names of its parameters."""
    style, names = _paramstyle(cursor), _PARAMETER.findall(sql)
    if style is None:
        return None, sql, names
    places = iter(range(1, len(names) + 1))
    return style, _PARAMETER.sub(lambda found: _PLACEHOLDERS[style].format(at=next(places), name=found[1]), sql), names


def _paramstyle(cursor: type) -> str | None:
    """Returns the `paramstyle` of the module that defines the cursor's class or one of its base classes. Returns None if it is
    unknown."""
    for kind in cursor.__mro__:
        module = kind.__module__
        if kind.__name__ == "RawCursor":
            # This cursor of psycopg 3 has PostgreSQL's own placeholders.
            return None
        if module.startswith("django."):
            return "format"
        while module:
            style = getattr(sys.modules.get(module), "paramstyle", None)
            if isinstance(style, str) and style in _PLACEHOLDERS:
                return style
            module = module.rpartition(".")[0]
    return None


def literal(value: str | int) -> str:
    if isinstance(value, int):
        return f"{value:d}"
    if re.fullmatch(r"[A-Za-z0-9_./#-]*", value) is None:
        raise ValueError(f"{value!r} cannot be a key of tranca_numbers: expected letters, digits and _./#-")
    return f"'{value}'"
