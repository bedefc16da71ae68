"""Runs the client's blocking code on SQLAlchemy's asynchronous drivers. SQLAlchemy lets such code wait for an event loop."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import TypeVar

from greenlet import getcurrent
from sqlalchemy.util import await_only, greenlet_spawn

from ._loop_wait import wait_in_loop
from ._steps import Future, waiters

T = TypeVar("T")


def run_on_own_loop(work: Callable[[], T]) -> T:
    """Runs `work` in a new event loop, on a thread of the library. The application's loop may be busy or closed, so `work` must
    open its own connections."""
    result: T = asyncio.run(greenlet_spawn(work))
    return result


@contextmanager
def waits_in_loop() -> Iterator[None]:
    """Lets other tasks run while the block waits for the cluster. Use it in code that SQLAlchemy runs for a task."""
    own = getcurrent()

    def waiter(future: Future, seconds: float | None) -> bool:
        # A task that begins inside the block inherits the variable, but it cannot wait in this way.
        if getcurrent() is not own:
            return False
        await_only(wait_in_loop(future, seconds))
        return True

    token = waiters.set(waiter)
    try:
        yield
    finally:
        waiters.reset(token)
