"""The middleware: it takes the seat of the signed-in user, and answers Tranca's errors."""

from __future__ import annotations

import os
from collections.abc import Callable
from datetime import timedelta
from typing import Any, TypeVar

from django.contrib.auth.signals import user_logged_out
from django.core.exceptions import ImproperlyConfigured
from django.db import DEFAULT_DB_ALIAS
from django.utils.deprecation import MiddlewareMixin
from django.utils.module_loading import import_string

from ._django_numbers import open_numbers
from ._django_refusals import response_to
from ._django_settings import connector, setting
from ._durations import Duration
from ._seat import Seat
from ._threads import log
from .errors import TrancaError

SEAT_DURATION = timedelta(minutes=30)

_View = TypeVar("_View", bound=Callable[..., Any])


class TrancaMiddleware(MiddlewareMixin):
    """Takes the seat before each view. A refused license becomes the status 403, a busy or lost lock 409, and an outage 503.

    Under ASGI, Django runs these hooks on the request's thread, so they do not block the event loop."""

    def __init__(self, get_response: Callable[[Any], Any]) -> None:
        super().__init__(get_response)
        # A wrong setting should stop the server's start. Making the connector does not connect.
        connector()
        user_logged_out.connect(_end_seat)
        self._opened_in_process = 0

    def process_view(self, request: Any, view: Any, *_: object) -> Any:
        if "seat" in setting() and not _is_exempt(request, view):
            if not hasattr(request, "user"):
                raise ImproperlyConfigured('TRANCA has a "seat", expected AuthenticationMiddleware in MIDDLEWARE')
            if request.user.is_authenticated and (found := _seat_of(request, request.user)) is not None:
                seat, duration = found
                try:
                    request.seat = seat.acquire(duration)
                except TrancaError as error:
                    if (response := self.process_exception(request, error)) is None:
                        raise
                    return response
        if self._opened_in_process != os.getpid():
            self._opened_in_process = os.getpid()
            _open_databases()
        return None

    def process_exception(self, request: Any, error: Exception) -> Any:
        response = response_to(request, error) if isinstance(error, TrancaError) else None
        if response is not None and response.status_code == 503:
            log.warning("%r gets the status 503: %s", request.path, error)
        return response


def seat_exempt(view: _View) -> _View:
    """Marks a view that a signed-in user may use without a seat, such as your own view for signing out."""
    vars(view)["tranca_seat_exempt"] = True
    return view


def _is_exempt(request: Any, view: Any) -> bool:
    """Returns True if the view needs no seat. A user who gets no seat must still be able to sign out, or to sign in as somebody
    else."""
    # These views can be imported only after Django has loaded its applications.
    from django.contrib.auth.views import LoginView, LogoutView

    is_auth_view = issubclass(getattr(view, "view_class", object), (LoginView, LogoutView))
    return is_auth_view or request.resolver_match.url_name in ("login", "logout") or hasattr(view, "tranca_seat_exempt")


def _seat_of(request: Any, user: Any) -> tuple[Seat, Duration] | None:
    terms = setting().get("seat")
    if isinstance(terms, str):
        terms = import_string(terms)(request)
    if terms is None:
        return None
    rest = dict(terms)
    duration, what = rest.pop("duration_ms", SEAT_DURATION), rest.pop("product" if "product" in rest else "feature", None)
    return connector().seat(what, user=str(user.get_username()), **rest), duration


def _end_seat(request: Any, user: Any, **_: object) -> None:
    """Ends the seat at a sign-out. The user is signed out even if the cluster does not answer."""
    try:
        if user is not None and (found := _seat_of(request, user)) is not None:
            found[0].release()
    except TrancaError as error:
        log.warning("the seat of %r stays until its time is over: %s", user.get_username(), error)


def _open_databases() -> None:
    """Opens the table of numbers early. A first draw would open it too, but inside its transaction, where SQLite and MySQL cannot
    use a new table."""
    for alias in setting().get("databases", [DEFAULT_DB_ALIAS]):
        try:
            open_numbers(connector(), alias)
        except TrancaError as error:
            log.warning("draws in the database %r will fail: %s", alias, error)
