"""The system's real clocks, which keep working while a test of the application has replaced those of the module `time`.

The test library freezegun replaces the clock functions wherever they are attributes of a module. It does not search other
objects, so the functions are stored in an object here.
"""

from __future__ import annotations

import sys
import time as standard_time
from collections.abc import Callable


class RealTime:
    def __init__(self) -> None:
        # If the client is imported while time is frozen, only freezegun still has the original functions.
        freezegun = sys.modules.get("freezegun.api")
        self.monotonic: Callable[[], float] = getattr(freezegun, "real_monotonic", standard_time.monotonic)
        self.time: Callable[[], float] = getattr(freezegun, "real_time", standard_time.time)

    @property
    def is_faked(self) -> bool:
        """True while `time.monotonic` is replaced. The timers of asyncio then follow the fake clock."""
        return standard_time.monotonic is not self.monotonic


time = RealTime()
