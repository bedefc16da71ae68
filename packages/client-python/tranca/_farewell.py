"""The end of a session that a connector has given up.

A new leader gives that session its full time to live, so what it holds would stand in the way of the connector's next session.
"""

from __future__ import annotations

import math
from typing import Literal, NamedTuple

from ._pending import MOVED, Pending
from ._real_time import time

# The id of the request that closes the session. It is larger than any id that the session has used, so it cannot be stale.
CLOSE_ID = 2**53 - 1


class LostSession(NamedTuple):
    """A session that the cluster may still have."""

    number: int
    key: bytes
    ttl_ms: int
    # The monotonic time at which the session may be closed. Until then, the application may still work under its locks.
    close_at: float

    def resume(self) -> Pending:
        return Pending("session.resume", {"session": self.number, "key": self.key, "outstanding": []})

    @property
    def name(self) -> str:
        """The session's name in the format of a gateway."""
        return f"{self.number}-{self.ttl_ms}-{self.key.hex()}"


class Farewell:
    """The steps that end a lost session on the connection of the next one: resume it, wait until `close_at`, and close it."""

    def __init__(self, lost: LostSession | None) -> None:
        # None once the cluster has ended the session.
        self.lost = lost
        # The monotonic time at which the close is sent. Infinite unless the present connection has resumed the session.
        self.due = math.inf

    def take_close(self) -> Pending | None:
        """Returns the request that closes the resumed session, if its time has come. It must be sent with `CLOSE_ID`."""
        if time.monotonic() < self.due:
            return None
        self.due = math.inf
        return Pending("session.close", {})

    def on_answer(self, identity: int, cause: str | None) -> Literal["elsewhere", "resumed", "ended"]:
        """Takes the answer to the resume or the close, with the `cause` of a refusal. After `elsewhere`, another connection must try."""
        assert self.lost is not None
        if cause in (*MOVED, "busy", "staleGeneration", "noSession"):
            return "elsewhere"
        if cause is None and identity != CLOSE_ID:
            self.due = self.lost.close_at
            return "resumed"
        self.lost = None
        return "ended"

    def note_disconnected(self) -> None:
        self.due = math.inf
