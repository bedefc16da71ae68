"""What the client reads about a server before it writes there. A row that is written on a replica can stop its replication."""

from __future__ import annotations

from contextlib import suppress
from typing import NamedTuple

from ._dbapi import Connection, query, short_transaction, texts
from ._dialects import Dialect
from ._mistakes import describe
from .errors import TrancaError


class Server(NamedTuple):
    is_read_only: bool
    address: str
    catalog: str


def is_file(dialect: Dialect) -> bool:
    """A file of SQLite has no replica, so a read is never old. And a write on another connection fails each transaction that has
    read before it. So the library reads where it would write on a server."""
    return dialect.name == "sqlite"


def must_be_writable(connection: Connection, dialect: Dialect) -> Server:
    """Raises an error if the server is read-only. A failed write would not show that, because such a server may let a privileged
    user write."""
    server = _read_server(connection, dialect)
    if server.is_read_only:
        raise TrancaError(*describe("readOnly", server.address))
    return server


def must_be_primary(connection: Connection, dialect: Dialect) -> None:
    """For a server that the table has not recorded."""
    server = _read_server(connection, dialect)
    if server.is_read_only or _read(connection, dialect.is_replica) == ("1",):
        raise TrancaError(*describe("replica", server.address))


class Timeline:
    """A server that cannot be named fails the check, because it may be another one."""

    def __init__(self) -> None:
        self._is_hidden = False

    def read(self, connection: Connection, dialect: Dialect) -> str:
        if not dialect.timeline:
            return "-"
        row = None if self._is_hidden else _read(connection, dialect.timeline)
        if row is None:
            with short_transaction(connection):
                row = texts(query(connection, dialect.started or dialect.timeline)[0])
            self._is_hidden = True
        return row[0]


def _read_server(connection: Connection, dialect: Dialect) -> Server:
    is_read_only, address, catalog = _read(connection, dialect.server) or ("0", "-", "-")
    return Server(is_read_only == "1", address, catalog)


def _read(connection: Connection, sql: str) -> tuple[str, ...] | None:
    """None: the engine has no such statement, or this user or a hosted edition does not get an answer."""
    if sql:
        with suppress(Exception), short_transaction(connection):
            return texts(query(connection, sql)[0])
    return None
