"""Whether a number has come back because a stored document has it. The text of an error only says where to look."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Literal

from ._dbapi import Connection, query, short_transaction, texts
from ._dialects import Dialect
from ._driver_errors import violation_of
from ._threads import log

# MariaDB names no table, so several keys may have the name in its error.
KEYS_MAX = 20
MESSAGE_MAX = 2_000
# Other values would need each engine's and each driver's escapes.
_PLAIN_VALUE = re.compile(r"[\w ./#-]*")

# `numberKey`: a key of the number, alone or with company and branch, whose row nobody could look for.
Cause = Literal["numberStored", "numberKey", "keyViolated", "other"]


class Failure:
    """What the error that has ended a transaction says about unique keys."""

    def __init__(self, error: BaseException, dialect: Dialect) -> None:
        self._dialect = dialect
        self.violation = violation_of(error, dialect)[:MESSAGE_MAX]
        found = re.search(dialect.key_values, self.violation) if dialect.key_values else None
        self._key = found[1] if found else ""

    def suspects(self, value: str, can_ask: bool = False) -> bool:
        """Whether a look may find this number stored. `can_ask`: its sequence has `has_document`."""
        return value.lstrip("0") in self._key if self._key else can_ask and bool(self.violation)

    def cause(self, connection: Connection, text: str, value: str, companions: list[str], scope: list[str]) -> Cause:
        if not self._key:
            return "keyViolated" if self.violation else "other"
        if not any(map(self.suspects, [value, *companions])):
            return "other"
        # A prefix or a company may have the separator.
        key, separator = self._key, self._dialect.key_separator
        for known in (text, *scope):
            key = key.replace(known, known.replace(separator, "\0"))
        values = [part.replace("\0", separator).strip() for part in key.split(separator)]
        found = self._look_up(connection, values)
        if found and not any(found):
            return "other"
        others = [one for one in values if one not in (text, value)]
        if others == values or companions:
            return "keyViolated"
        if len(found) == 1:
            return "numberStored"
        return "numberKey" if len(others) <= len(scope) and set(others) <= set(scope) else "keyViolated"

    def _look_up(self, connection: Connection, values: list[str]) -> list[bool]:
        """For each unique key that the message may name: whether a row has these values. Empty: nobody can look."""
        if self._dialect.unique_keys and all(map(_PLAIN_VALUE.fullmatch, values)):
            names = _list_of(re.findall(r"\w+", self.violation, re.ASCII))
            with suppress(Exception), short_transaction(connection):  # The user may lack the right to read.
                keys = query(connection, self._dialect.unique_keys.format(count=len(values), names=names))
                if len(keys) <= KEYS_MAX:
                    return [bool(query(connection, f"{texts(key)[0]} = ({_list_of(values)}) LIMIT 1")) for key in keys]
        return []


def ask(connection: Connection, has_document: Callable[[], object]) -> Cause | None:
    """None: the application's function has failed."""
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
