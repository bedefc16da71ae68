"""With the setting `side_by_side`, customer invoices of one day are posted side by side: see `turns`."""

# Tryton's pool gives these classes their bases at run time.
# mypy: disable-error-code="misc,attr-defined,call-arg"

from __future__ import annotations

from collections.abc import Callable
from contextvars import ContextVar
from functools import wraps
from typing import Any

from trytond.config import config
from trytond.pool import PoolMeta

from . import hooks, sequence, turns
from .context import using

# The invoices of the outermost call of `post`.
_posted: ContextVar[list[Any] | None] = ContextVar("posted", default=None)


def _in_turn(post: Callable[[list[Any]], Any]) -> Callable[[list[Any]], Any]:
    """Tryton repeats a request that fails here, but not one that fails at its COMMIT."""

    @wraps(post)
    def post_in_turn(invoices: list[Any]) -> Any:
        if _posted.get() is not None:
            return post(invoices)
        with using(_posted, list(invoices)):
            result = post(invoices)
        turns.wait()
        return result

    return post_in_turn


class Invoice(metaclass=PoolMeta):
    __name__ = "account.invoice"

    @classmethod
    def __setup__(cls) -> None:
        super().__setup__()
        hooks.check(hooks.INVOICE)
        # What later modules add to `post` then also runs side by side.
        rpc = cls.__rpc__["post"]
        rpc.decorator = rpc.decorator or _in_turn

    @classmethod
    def post(cls, invoices: list[Any]) -> Any:
        return _in_turn(super().post)(invoices)

    def get_next_number(self, pattern: Any = None) -> Any:
        if self.type != "out" or not config.getboolean("tranca", "side_by_side", default=False):
            return super().get_next_number(pattern=pattern)
        # Two transactions with several numbers each could wait for each other.
        with using(sequence.document, sequence.Document(self.invoice_date, may_share=_posted.get() == [self])):
            return super().get_next_number(pattern=pattern)
