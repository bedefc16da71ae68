"""The methods that the module expects in Tryton. It refuses to start with other sources, which might bypass it without an
error."""

from __future__ import annotations

import inspect
from collections.abc import Iterable
from pkgutil import resolve_name
from typing import Any, NamedTuple

import tranca
import trytond

SERIES = ".".join(trytond.__version__.split(".")[:2])
SUPPORTED = ("6.0", "7.0")
# In later series, these methods of a sequence give numbers without `_get_sequence`.
BYPASSES = ("get_many", "_get_many")


class Hook(NamedTuple):
    """A method that the module overrides. `caller` is the code of Tryton that must use it."""

    path: str
    parameters: str
    caller: str | None = None


CORE = [
    Hook("ir.sequence:SequenceStrict.get", "self, _lock"),
    Hook("ir.sequence:SequenceStrict._get_sequence", "sequence", "ir.sequence:Sequence.get"),
    Hook("ir.sequence:SequenceStrict.get_number_next", "self, name"),
    Hook("ir.sequence:SequenceStrict.create", "vlist"),
    Hook("ir.sequence:SequenceStrict.write", "args", "ir.sequence:Sequence._get_sequence"),
    Hook("res.user:User.get_login", "login, parameters", "security:login"),
    Hook("ir.session:Session.check", "user, key, domain", "security:check"),
    Hook("ir.cron:Cron.run", "db_name"),
    Hook("ir.cron:Cron.run_once", "cls, crons", "ir.cron:Cron.run"),
    Hook("ir.cron:Cron.compute_next_call", "self, now", "ir.cron:Cron.run"),
    Hook("transaction:Transaction.join", "self, datamanager"),
    Hook("transaction:Transaction.atexit", "self, func, args, kwargs"),
]
INVOICE = [
    Hook("ir.sequence:SequenceStrict.lock", "cls, records", "ir.sequence:Sequence.get"),
    Hook("modules.account_invoice.invoice:Invoice.post", "invoices"),
    Hook(
        "modules.account_invoice.invoice:Invoice.get_next_number",
        "self, pattern",
        "modules.account_invoice.invoice:Invoice.set_number",
    ),
]


def check_tryton() -> None:
    if SERIES not in SUPPORTED:
        raise unsupported(f"its series is {SERIES}, expected {' or '.join(SUPPORTED)}")
    check(CORE)
    check_sequence(_find("ir.sequence:SequenceStrict"))


def check(hooks: Iterable[Hook]) -> None:
    for path, expected, caller in hooks:
        parameters = ", ".join(inspect.signature(_find(path)).parameters)
        if parameters != expected:
            raise unsupported(f"{path} takes ({parameters}), expected ({expected})")
        if caller is not None and path.rpartition(".")[2] not in inspect.unwrap(_find(caller)).__code__.co_names:
            raise unsupported(f"{caller} does not call {path}")


def check_sequence(model: type) -> None:
    for name in BYPASSES:
        if hasattr(model, name):
            raise unsupported(f"ir.sequence.strict has the method {name}, which could give numbers without Tranca")


def unsupported(cause: str) -> tranca.TrancaError:
    return tranca.TrancaError("unsupportedTryton", f"the module tranca does not fit this Tryton {trytond.__version__}: {cause}")


def _find(path: str) -> Any:
    try:
        return resolve_name(f"trytond.{path}")
    except (ImportError, AttributeError) as error:
        raise unsupported(f"{path} is missing") from error
