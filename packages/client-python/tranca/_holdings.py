"""What the objects of a session hold, and how each learns of its loss."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, NamedTuple

from ._clock import Moment
from ._steps import Future

CHECK_SIZE_MAX = 500


class Key(NamedTuple):
    """An entry of `held` in `session.get`."""

    kind: str
    owner: str
    name: str = ""
    id: int = 0


class Holding:
    """One grant. The result of `end` is the reason of its loss, or None if the program has given it back."""

    def __init__(self) -> None:
        self.end = Future()
        self.keys: dict[Key, None] = {}
        self.token: int | None = None
        # True for a lock whose holder is one call. Its owner may have several such locks on one shared name.
        self.is_of_call = False
        # True for a lock that the cluster takes for a block, although no `with` has entered it.
        self.is_handle = False
        # For a reserved number: when it was requested, and for how many seconds it is valid.
        self.lifetime: tuple[Moment, float] | None = None

    def seconds_left(self) -> float:
        return float("inf") if self.lifetime is None else self.lifetime[1] - self.lifetime[0].age()


Question = list[tuple[Key, Holding]]


class Holdings:
    """The table of what a session holds. Only the session's thread uses it, but any thread may call `handles_of`, `lose_all` and `expire`."""

    def __init__(self) -> None:
        # Counts the events that can take a resource from this session, such as a forced release or a broken connection. If
        # the count changes while a request is in flight, the client checks that it still holds what the answer grants.
        self.changes = 0
        self._by_owner: dict[str, dict[Key, list[Holding]]] = {}
        self._all: set[Holding] = set()
        self._expiring: set[Holding] = set()
        self._unchecked: dict[tuple[Key, Holding], None] = {}

    def of(self, key: Key) -> list[Holding]:
        return list(self._by_owner.get(key.owner, {}).get(key, ()))

    def handles_of(self, owner: str, count: int) -> list[int]:
        """Returns the tokens of at most `count` of the owner's locks that have `is_handle`."""
        tokens: dict[int, None] = {}
        for holdings in self._by_owner.get(owner, {}).copy().values():
            tokens.update((one.token, None) for one in holdings.copy() if one.is_handle and one.token is not None)
            if len(tokens) >= count:
                break
        return list(tokens)[:count]

    def keys_of(self, owner: str, kind: str | None = None) -> list[Key]:
        return [key for key in self._by_owner.get(owner, ()) if kind in (None, key.kind)]

    def grant(self, holding: Holding, operation: str, fields: dict[str, Any], result: dict[str, Any], asked: Moment) -> None:
        holding.token, holding.is_of_call = result.get("token"), fields.get("call") is not None
        for key, is_first in _granted(operation, fields, result):
            if is_first and not holding.is_of_call:
                # After a resume, the answer of a later grant of a lock can come first. Only an older token proves a loss.
                older = [one for one in self.of(key) if key.kind != "lock" or (not one.is_of_call and one.token < result["token"])]
                self._lose(key, older, "unknown")
            holding.keys[key] = None
            self._by_owner.setdefault(key.owner, {}).setdefault(key, []).append(holding)
        self._all.add(holding)
        if operation == "sequence.reserve" and result.get("expiresInMs"):
            holding.lifetime = (asked, result["expiresInMs"] / 1000)
            self._expiring.add(holding)

    def remove(self, holding: Holding) -> None:
        for key in list(holding.keys):
            self._remove(holding, key)

    def lose(self, keys: Iterable[Key], reason: str) -> None:
        for key in keys:
            self._lose(key, self.of(key), reason)

    def revoke(self, owner: str, token: int, reason: str) -> None:
        for key in self.keys_of(owner, "license"):
            self._lose(key, [holding for holding in self.of(key) if holding.token == token], reason)

    def lose_all(self, reason: str) -> None:
        for holding in self._all.copy():
            holding.end.settle(reason)

    def expire(self) -> tuple[list[Holding], float]:
        """Ends the reservations whose time is over. Returns them for `remove`, and the seconds until the next one ends."""
        left = {holding: holding.seconds_left() for holding in self._expiring.copy()}
        expired = [holding for holding, seconds in left.items() if seconds <= 0]
        for holding in expired:
            holding.end.settle("expired")
        return expired, min((seconds for seconds in left.values() if seconds > 0), default=float("inf"))

    def doubt(self, keys: Iterable[Key]) -> None:
        self._unchecked.update(((key, holding), None) for key in keys for holding in self.of(key))

    def doubt_all(self) -> None:
        """Marks all holdings for a check, because the cluster does not repeat the events that a broken connection has lost."""
        self.changes += 1
        for keys in self._by_owner.values():
            self.doubt(keys)

    def next_question(self) -> Question:
        question: Question = []
        while self._unchecked and len(question) < CHECK_SIZE_MAX:
            (key, holding), _ = self._unchecked.popitem()
            if key in holding.keys:
                question.append((key, holding))
        return question

    def learn(self, question: Question, answer: dict[str, Any]) -> None:
        lost = set(answer["lost"])
        for index, (key, holding) in enumerate(question):
            if index in lost:
                self._lose(key, [holding], "unknown")

    def _lose(self, key: Key, holdings: list[Holding], reason: str) -> None:
        # A lock keeps its other names until the program releases it.
        for holding in holdings:
            holding.end.settle(reason)
            if key in holding.keys:
                self._remove(holding, key)

    def _remove(self, holding: Holding, key: Key) -> None:
        del holding.keys[key]
        if not holding.keys:
            self._all.discard(holding)
            self._expiring.discard(holding)
        keys = self._by_owner[key.owner]
        keys[key].remove(holding)
        if not keys[key]:
            del keys[key]
            if not keys:
                del self._by_owner[key.owner]


def entries_of(question: Question) -> list[dict[str, Any]]:
    """Returns the field `held` of `session.get`. The lock of a call is named by its token."""
    return [{**key._asdict(), "id": holding.token if holding.is_of_call else key.id} for key, holding in question]


def _granted(operation: str, fields: dict[str, Any], result: dict[str, Any]) -> list[tuple[Key, bool]]:
    """Returns the keys of a grant, each with True if the owner held nothing under that key before."""
    owner = fields["owner"]
    if operation == "lock.acquire":
        counts = result.get("counts", ())
        return [(Key("lock", owner, lock["name"]), at < len(counts) and counts[at] == 1) for at, lock in enumerate(fields["locks"])]
    if operation == "semaphore.acquire":
        return [(Key("semaphore", owner, fields["name"]), result.get("held") == fields["permits"])]
    if operation == "code.reserve":
        return [(Key("code", owner, fields["code"]), False)]
    if operation == "license.checkout":
        return [(Key("license", owner, id=result["grant"]), False)]
    return [(Key("reservation", owner, id=result["id"]), False)]
