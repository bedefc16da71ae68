"""The mistakes that would lose a number, or put it on two documents. Each error names its cure."""

from __future__ import annotations

from collections.abc import Iterable

from .errors import TrancaError

_FORGET = "DELETE FROM tranca_numbers WHERE counter IN ('#server', '#catalog', '#schema'"


class NotInTransaction(TrancaError, ValueError):
    """Programs also catch it as a ValueError."""

    def __init__(self, problem: str = "autocommit is on and no transaction has begun") -> None:
        cure = "draw inside the transaction of the document, on its connection"
        message = f"connection: {problem}, so the number would not roll back with its document: {cure}"
        super().__init__("notInTransaction", message)


class TransactionEnded(TrancaError, ValueError):
    """Programs also catch it as a ValueError."""

    def __init__(self, what: str) -> None:
        super().__init__("invalid", f"{what} was called after the end of its transaction")


def nested_transaction() -> TrancaError:
    cure = "use the draw of the outer one, or numbers.draw"
    return TrancaError("nestedTransaction", f"transaction was called inside another transaction: {cure}")


def shared_connection() -> TrancaError:
    cure = "give client.numbers a pool, or a function that opens a new connection"
    return TrancaError("sharedConnection", f"a connection of the library is in the application's transaction: {cure}")


def transaction_failed(cause: Exception) -> TrancaError:
    cure = "do not swallow its errors, and repeat all of it"
    return TrancaError("transactionLost", f"the transaction cannot commit ({str(cause).strip()}): {cure}")


def transaction_lost() -> TrancaError:
    problem = "the transaction of the draw has ended early, by a deadlock, DDL, or a COMMIT or ROLLBACK of the program"
    cure = (
        "unless its document is stored, repeat the whole transaction, never one statement. "
        "tranca sequence reconcile settles its numbers in doubt"
    )
    return TrancaError("transactionLost", f"{problem}: {cure}")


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
