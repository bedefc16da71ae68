"""Gives a server a working client at any time: in each process that it forks, and after a lost session."""

from __future__ import annotations

import os
import threading
from collections.abc import Iterable
from concurrent.futures import Future
from typing import Any

from .client import Client


class Connector:
    """Has the arguments of `connect`, and connects at the first `client()`. It may be created before a fork."""

    def __init__(self, addresses: str | Iterable[str], namespace: str, **options: Any) -> None:
        self._addresses = addresses if isinstance(addresses, str) else list(addresses)
        self._namespace = namespace
        self._options = options
        self._processes: dict[int, _Process] = {}

    def client(self) -> Client:
        """The client of this process. After a lost session it is a new one, which holds nothing of the old one.

        Threads that ask at the same time share one attempt, and its error.
        """
        process = self._process()
        with process.lock:
            attempt = process.attempt
            is_mine = attempt is None or _has_ended(attempt)
            if attempt is None or is_mine:
                attempt = process.attempt = Future()
        if is_mine:
            try:
                attempt.set_result(Client(self._addresses, self._namespace, **self._options))
            except BaseException as error:  # `result()` raises it in each waiting thread.
                attempt.set_exception(error)
        return attempt.result()

    def close(self) -> None:
        """Closes the client of this process. The next `client()` connects again."""
        attempt = self._process().attempt
        if attempt is not None and attempt.exception() is None:
            attempt.result().close()

    def _process(self) -> _Process:
        # A child must not use the parent's connection, nor a lock that a thread of the parent held during the fork.
        return self._processes.setdefault(os.getpid(), _Process())


class _Process:
    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.attempt: Future[Client] | None = None


def _has_ended(attempt: Future[Client]) -> bool:
    return attempt.done() and (attempt.exception() is not None or attempt.result().remaining_ms == 0)
