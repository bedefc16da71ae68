"""Reads the setting `TRANCA` of a Django project."""

from __future__ import annotations

import atexit
import functools
import inspect
from datetime import timedelta
from typing import Any

from django.conf import settings
from django.core.exceptions import ImproperlyConfigured
from django.utils.module_loading import import_string

from ._connector import Connector
from ._tls import tls
from .client import Client

# gunicorn kills a worker whose request takes 30 seconds, so an outage must be answered well before that.
PATIENCE = timedelta(seconds=10)

_OWN_KEYS = ("application", "connector", "databases", "seat")
_CONNECTOR_KEYS = ("emergency_gateway", "fail_fast", *(name for name in inspect.signature(Client).parameters if name[0] != "_"))

# The connector for each value that the setting has had. Only tests change the setting.
_connectors: dict[str, Connector] = {}


def setting() -> dict[str, Any]:
    given = getattr(settings, "TRANCA", None)
    if not isinstance(given, dict) or not ("connector" in given or given.keys() >= {"addresses", "namespace"}):
        raise ImproperlyConfigured('the setting TRANCA is missing or incomplete, expected {"addresses": ..., "namespace": ...}')
    if unknown := [key for key in given if key not in _OWN_KEYS and key not in _CONNECTOR_KEYS]:
        raise ImproperlyConfigured(f"TRANCA has the key {unknown[0]!r}, expected one of {', '.join(sorted(_OWN_KEYS + _CONNECTOR_KEYS))}")
    if "seat" in given and not _takes_seats(tuple(settings.MIDDLEWARE)):
        raise ImproperlyConfigured('TRANCA has a "seat", expected "tranca.django.TrancaMiddleware" in MIDDLEWARE')
    return given


@functools.cache
def _takes_seats(middleware: tuple[str, ...]) -> bool:
    return any(base.__name__ == "TrancaMiddleware" for name in middleware for base in getattr(import_string(name), "__mro__", ()))


def connector() -> Connector:
    """Returns the connector that the setting `TRANCA` describes. It connects at its first use in each process, also after a
    fork, and is closed when the process exits."""
    given = setting()
    if "connector" in given:
        ready: Connector = given["connector"]
        return ready
    options = {key: value for key, value in given.items() if key not in _OWN_KEYS}
    identity = repr(options)
    if identity not in _connectors:
        if isinstance(options.get("tls"), dict):
            options["tls"] = tls(**options["tls"])
        options.setdefault("patience_ms", PATIENCE)
        _connectors.setdefault(identity, Connector(**options))
    return _connectors[identity]


@atexit.register
def _close_connectors() -> None:
    """Closes the connectors at exit. Otherwise the session of each recycled worker and each command would stay until it
    expires."""
    for one in list(_connectors.values()):
        one.close()
