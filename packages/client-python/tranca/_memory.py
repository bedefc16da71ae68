"""A connector for unit tests. The client's own handles and rules run on a session that answers from memory."""

from __future__ import annotations

import time
from collections.abc import Callable, Mapping
from types import SimpleNamespace
from typing import Any

from ._connector import Connector
from ._durations import Duration, to_ms
from ._holdings import Holding, Holdings
from ._memory_locks import MemoryLocks
from ._memory_numbers import Counters, MemoryNumbers, not_in_memory
from ._memory_seats import MemorySeats
from ._pending import Pending
from ._steps import Steps
from .owner import Owner

Fields = dict[str, Any]


class MemoryConnector(Connector):
    """Has seats, locks, leases and draws, and needs no network. Each object is a cluster of its own, for one process.

    `products` has the number of license units of each product. One unit serves one user of one group. Any other call, and an
    option that this class does not model, raises `invalid`."""

    def __init__(self, *, products: Mapping[int, int] | None = None) -> None:
        super().__init__((), "test")
        self._advanced_ms = 0.0
        self._memory = _Session(MemorySeats({4000: 100} if products is None else products, self._now_ms), MemoryLocks(self._now_ms))
        self._counters = Counters(self._now_ms)

    def advance(self, duration_ms: Duration) -> None:
        """Moves this connector's clock forward. Seats and leases end by that clock, and sequences take their periods from it."""
        if not to_ms(duration_ms) >= 0:
            raise ValueError(f"duration_ms: {duration_ms!r}, expected 0 or more")
        self._advanced_ms += to_ms(duration_ms)

    @property
    def is_connected(self) -> bool:
        return True

    def owner(self, name: str) -> Owner:
        return Owner(self._memory, name)

    def numbers(self, connect: Any) -> Any:
        """The result draws without the table `tranca_numbers`."""
        return MemoryNumbers(self._counters, connect)

    def client(self) -> Any:
        raise not_in_memory("client")

    def _now_ms(self) -> int:
        return int(time.time() * 1000 + self._advanced_ms)

    def _client(self) -> Steps[Any]:
        yield from ()
        return SimpleNamespace(_session=self._memory)

    def _ask_granter(self, operation: str, fields: Fields) -> Steps[Any]:
        return self._memory.ask(operation, fields)


class _Session:
    """Has what the handles use of `Session`. It is never lost."""

    number = 1
    remaining = float("inf")
    has_ended = False

    def __init__(self, seats: MemorySeats, locks: MemoryLocks) -> None:
        self._holdings = Holdings()
        self._mutex = locks.changed
        self._operations: dict[str, Callable[[Fields], Fields]] = {**seats.operations, **locks.operations}

    def ask(self, operation: str, fields: Fields, on_done: Callable[[], None] | None = None, holding: Holding | None = None) -> Steps[Fields]:
        yield from ()
        if operation not in self._operations:
            raise not_in_memory(operation)
        # `Pending` checks and converts the fields, as for a real request.
        result = self._run(operation, Pending(operation, fields).fields)
        if on_done is not None:
            on_done()
        return result

    def send_detached(self, to: Fields, command: Pending) -> Pending:
        command.settle(self._run(command.operation, {**command.fields, "key": to["key"]}))
        return command

    def wait_for(self, pending: Pending, seconds: float | None = None) -> Steps[None]:
        yield from ()

    def must_not_be_down(self, operation: str) -> None:
        pass

    def forget(self, holding: Holding) -> None:
        pass

    def _run(self, operation: str, fields: Fields) -> Fields:
        with self._mutex:
            return self._operations[operation](fields)
