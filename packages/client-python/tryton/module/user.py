"""A sign-in needs a license unit."""

# Tryton's pool gives these classes their bases at run time.
# mypy: disable-error-code="misc,attr-defined,call-arg"

from __future__ import annotations

from typing import Any

import tranca
from trytond.exceptions import UserError
from trytond.i18n import gettext
from trytond.pool import PoolMeta
from trytond.transaction import Transaction

from . import licenses


class User(metaclass=PoolMeta):
    __name__ = "res.user"

    @classmethod
    def get_login(cls, login: str, parameters: dict[str, Any]) -> Any:
        user_id = super().get_login(login, parameters)
        units = licenses.of_database(Transaction().database.name)
        if user_id and units is not None:
            # Another method of authentication may accept other spellings of the login.
            login = cls(user_id).login
            try:
                units.sign_in(login)
            except tranca.TrancaError as error:
                raise _explain(login, error) from error
        return user_id


class Session(metaclass=PoolMeta):
    __name__ = "ir.session"

    @classmethod
    def check(cls, user: int, key: str, domain: Any = None) -> Any:
        # After a restart nobody may sign in for a long time, so any request starts the thread that holds the units.
        licenses.of_database(Transaction().database.name)
        return super().check(user, key, domain=domain)


def _explain(login: str, error: tranca.TrancaError) -> UserError:
    if isinstance(error, tranca.Refused) and licenses.is_denial(error):
        # A cluster that keeps no refusals gives no ticket.
        ticket = error.detail.get("ticket", "-")
        message = gettext("tranca.msg_license_refused", login=login, cause=error.code, ticket=ticket)
        return UserError(message, error.detail.get("url", ""))
    return UserError(gettext("tranca.msg_license_failed", login=login), str(error))
