"""The database drivers and frameworks of Python, as an application sets them up. Each one imports only what it needs."""

from __future__ import annotations

import asyncio
import functools
import glob
import os
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from importlib import import_module
from typing import Any, NamedTuple

from tranca import Client, DrawnNumber, DrawnNumbers, Numbers, Sequence

env = os.environ
POOL = int(env["ERP_POOL"])
POOL_TIMEOUT_S = 300
IS_POSTGRESQL = env["ERP_ENGINE"] == "postgresql"
HOME = (int(env["ERP_PORT"]), env["ERP_DATABASE"])


class Tools(NamedTuple):
    """What the steps of an act have inside their transaction."""

    connection: Any
    draw: Callable[[Sequence], DrawnNumber]
    draw_many: Callable[[Sequence, int], DrawnNumbers]
    savepoint: Callable[[], Any]


@contextmanager
def sql_savepoint(connection: Any) -> Iterator[None]:
    connection.cursor().execute("SAVEPOINT own")
    try:
        yield
    except Exception:
        connection.cursor().execute("ROLLBACK TO SAVEPOINT own")
        raise


def access(port: int, database: str) -> dict[str, Any]:
    name = "dbname" if IS_POSTGRESQL else "database"
    return {"host": env["ERP_HOST"], "port": port, "user": env["ERP_USER"], "password": env["ERP_PASSWORD"], name: database}


class Stack:
    def __init__(self) -> None:
        self.source_at = functools.cache(self.open)

    def open(self, port: int, database: str) -> Any:
        """What `Client.numbers` gets."""
        raise NotImplementedError

    def start(self, tranca: Client) -> None:
        self.numbers(tranca)

    def numbers(self, tranca: Client) -> Numbers:
        return tranca.numbers(self.source_at(*HOME))

    def close_pool(self) -> None:
        """A stack without a pool has nothing to close."""

    @contextmanager
    def take(self, at: dict[str, Any] | None, autocommit: bool = False) -> Iterator[Any]:
        with self.lease(self.source_at(*(HOME if at is None else (at["port"], at["database"])))) as connection:
            self.set_autocommit(connection, autocommit)
            try:
                yield connection
            finally:
                with suppress(Exception):  # It is broken.
                    connection.rollback()
                    self.set_autocommit(connection, False)

    @contextmanager
    def lease(self, source: Any) -> Iterator[Any]:
        connection = source() if callable(source) else source.getconn()
        try:
            yield connection
        finally:
            with suppress(Exception):  # It is broken.
                connection.close() if callable(source) else source.putconn(connection)

    def set_autocommit(self, connection: Any, is_on: bool) -> None:
        if callable(connection.autocommit):
            connection.autocommit(is_on)
        else:
            connection.autocommit = is_on

    def savepoint(self, connection: Any) -> Any:
        return sql_savepoint(connection)

    def framework(self, tranca: Client) -> Any:
        """A transaction that a framework begins and ends. None: the stack has no framework."""
        return None


class Psycopg2(Stack):
    def open(self, port: int, database: str) -> Any:
        free = threading.Semaphore(POOL)

        class WaitingPool(import_module("psycopg2.pool").ThreadedConnectionPool):  # type: ignore[misc]
            def getconn(self) -> Any:
                free.acquire()
                try:
                    return super().getconn()
                except Exception:
                    free.release()
                    raise

            def putconn(self, connection: Any) -> None:
                try:
                    super().putconn(connection)
                finally:
                    free.release()

        pool = WaitingPool(0, POOL, **access(port, database))
        # It keeps only this many connections open.
        pool.minconn = POOL
        return pool

    def close_pool(self) -> None:
        self.source_at(*HOME).closeall()


class Psycopg(Stack):
    def open(self, port: int, database: str) -> Any:
        sizes = {"min_size": POOL, "max_size": POOL, "timeout": POOL_TIMEOUT_S}
        return import_module("psycopg_pool").ConnectionPool(kwargs=access(port, database), open=True, **sizes)

    def close_pool(self) -> None:
        self.source_at(*HOME).close()

    def savepoint(self, connection: Any) -> Any:
        return connection.transaction()


