"""Strict sequences take their numbers from Tranca, inside Tryton's transaction.

Tryton's counter stays. It tells Tranca where to continue, so no document gets a smaller number than an earlier one. Tryton's
lock on the row of the sequence stays too, except for customer invoices of one day: see `turns`.
"""

# Tryton's pool gives these classes their bases at run time.
# mypy: disable-error-code="misc,attr-defined,call-arg"

from __future__ import annotations

import datetime
import secrets
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any

import tranca
from trytond import backend
from trytond.config import config
from trytond.exceptions import UserError
from trytond.i18n import gettext
from trytond.model import dualmethod, fields
from trytond.pool import PoolMeta
from trytond.transaction import Transaction

from . import cluster, hooks, turns
from .commit import CommitHook
from .context import using
from .turns import Access

# Tryton's counter is an integer of 32 bits. Prefix, suffix and padding stay Tryton's.
WIDTH = 10
IDLE_TIMEOUT_S = 60


@dataclass(frozen=True)
class Document:
    """The document that asks for a number. Only a customer invoice has a date."""

    date: datetime.date | None = None
    may_share: bool = False


@dataclass
class _Call:
    """One call of `get`."""

    access: Access = Access.ROW
    date: datetime.date | None = None
    has_drawn: bool = False


document: ContextVar[Document | None] = ContextVar("document", default=None)
_call: ContextVar[_Call | None] = ContextVar("call", default=None)


class SequenceStrict(metaclass=PoolMeta):
    __name__ = "ir.sequence.strict"

    tranca_series = fields.Char("Tranca Series", readonly=True, help="Changes when the sequence begins to count again.")

    @classmethod
    def __post_setup__(cls) -> None:
        super().__post_setup__()
        hooks.check_sequence(cls)

    @classmethod
    def __register__(cls, module: str) -> None:
        super().__register__(module)
        if not backend.TableHandler.table_exist("tranca_numbers"):
            cursor = Transaction().connection.cursor()
            for statement in tranca.table_statements():
                cursor.execute(statement)
        turns.create_tables()

    @property
    def tranca_name(self) -> str:
        """The name of this sequence in the cluster."""
        return f"strict-{self.id}-{self.tranca_series}" if self.tranca_series else f"strict-{self.id}"

    @classmethod
    def create(cls, vlist: list[dict[str, Any]]) -> Any:
        # A database that was created again has the same ids, and must not continue the old counters.
        return super().create([{**values, **_new_series()} for values in vlist])

    @classmethod
    def write(cls, *args: Any) -> None:
        if _is_in_open_day() and all(set(values) == {"number_next_internal"} for values in args[1::2]):
            return
        for sequences, values in zip(args[::2], args[1::2]):
            for sequence in sequences:
                cls._close_day(sequence)
            restarted = [sequence for sequence in sequences if _counts_again(sequence, values)]
            if restarted:
                super().write(restarted, _new_series())
        super().write(*args)

    @dualmethod
    def lock(cls, records: list[Any] | None = None) -> None:
        if not _is_in_open_day():
            super().lock(records)

    def get_number_next(self, name: str) -> Any:
        return turns.next_in_snapshot(self) if self.type == "incremental" else super().get_number_next(name)

    def get(self, _lock: bool = True) -> Any:
        if self.type != "incremental":
            with using(_call, None):
                return super().get(_lock=_lock)
        # A server that is cut off from the cluster must wait here, where it does not hold the lock that all servers need.
        with _as_user_error(self):
            client = cluster.client(Transaction().database.name)
            client.request("session.get", session=client.session)
        _limit_idle_time()
        asking = document.get() or Document()
        call = _Call(turns.enter(self, asking.date, asking.may_share), asking.date)
        with using(_call, call):
            text = super().get(_lock=_lock)
        if not call.has_drawn:
            raise hooks.unsupported(f"another module has made the number {text} without Tranca")
        return text

    @classmethod
    def _get_sequence(cls, sequence: Any) -> Any:
        if sequence.type != "incremental":
            return super()._get_sequence(sequence)
        call = _call.get() or _Call()
        call.has_drawn = True
        if call.access is Access.ROW:
            cls._close_day(sequence)
            sequence = cls(sequence.id)
        is_shared = call.access is Access.SHARED
        expected = turns.next_committed(sequence) if call.access is Access.ALONE else turns.next_in_snapshot(sequence)
        number = _draw(sequence, expected, is_alone=not is_shared)
        # The numbers of an open day follow each other. After a gap, the day is opened again.
        if is_shared or (call.access is Access.ALONE and number == expected):
            turns.take(sequence, number, expected)
            return super()._get_sequence(cls(sequence.id, number_next_internal=number))
        call.access = Access.ROW
        cls._close_day(sequence)
        if number != expected:
            # This is no change by a user, so it does not go through `write` above.
            super().write([sequence], {"number_next_internal": number})
        text = super()._get_sequence(cls(sequence.id))
        if call.date is not None:
            turns.open_day(sequence, call.date)
        return text

    @classmethod
    def _close_day(cls, sequence: Any) -> None:
        number = turns.close_day(sequence)
        if number is not None:
            super().write([sequence], {"number_next_internal": number})


