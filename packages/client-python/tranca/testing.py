"""Gives the tests of an application a new, empty namespace on a real Tranca server:

    tranca = Connector(*empty_namespace())

    with empty_namespace(products={4000: 5}, date="2026-12-31") as test, Connector(*test) as tranca:
        test.set_date("2027-01-01")

`MemoryConnector` serves unit tests that should start no server.
"""

from __future__ import annotations

import atexit
import datetime
import json
import subprocess
import threading
import uuid
from collections.abc import Mapping
from contextlib import suppress
from typing import Any

from ._memory import MemoryConnector
from .errors import TrancaError

__all__ = ["EmptyNamespace", "MemoryConnector", "empty_namespace"]

# The limit on the separate members (server processes) that may run at one time, each for a single test namespace.
OWN_MEMBERS_MAX = 8
CLOSE_TIMEOUT_S = 60.0


class _Member:
    """A child process that runs `tranca dev --temporary`. It ends when its standard input is closed, so at the latest with
    this process."""

    def __init__(self) -> None:
        # On Windows, the command `tranca` is a batch script, so it must be started through the shell.
        self._child = subprocess.Popen("tranca dev --temporary", shell=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self._lock = threading.Lock()
        greeting = self._read()
        if greeting is None:
            self.close()
            cure = "expected the command tranca on the PATH. If it is there, it has printed the reason"
            raise TrancaError("unreachable", f"tranca dev --temporary did not start: {cure}")
        # Keep the child's object alive until this process exits. If it were garbage-collected, Python would close the child's
        # standard input, and the child would end.
        atexit.register(self._child.poll)
        self.addresses = ",".join(greeting["addresses"])
        self._has_settings = "settings" in greeting

    def configure(self, settings: dict[str, Any]) -> None:
        if not self._has_settings:
            raise TrancaError("levelTooLow", "the command tranca on the PATH is too old for products and date")
        line, answer = f"{json.dumps(settings)}\n".encode(), None
        assert self._child.stdin is not None
        with self._lock, suppress(OSError, ValueError):  # A pipe is broken or closed.
            self._child.stdin.write(line)
            self._child.stdin.flush()
            answer = self._read()
        if answer is None:
            raise TrancaError("unreachable", "tranca dev --temporary has ended")
        if "error" in answer:
            raise TrancaError("invalid", answer["error"])

    def close(self) -> None:
        if self._child.returncode is None:
            self._child.communicate(timeout=CLOSE_TIMEOUT_S)
        atexit.unregister(self._child.poll)

    def _read(self) -> dict[str, Any] | None:
        assert self._child.stdout is not None
        line = self._child.stdout.readline()
        return json.loads(line) if line else None


_lock = threading.Lock()
_shared: list[_Member] = []
_own: set[_Member] = set()


class EmptyNamespace(tuple[str, str]):
    """The address of a member and the name of a namespace: the first two arguments of `Connector`."""

    # The separate member (server process) of this namespace. None if the namespace is on the member that tests share.
    _own_member: _Member | None = None

    def set_date(self, date: str | datetime.date) -> None:
        """Sets the date by which sequences choose their period (such as the year). Timeouts, leases and seats still follow
        the real time."""
        if self._own_member is None:
            raise TrancaError("invalid", "set_date: the member is shared, expected a namespace of empty_namespace(date=...)")
        self._own_member.configure({"date": str(date)})

    def close(self) -> None:
        """Ends the member if it belongs to this namespace alone. Close the connectors first."""
        if self._own_member is not None:
            _own.discard(self._own_member)
            self._own_member.close()

    def __enter__(self) -> EmptyNamespace:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


def empty_namespace(*, products: Mapping[int, int] | None = None, date: str | datetime.date | None = None) -> EmptyNamespace:
    """Returns the address of a real member with a sample license for the product 4000, and the name of a new namespace on it.

    The first call runs `tranca dev --temporary` from the PATH. That member ends with this process.

    With an option, the call starts a member for this namespace alone, which `close` ends. `products` has the number of
    license units of each product, and replaces the sample. `date`, such as "2026-12-31", is the date by which sequences
    choose their period.
    """
    given = {"products": products, "date": None if date is None else str(date)}
    settings = {name: dict(value) if isinstance(value, Mapping) else value for name, value in given.items() if value is not None}
    with _lock:
        if not settings and not _shared:
            _shared.append(_Member())
        member = _start_own_member(settings) if settings else _shared[0]
    namespace = EmptyNamespace((member.addresses, f"test-{uuid.uuid4()}"))
    namespace._own_member = member if settings else None
    return namespace


def _start_own_member(settings: dict[str, Any]) -> _Member:
    if len(_own) >= OWN_MEMBERS_MAX:
        raise TrancaError("invalid", f"{len(_own)} namespaces with options are open, expected fewer: close the earlier ones")
    member = _Member()
    try:
        member.configure(settings)
    except BaseException:
        member.close()
        raise
    _own.add(member)
    return member
