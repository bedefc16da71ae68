"""The mistakes that would lose a number, or put it on two documents. Each error names its cure."""

from __future__ import annotations

from collections.abc import Iterable

from ._dialects import MISTAKES
from .errors import TrancaError

_FORGET = "DELETE FROM tranca_numbers WHERE counter IN ('#server', '#catalog', '#schema'"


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


def wrong_database(part: str, found: str, expected: Iterable[str]) -> TrancaError:
    problem = f"this connection has the {part} {found!r}, and the numbers belong to {_quoted(expected)}"
    cure = f"open them once for each database and schema. After a move or a failover, run: {_FORGET})"
    return TrancaError("wrongDatabase", f"{problem}: {cure}")


def database_copied(part: str, found: str, expected: Iterable[str]) -> TrancaError:
    problem = f"tranca_numbers was made in the {part} {_quoted(expected)}, and is in {found!r} now"
    moved = f"If the database was moved, restored or has failed over, run: {_FORGET})"
    copied = f"If it is a copy that lives beside its original, run: {_FORGET}, '#database')"
    return TrancaError("databaseCopied", f"{problem}.\n{moved}\n{copied}")


def _quoted(texts: Iterable[str]) -> str:
    return " or ".join(map(repr, sorted(texts)))
