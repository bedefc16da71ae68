"""The mistakes that would lose a number, or put it on two documents. Each error names its cure."""

from __future__ import annotations

import json
from collections.abc import Iterable

from ._dialects import MISTAKES
from .errors import TrancaError

_FORGET = "DELETE FROM tranca_numbers WHERE counter IN ('#server', '#catalog', '#schema'"
_TEST_COPY = "If it is a copy for tests, run: tranca sequence copy --from PRODUCTION_NAMESPACE -n TEST_NAMESPACE -- QUERY_TOOL"


def describe(name: str, detail: str = "") -> tuple[str, str]:
    """The code and the message that all clients have."""
    code, text = MISTAKES[name]
    return code, text.replace("{}", detail)


class NotInTransaction(TrancaError, ValueError):
    """Programs also catch it as a ValueError."""

    def __init__(self, problem: str = "autocommit is on and no transaction has begun") -> None:
        code, message = describe("notInTransaction")
        super().__init__(code, f"{message} ({problem})")


class TransactionEnded(TrancaError, ValueError):
    """Programs also catch it as a ValueError."""

    def __init__(self, what: str) -> None:
        super().__init__(*describe("transactionEnded", what))


def nested_transaction() -> TrancaError:
    return TrancaError(*describe("nestedTransaction"))


def shared_connection() -> TrancaError:
    return TrancaError(*describe("sharedConnection"))


def transaction_failed(cause: Exception) -> TrancaError:
    return TrancaError(*describe("transactionFailed", str(cause).strip()))


def transaction_lost() -> TrancaError:
    return TrancaError(*describe("transactionLost"))


def unread_row() -> TrancaError:
    return TrancaError("database", "a row that was just written cannot be read: do reads go to a replica?")


def wrong_database(part: str, found: str, expected: Iterable[str]) -> TrancaError:
    problem = f"this connection has the {part} {_quoted([found])}, and the numbers belong to {_quoted(expected)}"
    cure = f"open them once for each database and schema. After a move, run: {_FORGET})"
    return TrancaError("wrongDatabase", f"{problem}: {cure}")


def database_copied(part: str, found: str, expected: Iterable[str]) -> TrancaError:
    problem = f"tranca_numbers was made in the {part} {_quoted(expected)}, and is in {_quoted([found])} now"
    moved = f"If it has replaced its original, by a move, a restore or a failover, run: {_FORGET})"
    copied = f"If it is a second database for real documents, run: {_FORGET}, '#database')"
    return TrancaError("databaseCopied", f"{problem}.\n{_TEST_COPY}\n{moved}\n{copied}")


def original_in_use(database: int) -> TrancaError:
    """A physical copy is in the place of its original."""
    problem = f"another database with the id {database} is in use, and this tranca_numbers lacks its latest rows"
    original = "If this is the real one, stop the programs of the other one, and start again"
    return TrancaError("databaseCopied", f"{problem}.\n{_TEST_COPY}\n{original}")


def _quoted(texts: Iterable[str]) -> str:
    return " or ".join(json.dumps(text, ensure_ascii=False) for text in sorted(texts))
