"""Waits in an event loop for a result that another thread gives."""

from __future__ import annotations

import asyncio
from contextlib import suppress

from ._real_time import time
from ._steps import Future
from ._threads import call_back


async def wait_in_loop(future: Future, seconds: float | None) -> None:
    if future.is_done:
        return
    if seconds is not None and time.is_faked:
        await _wait_with_thread(future, seconds)
        return
    loop = asyncio.get_running_loop()
    done = loop.create_future()

    def wake() -> None:
        with suppress(RuntimeError):  # The loop is closed.
            loop.call_soon_threadsafe(done.set_result, None)

    future.listen(wake)
    try:
        await asyncio.wait([done], timeout=seconds)
    finally:
        future.forget(wake)


async def _wait_with_thread(future: Future, seconds: float) -> None:
    """Waits for the future for at most `seconds`. A thread measures that time, because the timers of the event loop stand
    still while a test freezes the clock."""
    over = Future()

    def measure() -> None:
        over.wait(seconds)
        over.settle()

    future.listen(over.settle)
    try:
        call_back(measure)
        await wait_in_loop(over, None)
    finally:
        future.forget(over.settle)
        over.settle()
