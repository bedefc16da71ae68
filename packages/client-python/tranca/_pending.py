"""One request, from its call to its answer."""

from __future__ import annotations

import math
from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from . import _contract
from ._clock import Moment
from ._durations import with_ms
from ._msgpack import pack
from ._steps import Future

if TYPE_CHECKING:
    from ._holdings import Holding

# Room for the operation, the id and the acks.
HEAD_SIZE_MAX = 262_144
# The causes of a refusal after which the request is sent again, to another member if necessary.
MOVED = ("notLeader", "noLeader", "draining", "uncertain")


class Pending(Future):
    """A request and the future of its answer. The caller creates it. After that, only the session's thread changes it."""

    def __init__(self, operation: str, fields: dict[str, Any], is_known_valid: bool = False) -> None:
        """`is_known_valid`: the fields are packed only if the request is sent."""
        super().__init__()
        self.operation = operation
        self.fields = fields
        # The operation whose result the answer has. For `session.call`, that is the command inside it.
        self.answered_as = operation
        # True if the request is for a session without a connection. Its own key makes it happen once, so it is never
        # acknowledged.
        self.is_detached = operation in ("session.begin", "session.call")
        self._body: tuple[int, bytes] | None = None
        if not is_known_valid:
            self.write(fields)
        # The holding that the request acquires or releases.
        self.holding: Holding | None = None
        # The function that gets the result of a request that the session's thread has made itself.
        self.on_answer: Callable[[dict[str, Any]], None] | None = None
        self.is_accepted = False
        # The id of the request. None until it is in the table.
        self.identity: int | None = None
        self.sent: Moment | None = None
        self.first_sent: Moment | None = None
        # The value of `Holdings.changes` when the request was first sent.
        self.changes = 0
        self.reissues = 0
        self.abandoned = False
        # The requests that give back what the answer has granted.
        self.undo: list[tuple[str, dict[str, Any]]] = []

    @property
    def is_command(self) -> bool:
        return bool(_contract.OPERATIONS[self.operation].kind == "command") and not self.is_detached

    @property
    def needs_calls(self) -> bool:
        """A member without the feature `calls` would ignore fields of this request, and let a second call into its lock.
        It does not know the leases of users either."""
        if self.operation not in ("lock.acquire", "bundle"):
            return self.operation in ("lock.leaseAcquire", "lock.leaseTakeOver", "lock.leaseRelease")
        parts = self.fields.get("parts") or [self.fields]
        return any(part.get(field) is not None for part in parts for field in ("call", "proofs", "hints"))

    def write(self, fields: dict[str, Any]) -> None:
        """Sets and packs the fields. Call it only before the first sending, so that a request that is sent again has the same
        bytes."""
        self.fields = _with_whole_wait(with_ms(fields))
        self._body = self._packed()

    def _packed(self) -> tuple[int, bytes]:
        row = _contract.OPERATIONS[self.operation].request.write(self.fields)
        # Leave out the array's header, because `frame` writes one for the whole request.
        body: bytes = pack(row)[1 if len(row) < 16 else 3 :]
        size, size_max = len(body), _contract.LIMITS["frameSizeMax"] - HEAD_SIZE_MAX
        if size > size_max:
            raise ValueError(f"{self.operation} with {size} bytes, expected at most {size_max}")
        return len(row), body

    def frame(self, identity: int, acks: list[int]) -> bytes:
        count, fields = self._body or self._packed()
        head: bytes = pack([_contract.OPERATIONS[self.operation].code, identity, acks])
        # The request is one array: the three values of the head, and then the fields. So it gets a new array header.
        size = len(head) - 1 + len(fields)
        start = bytes([0x90 | (3 + count)]) if count < 13 else b"\xdc" + (3 + count).to_bytes(2, "big")
        return (size + len(start)).to_bytes(4, "big") + start + head[1:] + fields


def _with_whole_wait(fields: dict[str, Any]) -> dict[str, Any]:
    """Returns the fields with `waitMs` as a whole number. A wait that is computed from a deadline has a fraction, and is negative
    when the deadline has passed. Only the whole number -1 is the protocol's wait without end."""
    wait = fields.get("waitMs")
    if not isinstance(wait, (int, float)) or (isinstance(wait, int) and wait == -1):
        return fields
    return {**fields, "waitMs": -1 if wait == math.inf else math.ceil(max(wait, 0))}
