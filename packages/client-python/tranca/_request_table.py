"""The requests of a session that have no answer yet, and what their answers change in the session's holdings.

A request keeps its id and its bytes until its answer has come, so the cluster executes it once (docs/protocol.md, "Exactly once").
"""

from __future__ import annotations

import math
from collections.abc import Container, Iterable
from typing import Any

from . import _contract
from ._clock import moment
from ._codes import Codes
from ._confirmations import Confirmations
from ._holdings import Holdings, Key, entries_of
from ._pending import Pending
from ._real_time import time
from ._undo import FINAL, may_wait, undo_of
from .errors import Refused

BUSY_PAUSE_S = 0.1
GRANTS = ("lock.acquire", "semaphore.acquire", "code.reserve", "license.checkout", "sequence.reserve")
# After these, only the cluster knows which objects of the owner still hold something.
RELEASES = {"lock.release": "lock", "semaphore.release": "semaphore", "license.checkin": "license"}


class RequestTable:
    """Only the session's thread uses it. It sends nothing itself: `frames` returns the bytes for the connection."""

    def __init__(self, holdings: Holdings) -> None:
        self.confirmations = Confirmations(self.enter)
        # True while the read that proves the session alive has no answer.
        self.is_proof_asked = False
        self._holdings = holdings
        self._codes = Codes()
        self._by_id: dict[int, Pending] = {}
        self._last_id = 0
        self._unsent: list[int] = []
        # The ids of answered commands, which the next request acknowledges.
        self._acks: list[int] = []
        # The requests that were refused with `busy`, each after the time at which it is sent again.
        self._busy: list[tuple[float, int]] = []
        # For each owner, the latest `owner.release` that has no answer yet.
        self._owner_releases: dict[str | None, Pending] = {}
        # The latest request that asks the cluster about holdings.
        self._check: Pending | None = None

    def __bool__(self) -> bool:
        return bool(self._by_id)

    def get(self, identity: int) -> Pending | None:
        return self._by_id.get(identity)

    def next_id(self) -> int:
        self._last_id += 1
        return self._last_id

    @property
    def due(self) -> float:
        """The monotonic time at which a delayed request must be sent."""
        return min(self.confirmations.due, self._busy[0][0] if self._busy else math.inf)

    # -- new requests ----------------------------------------------------------------------------------------

    def accept(self, pending: Pending) -> None:
        """Takes the request of a caller. A second call with the same request does nothing."""
        if pending.is_accepted or pending.is_done:
            return
        pending.is_accepted = True
        if self.confirmations.keeps(pending):
            return
        if pending.operation == "code.release" and pending.holding is not None:
            self._holdings.remove(pending.holding)
            if self._passes_code_on(pending.fields):
                pending.settle({"released": True})
                return
        if pending.operation == "semaphore.release" and pending.holding is not None and not pending.holding.keys:
            # The permits were lost after the call began, so this request could only give back later permits.
            pending.settle(error=Refused(pending.operation, "notHolder", {"reason": "unknown"}))
            return
        self.enter(pending)
        if pending.holding is not None:
            self._holdings.remove(pending.holding)
        self._note_release(pending)

    def _passes_code_on(self, fields: dict[str, Any]) -> bool:
        """Returns True if another object has this code or will get it, and so releases it later. The cluster does not count codes."""
        if self._holdings.of(Key("code", fields["owner"], fields["code"])):
            return True
        for one in self._by_id.values():
            if one.operation == "code.reserve" and one.holding is not None and one.fields == fields and not one.abandoned:
                one.undo = [("code.release", fields)]
                return True
        return False

    def _note_release(self, pending: Pending) -> None:
        """Marks as lost the holdings of other objects that this request gives back."""
        owner: Any = pending.fields.get("owner")
        if pending.operation == "owner.release":
            self._holdings.lose(self._holdings.keys_of(owner), "ownerReleased")
        elif pending.operation == "code.releaseAll":
            self._holdings.lose(self._holdings.keys_of(owner, "code"), "unknown")
        elif pending.operation == "code.release":
            self._holdings.lose([Key("code", owner, pending.fields.get("code", ""))], "unknown")

    def enter(self, pending: Pending) -> None:
        """Gives a request its id, and so its place in the order of the session."""
        pending.identity = self.next_id()
        self._by_id[pending.identity] = pending
        self._unsent.append(pending.identity)
        if pending.operation == "owner.release":
            self._owner_releases[pending.fields.get("owner")] = pending

    def abandon(self, pending: Pending) -> None:
        """Notes that the caller has stopped waiting. A request that was sent stays, so that what it grants can be given back."""
        pending.abandoned = pending.operation not in FINAL
        if pending.is_done:
            # The answer came in the same moment.
            self._undo(pending)
        elif pending.sent is None:
            if pending.identity is not None:
                self._by_id.pop(pending.identity, None)
            self._undo(pending)
            pending.settle(error=Refused(pending.operation, "canceled", {}))
        elif may_wait(pending.operation, pending.fields):
            self.enter(Pending("request.cancel", {"request": pending.identity}))

    def _undo(self, pending: Pending) -> None:
        undo, pending.undo = pending.undo, []
        if pending.holding is not None:
            self._holdings.remove(pending.holding)
        for operation, fields in undo:
            if operation != "code.release" or not self._passes_code_on(fields):
                self.enter(Pending(operation, fields))

    def ask_for_proof(self, session: int) -> None:
        """The request is a read, because a leader that was deposed without knowing it still answers pings."""
        self.is_proof_asked = True
        self.enter(Pending("session.get", {"session": session}))

    def check_holdings(self, session: int) -> None:
        """Asks the cluster about the holdings that may be gone, one request at a time."""
        if self._check is not None and not self._check.is_done:
            return
        question = self._holdings.next_question()
        if question:
            self._check = Pending("session.get", {"session": session, "held": entries_of(question)})
            self._check.on_answer = lambda answer: self._holdings.learn(question, answer)
            self.enter(self._check)

    # -- sending ---------------------------------------------------------------------------------------------

    def take_unsent(self) -> list[int]:
        """Returns the ids of the requests to send now. Those whose pause after `busy` is over come first."""
        rested = []
        while self._busy and self._busy[0][0] <= time.monotonic():
            rested.append(self._busy.pop(0)[1])
        unsent, self._unsent = self._unsent, []
        return rested + unsent

    def frames(self, identities: Iterable[int], features: Container[str]) -> bytes:
        """Marks these requests as sent, and returns their bytes. `features` are those of the member that gets them."""
        frames = []
        for identity in identities:
            pending = self._by_id.get(identity)
            if pending is None:
                continue
            if pending.needs_calls and "calls" not in features:
                del self._by_id[identity]
                pending.settle(error=Refused(pending.operation, "levelTooLow", {"needs": 10, "level": 9}))
                continue
            pending.sent = moment()
            if pending.first_sent is None:
                pending.first_sent, pending.changes = pending.sent, self._holdings.changes
            acks, self._acks = ([], self._acks) if pending.is_detached else (self._acks, [])
            frames.append(pending.frame(identity, acks))
        return b"".join(frames)

    # -- a new connection ------------------------------------------------------------------------------------

    def note_disconnected(self) -> None:
        """No request needs its pause any more, because the next connection sends all of them again."""
        self._busy = []
        self.is_proof_asked = False

    def begin_resume(self) -> list[int]:
        """Returns the field `outstanding` of `session.resume`. The cluster forgets all other answers, so they need no acknowledgment."""
        self._acks = []
        return [identity for identity, one in self._by_id.items() if one.is_command and one.sent is not None]

    def take_all(self) -> list[int]:
        """Returns the ids of all requests, for a connection that has just opened or resumed the session."""
        self._holdings.doubt_all()
        self._unsent = []
        return list(self._by_id)

    # -- answers and events ----------------------------------------------------------------------------------

    def remove(self, identity: int) -> Pending | None:
        """Takes an answered request out of the table."""
        pending = self._by_id.pop(identity, None)
        if pending is None:
            return None
        if pending.is_command:
            self._acks.append(identity)
        if pending.operation == "session.get":
            self.is_proof_asked = False
        if pending.operation == "owner.release" and self._owner_releases.get(pending.fields.get("owner")) is pending:
            del self._owner_releases[pending.fields.get("owner")]
        return pending

    def finish(self, pending: Pending, row: list[Any]) -> None:
        """Records what the answer to a removed request grants or releases, and gives the result to its caller."""
        result = _contract.OPERATIONS[pending.answered_as].result.read(row)
        if pending.operation != "code.reserve":
            pending.undo = undo_of(pending.operation, pending.fields, result)
        elif pending.holding is not None and self._holdings.of(Key("code", pending.fields["owner"], pending.fields["code"])):
            # The other object may be released before this one's caller goes.
            pending.undo = [("code.release", pending.fields)]
        elif not self._codes.has(pending.fields["owner"], pending.fields["code"]):
            pending.undo = [("code.release", pending.fields)]
        self._codes.learn(pending.operation, pending.fields)
        later_release = self._later_owner_release(pending)
        if later_release is not None:
            pending.undo = [undo for undo in pending.undo if undo[0] not in ("semaphore.release", "code.release")]
        if pending.abandoned:
            self._undo(pending)
        elif pending.holding is not None and pending.operation in GRANTS:
            assert pending.first_sent is not None
            self._holdings.grant(pending.holding, pending.operation, pending.fields, result, pending.first_sent)
            if pending.changes != self._holdings.changes:
                self._holdings.doubt(pending.holding.keys)
            if later_release is not None:
                self._note_release(later_release)
        elif pending.operation == "owner.release":
            # Grants may have come since it was sent.
            self._note_release(pending)
        elif pending.operation in RELEASES and pending.holding is None:
            self._holdings.doubt(self._holdings.keys_of(pending.fields["owner"], RELEASES[pending.operation]))
        elif pending.on_answer is not None:
            pending.on_answer(result)
        pending.settle(result)

    def _later_owner_release(self, pending: Pending) -> Pending | None:
        """Returns the unanswered `owner.release` that was sent after this request for permits or a code, and so ends its grant.
        The release of permits or a code names no token, so it could give back a later grant."""
        if pending.operation not in ("semaphore.acquire", "code.reserve", "bundle"):
            return None
        release = self._owner_releases.get(pending.fields["owner"])
        return release if release is not None and (release.identity or 0) > (pending.identity or 0) else None

    def pause(self, identity: int) -> None:
        """Sends a request that was refused with `busy` again after a moment."""
        self._busy.append((time.monotonic() + BUSY_PAUSE_S, identity))

    def reissue(self, identity: int) -> None:
        """Gives a new id to a request that was refused with `staleRequest`. The request was never acknowledged and has no answer,
        so the cluster has skipped it and executed a later one."""
        pending = self._by_id.pop(identity)
        pending.reissues += 1
        if pending.abandoned:
            pending.settle(error=Refused(pending.operation, "canceled", {}))
        else:
            self.enter(pending)

    def note_taken(self, key: Key) -> None:
        """Notes that an administrator has released this holding by force."""
        self._holdings.changes += 1
        self._holdings.lose([key], "forced")
        if key.kind == "code":
            self._codes.learn("code.release", {"owner": key.owner, "code": key.name})
