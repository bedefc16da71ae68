"""What an error of a database driver says. DB-API has no standard for its code."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ._dialects import ERROR_CODES, Dialect

CAUSES_MAX = 8

# SQLite has no code for a missing table, and some drivers of SQL Server and Oracle keep only the message.
_NO_TABLE = re.compile(r"no such table|Invalid object name|ORA-00942")
# The drivers of SQLite agree only on the text.
_DUPLICATE_KEY = "UNIQUE constraint failed"
# pyodbc appends the engine's code and the name of the call.
_ODBC_CODE = re.compile(r"\((\d+)\) \(SQL\w+\)")


def is_write_refused(error: BaseException, dialect: Dialect) -> bool:
    """Whether the database has answered that it takes no such write. It then has no row of it, and holds no lock."""
    return any(_has_code(one, dialect, "writeRefused") or _NO_TABLE.search(_message_of(one)) for one in _layers_of(error))


def is_table_too_new(error: BaseException, dialect: Dialect) -> bool:
    """Whether InnoDB refuses a read because the table is younger than the snapshot. So that transaction has lasted."""
    return any(_has_code(one, dialect, "tableTooNew") for one in _layers_of(error))


def violation_of(error: BaseException, dialect: Dialect) -> str:
    """Returns the database's message about a violated unique key, or an empty text for any other error."""
    found = [one for one in _layers_of(error) if _has_code(one, dialect, "duplicateKey") or _DUPLICATE_KEY in _message_of(one)]
    return _ODBC_CODE.sub("", _message_of(found[-1])) if found else ""


def summary_of(error: BaseException) -> str:
    """The driver's message in one line, without the credentials of a URL or a connection string."""
    *_, cause = _layers_of(error)
    return " ".join(re.sub(r"(?i)(?<=//)\S*@|(password|pwd)\s*=.*", "", _message_of(cause)).split()) or type(cause).__name__


def _layers_of(error: BaseException | None) -> Iterator[BaseException]:
    """A framework may have wrapped the driver's error."""
    for _ in range(CAUSES_MAX):
        if error is None:
            return
        yield error
        error = error.__cause__


def _message_of(error: BaseException) -> str:
    """Many drivers have the code as first argument, and the message as second."""
    return str(error.args[1] if len(error.args) > 1 else error)


def _has_code(error: BaseException, dialect: Dialect, kind: str) -> bool:
    first = error.args[0] if error.args else None
    numbers = [first] if isinstance(first, int) else _ODBC_CODE.findall(_message_of(error))
    form = {"sqlserver": "MSSQL-{}", "oracle": "ORA-{:05}"}.get(dialect.name, "{}")
    codes = [getattr(error, name, None) for name in ("pgcode", "sqlstate", "errno", "sqlite_errorname")]
    codes += [form.format(int(number)) for number in numbers]
    codes.append(first if isinstance(first, str) else getattr(first, "full_code", None))
    return any(str(code) in ERROR_CODES[kind] for code in codes)
