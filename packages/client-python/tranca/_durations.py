"""Each call that takes milliseconds also takes a `timedelta`."""

from __future__ import annotations

import math
from datetime import timedelta
from typing import Any, Union

Duration = Union[float, timedelta]


def to_ms(duration: Duration) -> float:
    """Converts a `timedelta` to milliseconds, and leaves other values as they are. A negative `timedelta` is a time that is over,
    so it never becomes -1, the wait without end."""
    return max(0, math.ceil(duration / timedelta(milliseconds=1))) if isinstance(duration, timedelta) else duration


def with_ms(fields: dict[str, Any]) -> dict[str, Any]:
    """Converts the fields of the protocol that count milliseconds."""
    return {name: to_ms(value) if name.endswith("Ms") else value for name, value in fields.items()}