def _is_in_open_day() -> bool:
    """Whether Tryton is making a number for which the row of the sequence is neither locked nor changed."""
    call = _call.get()
    return call is not None and call.access is not Access.ROW


def _draw(sequence: Any, number_next: int | None, is_alone: bool) -> int:
    """Tranca counts by one, so its value is the number divided by the increment."""
    increment = sequence.number_increment
    if number_next is None or number_next < 0 or not increment or increment < 0:
        raise UserError(gettext("tranca.msg_not_counting_up", sequence=sequence.rec_name, next=number_next, increment=increment))
    steps, remainder = divmod(number_next, increment)
    last = f"{steps - 1:0{WIDTH}}" if steps > 0 else ""
    # A new counter begins at the start if it has no seed, or a seed of zero.
    spec = tranca.spec(width=WIDTH, start=f"{min(steps, 1):0{WIDTH}}")
    # A draw with `after` needs no seed, and follows a next number that a user has raised.
    after, seed = (last, None) if is_alone else (None, last or None)
    transaction = Transaction()
    database = transaction.database.name
    with _as_user_error(sequence):
        counter = cluster.client(database).owner("sequences").sequence(sequence.tranca_name, spec=spec, seed=seed)
        number = cluster.numbers(database).draw(transaction.connection, counter, after)
    hook = transaction.join(CommitHook())
    hook.numbers.append(number)
    transaction.atexit(hook.settle, number)
    return int(number.value) * int(increment) + int(remainder)


def _counts_again(sequence: Any, values: dict[str, Any]) -> bool:
    """A counter of Tranca never goes back. A smaller next number, or other steps, need a new one."""
    before, increment = sequence.number_next_internal, sequence.number_increment
    after = values.get("number_next", values.get("number_next_internal", before))
    if values.get("number_increment", increment) != increment:
        return True
    return after is not None and before is not None and after < before


def _new_series() -> dict[str, str]:
    return {"tranca_series": secrets.token_hex(4)}


def _limit_idle_time() -> None:
    """PostgreSQL ends the transaction of a frozen server, and so frees the sequence for the other servers."""
    seconds = config.getint("tranca", "idle_timeout", default=IDLE_TIMEOUT_S)
    if backend.name == "postgresql" and seconds > 0:
        Transaction().connection.cursor().execute(f"SET LOCAL idle_in_transaction_session_timeout = {seconds * 1000}")


@contextmanager
def _as_user_error(sequence: Any) -> Iterator[None]:
    # The name is read first: after a long wait, the database may have ended the transaction.
    message = gettext("tranca.msg_no_number", sequence=sequence.rec_name)
    try:
        yield
    except tranca.TrancaError as error:
        raise UserError(message, str(error)) from error
