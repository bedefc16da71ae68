"""The interface through which numbers send requests. A session implements it, and so does a connector's series of sessions."""

from __future__ import annotations

from typing import Any, Protocol

from ._steps import Future


class Caller(Protocol):
    @property
    def has_ended(self) -> bool: ...

    def wait_for_end(self, seconds: float) -> bool: ...

    def with_namespace(self, operation: str, fields: dict[str, Any]) -> dict[str, Any]: ...

    def request(self, operation: str, fields: dict[str, Any]) -> Any:
        """Sends a request, waits for its answer, and returns the result."""

    def send(self, operation: str, fields: dict[str, Any]) -> Future:
        """Sends a command without waiting. Returns the future of its answer."""

    def confirm_soon(self, fields: dict[str, Any], release_follows: bool) -> Future | None:
        """Holds a `sequence.confirm` back for the next draw, or for the release of a lock. Returns None if the caller must send it."""
