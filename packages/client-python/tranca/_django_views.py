"""Decorators that put a lock around a Django view, and around the transaction of `ATOMIC_REQUESTS`."""

from __future__ import annotations

import asyncio
import functools
import inspect
import math
import re
from collections.abc import Callable, Iterable
from contextlib import ExitStack
from datetime import timedelta
from typing import Any, TypeVar, Union, cast

from asgiref import sync
from django.core.exceptions import BadRequest, ImproperlyConfigured, PermissionDenied
from django.db import connections, transaction

from ._connector import USER_BYTES_MAX
from ._django_numbers import has_event_loop
from ._django_settings import connector, setting
from ._durations import Duration, to_ms
from ._lock_lease import TTL_MS as LEASE_MIN_MS
from ._user_lease import UserLease
from .owner import list_of_names

# The default wait for a lock. It is short, because a waiting request occupies a worker.
WAIT = timedelta(seconds=3)
LEASE_DURATION = timedelta(minutes=10)
TOKEN_FIELD = "lease_token"
TOKEN_HEADER = "Tranca-Lease-Token"
SAVED = (302, 303)
ENDS_EARLY = "the lock would end before this async view runs: put the decorator around the result of as_view()"

_View = TypeVar("_View", bound=Callable[..., Any])
Names = Union[str, Iterable[str], Callable[..., Union[str, Iterable[str]]]]


def locked(names: Names, *, wait_ms: Duration = WAIT, **options: Any) -> Callable[[_View], _View]:
    """Runs the view and its transaction inside a lock. `names` is one name or a list, in which `{order_id}` stands for that
    argument of the view. It may also be a function that gets the view's arguments, and returns the names. The other arguments
    are those of `Connector.lock`."""

    def guard(request: Any, filled: list[str], run_view: Callable[[], Any]) -> Any:
        user = _name_of(request).encode()[:USER_BYTES_MAX].decode(errors="ignore")
        with connector().lock(filled, wait_ms=wait_ms, **{"user": user, **options}):
            return run_view()

    return _around_view(names, guard)


def editing(names: Names, *, duration_ms: Duration = LEASE_DURATION) -> Callable[[_View], _View]:
    """For the view of a form. GET and HEAD take or renew the signed-in user's lease of `names`, which are as in `locked`. Any
    other method saves: the view and its transaction run under that lease, or do not run if the user has lost it. If the view
    then redirects, as Django's do after a successful save, the lease ends.

    The view gets `request.lease`, and `request.lease_token`, which its form must send back in the field `lease_token`."""

    def guard(request: Any, filled: list[str], run_view: Callable[[], Any]) -> Any:
        if not _name_of(request):
            # This module can be imported only after Django has loaded its applications.
            from django.contrib.auth.views import redirect_to_login

            return redirect_to_login(request.get_full_path())
        request.lease = lease_of(request, filled)
        if request.method in ("GET", "HEAD"):
            return _show_form(request, duration_ms, run_view)
        request.lease_token = request.headers.get(TOKEN_HEADER) or request.POST.get(TOKEN_FIELD, "")
        if not re.fullmatch(r"[1-9][0-9]{0,14}", request.lease_token):
            raise BadRequest(f"expected the page's request.lease_token in the field {TOKEN_FIELD} or in the header {TOKEN_HEADER}")
        with request.lease.save(request.lease_token):
            response = run_view()
            if response.status_code in SAVED:
                request.lease.release()
            return response

    return _around_view(names, guard)


def _show_form(request: Any, duration_ms: Duration, run_view: Callable[[], Any]) -> Any:
    """A user who gets an error or a redirect instead of the form does not keep a lease that this request has begun."""
    lease = request.lease
    lease.acquire(duration_ms)
    # A template could print a number with separators of thousands.
    request.lease_token = str(lease.token)
    if lease.until_ms - lease.since_ms > max(math.ceil(to_ms(duration_ms)), LEASE_MIN_MS):
        return run_view()

    def release_unless_shown(make_page: Callable[[], Any]) -> Any:
        is_shown = False
        try:
            page = make_page()
            is_shown = page.status_code < 300 or page.status_code == 304
            return page
        finally:
            if not is_shown:
                lease.release()

    response = release_unless_shown(run_view)
    # Django renders the template of a class-based view only after the view and the middleware have returned.
    if not getattr(response, "is_rendered", True):
        response.render = functools.partial(release_unless_shown, response.render)
    return response


def lease_of(request: Any, names: str | Iterable[str]) -> UserLease:
    """Returns the signed-in user's lease of these names, for `take_over`, `holder` and `release`. The call takes nothing."""
    if "application" not in setting():
        raise ImproperlyConfigured('an edit lock needs the key "application" in TRANCA: a name that all servers of this site share')
    if not (user := _name_of(request)):
        raise PermissionDenied("an edit lock needs a signed-in user")
    return connector().lock_lease(names, application=setting()["application"], user=user)


def _name_of(request: Any) -> str:
    user = getattr(request, "user", None)
    return str(user.get_username()) if user is not None and user.is_authenticated else ""


class _AllAliases(set[str]):
    """As a view's `_non_atomic_requests`, it makes Django begin no transaction. A `non_atomic_requests` above our decorator still
    adds its alias to the items."""

    def __contains__(self, alias: object) -> bool:
        return True


def _around_view(names: Names, guard: Callable[[Any, list[str], Callable[[], Any]], Any]) -> Callable[[_View], _View]:
    """`guard` gets the request, the lock's names, and a function that runs the view in its transactions."""
    patterns = names if callable(names) else list_of_names(names)

    def decorate(view: Any) -> Any:
        # Before version 3.6, asgiref marks its functions as asyncio does.
        is_async = (getattr(sync, "iscoroutinefunction", None) or asyncio.iscoroutinefunction)(view)
        inner, outer = getattr(view, "_non_atomic_requests", ()), _AllAliases()

        def run_view(*args: Any, **kwargs: Any) -> Any:
            with ExitStack() as transactions:
                for alias in connections:
                    if connections.settings[alias]["ATOMIC_REQUESTS"] and alias not in inner and alias not in list(outer):
                        transactions.enter_context(transaction.atomic(alias))
                response = (sync.async_to_sync(view) if is_async else view)(*args, **kwargs)
            # The method `dispatch` of an async class-based view is a plain function that returns a coroutine.
            if inspect.iscoroutine(response):
                response.close()
                raise TypeError(ENDS_EARLY)
            return response

        def run(request: Any, *args: Any, **kwargs: Any) -> Any:
            if has_event_loop():
                raise TypeError(ENDS_EARLY)
            if callable(patterns):
                filled = list_of_names(patterns(request, *args, **kwargs))
            else:
                filled = [pattern.format(*args, **kwargs) for pattern in patterns]
            return guard(request, filled, functools.partial(run_view, request, *args, **kwargs))

        async def run_on_thread(*args: Any, **kwargs: Any) -> Any:
            # Django runs the queries of an async view on this same thread, so they are inside the lock and the transaction.
            return await sync.sync_to_async(run, thread_sensitive=True)(*args, **kwargs)

        wrapper = functools.wraps(view)(run_on_thread if is_async else run)
        vars(wrapper)["_non_atomic_requests"] = outer
        return wrapper

    return cast(Callable[[_View], _View], decorate)
