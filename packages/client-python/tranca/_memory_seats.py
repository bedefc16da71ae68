"""The seats of `MemoryConnector`. The requests and results are those of the protocol."""

from __future__ import annotations

import itertools
import unicodedata
from collections.abc import Callable, Mapping
from typing import Any

from ._memory_numbers import not_in_memory
from .errors import Refused

Fields = dict[str, Any]
_IDENTITY = ("product", "user", "group", "company", "host")


class MemorySeats:
    def __init__(self, products: Mapping[int, int], now_ms: Callable[[], int]) -> None:
        self.operations = {"seat.acquire": self._acquire, "seat.release": self._release, "seat.list": self._list, "seat.free": self._free}
        self._products = dict(products)
        self._now_ms = now_ms
        self._seats: list[Fields] = []
        self._ids = itertools.count(1)

    def _acquire(self, asked: Fields) -> Fields:
        identity, product = _identity_of(asked), asked["product"]
        seat = self._find(identity)
        is_new = seat is None
        if seat is None:
            units, grant = self._units_of(product), next(self._ids)
            shared = units.get((identity["user"], identity["group"]))
            unit = shared or next((unit for unit in range(1, self._products.get(product, 0) + 1) if unit not in units.values()), None)
            if unit is None:
                cause = "exhausted" if product in self._products else "notInContract"
                holders = [{"user": user, "group": group} for user, group in units]
                raise Refused("seat.acquire", cause, {"cause": cause, "holders": holders, "ticket": f"TEST-{grant:04}"})
            status = "waived" if shared else "inUse"
            seat = {**identity, "grant": grant, "token": grant, "status": status, "units": 1, "unit": unit, "sinceMs": self._now_ms()}
            self._seats.append(seat)
        seat["endsMs"] = self._now_ms() + asked["durationMs"]
        return {**seat, "isNew": is_new}

    def _release(self, asked: Fields) -> Fields:
        seat = self._find(_identity_of(asked))
        if seat is not None:
            self._seats.remove(seat)
        return {"wasHeld": seat is not None}

    def _list(self, asked: Fields) -> Fields:
        return {"seats": [seat for seat in self._live() if asked["product"] in (None, seat["product"])]}

    def _free(self, asked: Fields) -> Fields:
        if asked["product"] not in self._products:
            raise Refused("seat.free", "unknownProduct", {"product": asked["product"]})
        return {"units": self._products[asked["product"]] - len(self._units_of(asked["product"]))}

    def _live(self) -> list[Fields]:
        self._seats = [seat for seat in self._seats if seat["endsMs"] > self._now_ms()]
        return self._seats

    def _find(self, identity: Fields) -> Fields | None:
        return next((seat for seat in self._live() if identity.items() <= seat.items()), None)

    def _units_of(self, product: int) -> dict[tuple[str, str], int]:
        return {(seat["user"], seat["group"]): seat["unit"] for seat in self._live() if seat["product"] == product}


def _identity_of(asked: Fields) -> Fields:
    if "product" not in asked or "module" in asked:
        raise not_in_memory("a seat of a feature or module")
    return {**{name: asked[name] for name in _IDENTITY}, "user": unicodedata.normalize("NFC", asked["user"]).strip().lower()}
