"""Whether a number has come back because a stored document has it. The text of an error only says where to look."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Literal, NamedTuple

from . import _tuning
from ._dbapi import Connection, query, short_transaction, texts
from ._dialects import Dialect
from ._driver_errors import violation_of
from ._threads import log

# A value that can be looked for. Other signs would need each engine's and each driver's escapes. An error shows `null` for no
# value, and three dots at the end of one that is cut short.
_PLAIN_VALUE = re.compile(r"(?!null$|.*\.{3}$)[\w ./#-]*")

# `numberStored`: a document has the number, so the cluster sets it aside.
# `numberKey`: a violated key has the number, and no look explains why. If that happens again, the cluster passes over it.
# `keyViolated`: a key was violated, perhaps by the number in another form.
# `other`: no key was violated, or a look has shown that the number is not the cause.
Cause = Literal["numberStored", "numberKey", "keyViolated", "other"]


class _KeyLook(NamedTuple):
    """The result of a look into one unique key: how many columns the key has, and the row with the error's values, if any."""

    columns: int
    row: list[str] | None


class Failure:
    """What the error that has ended a transaction says about unique keys."""

    def __init__(self, error: BaseException, dialect: Dialect) -> None:
        self._dialect = dialect
        self.violation = violation_of(error, dialect)[:_tuning.MESSAGE_MAX]
        found = re.search(dialect.key_values, self.violation) if dialect.key_values else None
        self._key = found[1] if found else ""

    def suspects(self, value: str, can_ask: bool = False) -> bool:
        """Whether a look may find this number stored. `can_ask`: its sequence has `has_document`."""
        if not self._key:
            return can_ask and bool(self.violation)
        # The key may have the number without its leading zeros, as an integer column does.
        return value in self._key or re.search(rf"(?<!\d)0*{value.lstrip('0')}(?!\d)", self._key) is not None

    def cause(self, connection: Connection, text: str, value: str, companions: list[str], scope: list[str]) -> Cause:
        if not self.violation:
            return "other"
        is_named = not companions and any(re.search(rf"[(' -]{re.escape(one)} *[)',-]", self.violation) for one in (text, value))
        unexplained: Cause = "numberKey" if is_named else "keyViolated"
        if not self._key:
            return unexplained
        # A key without the number proves nothing: the database may have cut it short, or store the number in another form.
        if not any(map(self.suspects, [value, *companions])):
            return "keyViolated"

        # A prefix or a company may have the separator.
        key, separator = self._key, self._dialect.key_separator
        for known in (text, *scope):
            key = key.replace(known, known.replace(separator, "\0"))
        values = [part.replace("\0", separator) for part in key.split(separator)]
        looks = self._look_up(connection, values)
        if looks and all(look.row is None for look in looks):
            return "other"
        rows = [look.row for look in looks if look.columns == len(values)]
        if len(rows) != 1 or rows[0] is None or companions:
            return unexplained
        trimmed = [one.strip() for one in values]
        others = [column for column in rows[0] if column not in trimmed]
        is_stored = (text in trimmed or value in trimmed) and not any(_is_recent_number(one, text, value) for one in others)
        return "numberStored" if is_stored else unexplained

    def _look_up(self, connection: Connection, values: list[str]) -> list[_KeyLook]:
        """Looks into each unique key that the message may be about. Empty: nobody can look."""
        if not self._dialect.unique_keys or len(values) > _tuning.KEY_VALUES_MAX or not all(map(_PLAIN_VALUE.fullmatch, values)):
            return []
        names = _list_of(re.findall(r"\w+", self.violation, re.ASCII))
        with suppress(Exception), short_transaction(connection):  # The user may lack the right to read.
            keys = query(connection, self._dialect.unique_keys.format(count=len(values), names=names, key=self._key))
            if len(keys) <= _tuning.KEYS_MAX:
                return [self._look_into(connection, start, int(columns), values) for start, columns in map(texts, keys)]
        return []

    def _look_into(self, connection: Connection, start: str, columns: int, values: list[str]) -> _KeyLook:
        rows = ", ".join(f"({_list_of(row)})" for row in _divide(values, columns, self._dialect.key_separator))
        found = query(connection, f"{start} IN ({rows}) LIMIT 1")
        return _KeyLook(columns, [str(column).strip() for column in found[0]] if found else None)


def _divide(values: list[str], columns: int, separator: str) -> list[list[str]]:
    """All ways to join neighboring values so that `columns` are left."""
    if columns == 1:
        return [[separator.join(values)]]
    sizes = range(1, len(values) - columns + 2)
    return [[separator.join(values[:size]), *rest] for size in sizes for rest in _divide(values[size:], columns - 1, separator)]


def _is_recent_number(column: str, text: str, value: str) -> bool:
    """Whether a column has a number that the counter has issued shortly before.

    Its row is then probably the document of that number, and the violated key is another one, such as the number of its order.
    """
    start, ending = column[: -len(value)], column[-len(value) :]
    is_prefix = start + value == text or not re.search(r"[\d.]$", start)
    is_earlier = len(ending) == len(value) and re.fullmatch(r"[0-9][0-9A-Z]*", ending) is not None and ending < value
    # Numbers with letters have no such distance, so all earlier ones count.
    return is_prefix and is_earlier and not ((value + ending).isdigit() and int(value) - int(ending) > _tuning.RECENT_MAX)


def ask(connection: Connection, has_document: Callable[[], object]) -> Cause | None:
    """Asks `has_document` whether a stored document has the number. Returns None if that function fails."""
    try:
        with short_transaction(connection):
            answer = has_document()
        # A cursor without rows would otherwise count as a yes.
        if not isinstance(answer, bool):
            raise TypeError(f"its result is of the type {type(answer).__name__}, expected True or False")
    except Exception as error:  # The number returns all the same.
        log.warning("has_document has failed: %r", error)
        return None
    return "numberStored" if answer else "other"


def _list_of(words: Iterable[str]) -> str:
    return ", ".join(f"'{one}'" for one in words)
