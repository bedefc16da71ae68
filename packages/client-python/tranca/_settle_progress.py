"""Shows callers whether the settler's thread has stalled, so that they stop waiting for it."""

from __future__ import annotations

from ._dbapi import Connection
from ._real_time import time


class Progress:
    """The state of the running batch. The settler's thread changes it, and any thread may read it."""

    def __init__(self) -> None:
        # The connection of the batch, once the pool has given it.
        self.connection: Connection | None = None
        self._step_since: float | None = None

    def begin_step(self) -> None:
        self._step_since = time.monotonic()

    def end_step(self) -> None:
        """No step is running now, or the running one may take any time."""
        self._step_since = None

    def end_batch(self) -> None:
        self._step_since = self.connection = None

    @property
    def awaits_connection(self) -> bool:
        """True while a batch waits for the pool. A caller may hold the pool's last connection."""
        return self._step_since is not None and self.connection is None

    def has_stalled(self, limit_s: float) -> bool:
        """Returns True if the running step has taken at least this time."""
        since = self._step_since
        return since is not None and time.monotonic() - since >= limit_s