class Pyodbc(Stack):
    def open(self, port: int, database: str) -> Any:
        pyodbc: Any = import_module("pyodbc")
        # The pool of ODBC hands out connections that have broken.
        pyodbc.pooling = False
        (driver,) = glob.glob(f"/usr/lib/*/odbc/{'psqlodbcw' if IS_POSTGRESQL else 'libmaodbc'}.so")
        where = f"Server={env['ERP_HOST']};Port={port};Database={database};Uid={env['ERP_USER']};Pwd={env['ERP_PASSWORD']}"
        return lambda: pyodbc.connect(f"Driver={driver};{'Protocol=7.4-0;' if IS_POSTGRESQL else ''}{where}")


class SqlAlchemy(Stack):
    postgresql_url = "postgresql+psycopg2://"

    def open(self, port: int, database: str) -> Any:
        url = self.postgresql_url if IS_POSTGRESQL else "mysql+pymysql://"
        sizes = {"pool_size": POOL, "max_overflow": 0, "pool_timeout": POOL_TIMEOUT_S}
        return import_module("sqlalchemy").create_engine(url, connect_args=access(port, database), future=True, **sizes)

    def close_pool(self) -> None:
        self.source_at(*HOME).dispose()

    def lease(self, source: Any) -> Any:
        return super().lease(source.raw_connection)

    def set_autocommit(self, connection: Any, is_on: bool) -> None:
        super().set_autocommit(connection.dbapi_connection, is_on)

    @contextmanager
    def framework(self, tranca: Client) -> Iterator[Tools]:
        hooks = import_module("tranca.sqlalchemy")
        with import_module("sqlalchemy.orm").Session(self.source_at(*HOME)) as session, session.begin():

            @contextmanager
            def savepoint() -> Iterator[None]:
                with session.begin_nested():
                    # The session sends SAVEPOINT when it needs the connection.
                    session.connection()
                    yield

            draw, draw_many = (functools.partial(one, tranca, session) for one in (hooks.draw, hooks.draw_many))
            yield Tools(session.connection().connection, draw, draw_many, savepoint)


class SqlAlchemy2(SqlAlchemy):
    postgresql_url = "postgresql+psycopg://"


class Django(Stack):
    def __init__(self) -> None:
        super().__init__()
        django: Any = import_module("django")
        database = {name.upper(): value for name, value in access(*HOME).items()}
        database.update(NAME=HOME[1], ENGINE=f"django.db.backends.{'postgresql' if IS_POSTGRESQL else 'mysql'}")
        if env["ERP_ENGINE"] == "sqlite":
            database = {"NAME": HOME[1], "ENGINE": "django.db.backends.sqlite3"}
        elif not IS_POSTGRESQL:
            pymysql: Any = import_module("pymysql")
            # Django asks for a version of mysqlclient.
            pymysql.version_info = (2, 2, 1, "final", 0)
            pymysql.install_as_MySQLdb()
            database["OPTIONS"] = {"isolation_level": None}
        elif django.VERSION >= (5, 1):
            database["OPTIONS"] = {"pool": {"min_size": POOL, "max_size": POOL, "timeout": POOL_TIMEOUT_S}}
        import_module("django.conf").settings.configure(DATABASES={"default": database})
        django.setup()
        self._db: Any = import_module("django.db")
        self._hooks: Any = import_module("tranca.django")

    def open(self, port: int, database: str) -> Any:
        def connect() -> Any:
            connection = self._db.connections.create_connection("default")
            if (port, database) != HOME:
                connection.settings_dict = {**connection.settings_dict, "PORT": port, "NAME": database, "OPTIONS": {}}
            return connection

        return connect

    def start(self, tranca: Client) -> None:
        async def load_application() -> None:
            self._opened = self._hooks.open_numbers(tranca)

        # As a server for ASGI does.
        asyncio.run(load_application())

    def numbers(self, tranca: Client) -> Numbers:
        numbers: Numbers = self._opened
        return numbers

    def set_autocommit(self, connection: Any, is_on: bool) -> None:
        connection.set_autocommit(is_on)

    @contextmanager
    def framework(self, tranca: Client) -> Iterator[Tools]:
        atomic = import_module("django.db.transaction").atomic
        with self.lease(lambda: self._db.connections["default"]) as connection, atomic():
            draw, draw_many = (functools.partial(one, tranca) for one in (self._hooks.draw, self._hooks.draw_many))
            yield Tools(connection, draw, draw_many, atomic)


STACKS: dict[str, type[Stack]] = {
    "psycopg2": Psycopg2,
    "psycopg": Psycopg,
    "pyodbc": Pyodbc,
    "sqlalchemy": SqlAlchemy,
    "sqlalchemy2": SqlAlchemy2,
    "django": Django,
}
