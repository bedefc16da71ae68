"""Notices the sleep of the machine, during which `time.monotonic` stands still."""

from __future__ import annotations

import time as standard_time
from typing import NamedTuple

from ._real_time import time

# The longest wait of the session's threads. The system's timers stand still during a sleep too, so the threads must look often.
LOOK_S = 0.25
JUMP_MIN_S = 1.0
# On macOS, CLOCK_MONOTONIC counts the sleep. On Windows, `time.monotonic` does.
_BOOT_CLOCK = getattr(standard_time, "CLOCK_BOOTTIME", getattr(standard_time, "CLOCK_MONOTONIC", None))


class Moment(NamedTuple):
    """One moment on three clocks. A later moment is larger."""

    monotonic: float
    boot: float
    wall: float

    def jump(self) -> float:
        """Returns the seconds by which another clock has run ahead of the monotonic one since this moment, or 0. That happens if
        the machine has slept, or its clock was set."""
        # The monotonic clock is read last here and first in `moment`, so a pause between the readings is no jump.
        ahead = max(_boot_time() - self.boot, time.time() - self.wall) - (time.monotonic() - self.monotonic)
        return ahead if ahead > JUMP_MIN_S else 0.0

    def age(self) -> float:
        """Returns the seconds since this moment, including a possible sleep of the machine."""
        return time.monotonic() - self.monotonic + self.jump()


def moment() -> Moment:
    return Moment(time.monotonic(), _boot_time(), time.time())


def _boot_time() -> float:
    return time.monotonic() if _BOOT_CLOCK is None else standard_time.clock_gettime(_BOOT_CLOCK)
