"""License seats. A seat is a license that a named user holds for a set time. Any process can take, renew or end a seat, and the
seat outlives the process that took it."""

from __future__ import annotations

import math
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from ._durations import Duration, to_ms
from ._steps import Runner, Steps, call

DURATION_MIN_MS = 1_000
DURATION_MAX_MS = 604_800_000
PAGE_SIZE = 1_000

Fields = dict[str, Any]


@dataclass(frozen=True)
class SeatGrant:
    """The result of `Seat.acquire`. `is_new` is False if the user had the seat already.

    `limited_by` is a cause, such as `expired`, if the license no longer covers the seat. The seat then ends at `latest_end_ms`
    (milliseconds since 1970) although it is in use, so warn the user. The other fields are those of the operation `license.checkout`."""

    is_new: bool
    grant: int
    product: int
    status: str
    units: int
    unit: int
    token: int
    limited_by: str | None = None
    latest_end_ms: int | None = None

    @property
    def is_emergency(self) -> bool:
        """True if the emergency gateway has granted the seat without the cluster, and so without counting license units."""
        return self.grant == 0


@dataclass(frozen=True)
class SeatInUse:
    """An item of `Connector.seats`. `since_ms` and `ends_ms` are times of the leader's clock, in milliseconds since 1970."""

    user: str
    group: str
    company: str
    host: str
    product: int
    status: str
    since_ms: int
    ends_ms: int
    user_name: str | None


class Seat:
    """A handle for a user's license seat, from `Connector.seat`. Handles with the same arguments mean the same seat, in every
    process."""

    def __init__(self, ask: Callable[[str, Fields], Steps[Fields]], runner: Runner, identity: Fields, about: Fields | None) -> None:
        self._ask = ask
        self._runner = runner
        self._identity = identity
        self._about = about

    @call
    def acquire(self, duration_ms: Duration) -> Steps[SeatGrant]:
        """Takes the seat, or keeps the one that the user has. The seat then ends `duration_ms` from now: 1 s to 7 days.

        The call costs one request, and waits in no queue. The cluster can refuse it for the same reasons as `Owner.license`.
        If the call fails in any other way, or is canceled, the cluster may still have granted the seat."""
        duration_ms = to_ms(duration_ms)
        if not isinstance(duration_ms, (int, float)) or not DURATION_MIN_MS <= duration_ms <= DURATION_MAX_MS:
            raise ValueError(f"duration_ms: {duration_ms!r}, expected {DURATION_MIN_MS} to {DURATION_MAX_MS}")
        about = {} if self._about is None else {"about": self._about}
        result = yield from self._ask("seat.acquire", {**self._identity, **about, "durationMs": math.ceil(duration_ms)})
        values: list[Any] = [result[name] for name in ("isNew", "grant", "product", "status", "units", "unit", "token")]
        values += [result.get("limitedBy"), result.get("latestEndMs")]
        return SeatGrant(*values)

    @call
    def release(self) -> Steps[bool]:
        """Ends the seat. Returns False if the user did not have it."""
        return bool((yield from self._ask("seat.release", self._identity))["wasHeld"])


def seats_in_use(session: Any, product: int | None) -> Steps[list[SeatInUse]]:
    seats: list[SeatInUse] = []
    names, after = ("user", "group", "company", "host", "product", "status", "sinceMs", "endsMs", "userName"), None
    while True:
        page = yield from session.ask("seat.list", {"session": session.number, "product": product, "after": after, "limit": PAGE_SIZE})
        seats += [SeatInUse(*map(seat.get, names)) for seat in page["seats"]]
        if (after := page.get("next")) is None:
            return seats
