"""The record codes that a session has reserved. The cluster does not count reservations of a code, so the client must know which
ones are new."""

from __future__ import annotations

from typing import Any


class Codes:
    def __init__(self) -> None:
        self._by_owner: dict[str, set[str]] = {}

    def has(self, owner: str, code: str) -> bool:
        return code in self._by_owner.get(owner, ())

    def learn(self, operation: str, fields: dict[str, Any]) -> None:
        """Records the effect of a request that the cluster has executed."""
        owner = fields.get("owner", "")
        if operation == "code.reserve":
            self._by_owner.setdefault(owner, set()).add(fields["code"])
        elif operation == "code.release" and self.has(owner, fields["code"]):
            self._by_owner[owner].remove(fields["code"])
            if not self._by_owner[owner]:
                del self._by_owner[owner]
        elif operation in ("code.releaseAll", "owner.release"):
            self._by_owner.pop(owner, None)
