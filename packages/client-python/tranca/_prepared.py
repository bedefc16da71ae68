"""Lets PostgreSQL plan the INSERT of a draw once for each connection of psycopg2. psycopg 3 prepares statements by itself.

The application or its pool may drop prepared statements at any time, with DISCARD ALL or DEALLOCATE ALL, and psycopg2 does not
show that. The EXECUTE of a missing statement would abort the application's transaction. So the same round trip first executes an
empty statement inside a savepoint. That statement was prepared together with the INSERT, and its failure can be rolled back. The
INSERT runs after the savepoint's release, so it starts no subtransaction.
"""

from __future__ import annotations

import secrets
import sys
from typing import Any
from weakref import WeakKeyDictionary

from ._dbapi import Connection, Values, driver_of, has_begun, query, with_positions

# A connection prepares a statement after this many uses, so that a connection for one web request prepares nothing.
PREPARE_AFTER_USES = 5
# After this many uses, the connection checks that it still has the statement. So a pool that resets each connection, as that of
# Odoo does, causes no error in the server's log.
EXECUTE_AFTER_USES = 10
# PostgreSQL's error code `invalid_sql_statement_name`.
UNKNOWN_STATEMENT = "26000"
SAVEPOINT = "tranca_prepared"


class _Statement:
    """The state of one statement on one connection."""

    def __init__(self) -> None:
        self.uses = 0
        self.name = ""
        # The SQL that executes the prepared statement. Empty until the connection has shown that it keeps the statement.
        self.script = ""


class PreparedStatements:
    """Runs the statements of one database. Any thread may use it."""

    def __init__(self) -> None:
        self._statements: WeakKeyDictionary[Any, dict[str, _Statement]] = WeakKeyDictionary()
        # False after any connection has met a pooler or lost a statement. The others come from the same pool, as a rule.
        self._is_worthwhile = True

    def query(self, connection: Connection, sql: str, values: Values) -> list[tuple[Any, ...]]:
        """Runs `sql` like the function `query`, and as a prepared statement where that is possible."""
        driver = driver_of(connection)
        # A savepoint needs a transaction.
        if not (self._is_worthwhile and _is_psycopg2(driver) and (not driver.autocommit or has_begun(driver))):
            return query(connection, sql, values)
        known = self._statements.setdefault(driver, {})
        statement = known.get(sql) or known.setdefault(sql, _Statement())
        if not statement.script:
            rows = query(connection, sql, values)
            self._count_use(driver, sql, statement)
            return rows
        try:
            return query(connection, statement.script, values)
        except Exception as error:  # Django wraps the driver's error in its own.
            if UNKNOWN_STATEMENT not in (getattr(error, "pgcode", None), getattr(error.__cause__, "pgcode", None)):
                raise
        self._is_worthwhile = False
        query(driver, f"ROLLBACK TO {SAVEPOINT}; RELEASE {SAVEPOINT}")
        return query(connection, sql, values)

    def _count_use(self, driver: Any, sql: str, statement: _Statement) -> None:
        """Takes the steps towards EXECUTE. They bypass Django's connection, because an application's tests may count its queries."""
        statement.uses += 1
        if statement.uses == PREPARE_AFTER_USES:
            # A pooler such as PgBouncer changes the server process between transactions. Its handshake has an invented process id.
            if int(query(driver, "SELECT pg_backend_pid()")[0][0]) != driver.get_backend_pid():
                self._is_worthwhile = False
                return
            statement.name = f"tranca_{secrets.token_hex(8)}"
            query(driver, f"PREPARE {statement.name} AS {with_positions(sql)[0]}; PREPARE {statement.name}_probe AS SELECT")
        elif statement.uses == EXECUTE_AFTER_USES:
            probe = f"{statement.name}_probe"
            if not query(driver, "SELECT 1 FROM pg_prepared_statements WHERE name = :name", {"name": probe}):
                self._is_worthwhile = False
                return
            parameters = ", ".join(f":{name}" for name in with_positions(sql)[1])
            statement.script = f"SAVEPOINT {SAVEPOINT}; EXECUTE {probe}; RELEASE {SAVEPOINT}; EXECUTE {statement.name}({parameters})"


def _is_psycopg2(driver: object) -> bool:
    extensions = sys.modules.get("psycopg2.extensions")
    return extensions is not None and issubclass(type(driver), getattr(extensions, "connection", ()))
