"""The connection on which the client settles numbers."""

from __future__ import annotations

from collections import deque
from contextlib import suppress
from typing import Any

import psycopg2
from odoo.sql_db import connection_info_for

from . import settings
from .library import tranca


class Pool:
    """Keeps one connection. Odoo's own pool must be empty when the server forks, so a background thread cannot use it."""

    def __init__(self, database: str, table_id: str) -> None:
        self._database = database
        self._table_id = table_id
        self._idle: deque[Any] = deque(maxlen=1)

    def getconn(self) -> Any:
        with suppress(IndexError, psycopg2.Error):  # There is none, or the server has closed it.
            connection = self._idle.pop()
            # The first call may only read the server's last message.
            connection.poll()
            connection.poll()
            return connection
        connection = psycopg2.connect(**connection_info_for(self._database)[1])
        with connection:
            found = settings.read(connection)
        if found.is_original and found.database == self._table_id:
            return connection
        connection.close()
        raise tranca.TrancaError("wrongDatabase", f"another database has taken the name {self._database}")

    def putconn(self, connection: Any) -> None:
        connection.rollback()
        self._idle.append(connection)
