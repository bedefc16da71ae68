"""Strict sequences take their numbers from Tranca, inside Tryton's transaction.

Tryton's lock on the row of the sequence stays, and so does its counter. The lock lets Tryton compare an invoice's date with all
earlier invoices. The counter tells Tranca where to continue, so no invoice gets a smaller number than an earlier one.
"""

# Tryton's pool gives these classes their bases at run time.
# mypy: disable-error-code="misc,attr-defined,call-arg"

from __future__ import annotations

import secrets
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import tranca
from trytond import backend
from trytond.config import config
from trytond.exceptions import UserError
from trytond.i18n import gettext
from trytond.model import fields
from trytond.pool import PoolMeta
from trytond.transaction import Transaction

from . import cluster

# Tryton's counter is an integer of 32 bits. Prefix, suffix and padding stay Tryton's.
WIDTH = 10
SPEC = tranca.spec(width=WIDTH, start="0" * WIDTH)
IDLE_TIMEOUT_S = 60


class SequenceStrict(metaclass=PoolMeta):
    __name__ = "ir.sequence.strict"

    tranca_series = fields.Char("Tranca Series", readonly=True, help="Changes when the sequence begins to count again.")

    @classmethod
    def __register__(cls, module: str) -> None:
        super().__register__(module)
        if not backend.TableHandler.table_exist("tranca_numbers"):
            cursor = Transaction().connection.cursor()
            for statement in tranca.table_statements():
                cursor.execute(statement)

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
        for sequences, values in zip(args[::2], args[1::2]):
            restarted = [sequence for sequence in sequences if _counts_again(sequence, values)]
            if restarted:
                super().write(restarted, _new_series())
        super().write(*args)

    def get(self, _lock: bool = True) -> Any:
        if self.type == "incremental":
            # A server that is cut off from the cluster must wait here, where it does not hold the lock that all servers need.
            with _as_user_error(self):
                client = cluster.client(Transaction().database.name)
                client.request("session.get", session=client.session)
            _limit_idle_time()
        return super().get(_lock=_lock)

    @classmethod
    def _get_sequence(cls, sequence: Any) -> Any:
        if sequence.type == "incremental":
            number = _draw(sequence)
            if number != sequence.number_next_internal:
                # This is no change by a user, so it does not go through `write` above.
                super().write([sequence], {"number_next_internal": number})
        return super()._get_sequence(cls(sequence.id))


def _draw(sequence: Any) -> int:
    """Tranca counts by one, so its value is the number divided by the increment."""
    number_next, increment = sequence.number_next_internal, sequence.number_increment
    if number_next is None or number_next < 0 or not increment or increment < 0:
        raise UserError(gettext("tranca.msg_not_counting_up", sequence=sequence.rec_name, next=number_next, increment=increment))
    steps, remainder = divmod(number_next, increment)
    transaction = Transaction()
    database = transaction.database.name
    with _as_user_error(sequence):
        counter = cluster.client(database).owner("sequences").sequence(sequence.tranca_name, spec=SPEC)
        after = f"{steps - 1:0{WIDTH}}" if steps > 0 else ""
        number = cluster.numbers(database).draw(transaction.connection, counter, after)
    transaction.atexit(number.settle)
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
