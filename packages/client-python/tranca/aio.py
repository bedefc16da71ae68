"""The client for asyncio. It has the same calls as the blocking client, and each is awaited:

    from tranca import aio

    async with aio.Connector("10.0.0.1:5555", namespace="producao") as tranca:
        async with tranca.lock("SA1000001") as lock:
            await save(record, fence=lock.token)

A task that is canceled while it waits for a lock leaves the lock's queue, and holds nothing. The session runs in its own
thread, so it stays alive while the event loop is busy.
"""

from __future__ import annotations

import asyncio
import inspect
from collections.abc import Callable, Coroutine, Generator, Iterable
from contextlib import suppress
from typing import Any

from ._connector import BaseConnector
from ._enclosing import is_entering
from ._loop_wait import wait_in_loop
from ._steps import Steps
from ._threads import log
from .client import Client

__all__ = ["Connector", "connect"]

# The tasks of running callbacks. They are kept here, because a loop has only weak references to its tasks.
_listening: set[asyncio.Task[None]] = set()


class Call(Coroutine[Any, Any, Any]):
    """A coroutine. `async with` awaits it, and enters its result."""

    def __init__(self, steps: Steps[Any]) -> None:
        self._coroutine = _run(steps)
        # Python names the call in its warning if nobody awaits it.
        self._coroutine.__qualname__ = steps.__qualname__  # type: ignore[attr-defined]

    def __await__(self) -> Generator[Any, None, Any]:
        return self._coroutine.__await__()

    def send(self, value: Any) -> Any:
        return self._coroutine.send(value)

    def throw(self, *error: Any) -> Any:
        return self._coroutine.throw(*error)

    def close(self) -> None:
        self._coroutine.close()

    def __enter__(self) -> None:
        self.close()
        raise TypeError("a call of tranca.aio needs `async with`")

    def __exit__(self, *_: object) -> None:
        """Does nothing. Without this method, `with` would not reach the error of `__enter__`."""

    async def __aenter__(self) -> Any:
        is_entering.set(True)
        try:
            self._block = await self._coroutine
        finally:
            is_entering.set(False)
        return await self._block.__aenter__()

    async def __aexit__(self, *error: Any) -> None:
        await self._block.__aexit__(*error)


class _Asyncio:
    is_async = True

    def listener(self, callback: Callable[[Any], object]) -> Callable[[Any], object]:
        loop = asyncio.get_running_loop()

        def start(argument: Any) -> None:
            task = loop.create_task(_call(callback, argument))
            _listening.add(task)
            task.add_done_callback(_listening.discard)

        def post(argument: Any) -> None:
            with suppress(RuntimeError):  # The loop is closed.
                loop.call_soon_threadsafe(start, argument)

        return post

    def run(self, steps: Steps[Any]) -> Call:
        return Call(steps)


def connect(addresses: str | Iterable[str], namespace: str, **options: Any) -> Call:
    """Has the arguments of `tranca.connect`, and gives a `Client`. `on_lost` runs in the loop, and may be an `async def`."""
    return Call(_connect(addresses, namespace, options))


class Connector(BaseConnector):
    """The asyncio form of `tranca.Connector`. Await each call, except `owner`, `seat`, `lock_lease` and `numbers`. Use `lock`
    with `async with`."""

    _runner = _Asyncio()

    def client(self) -> Call:
        return Call(self._client())

    def close(self) -> Call:
        return Call(self._exit(False))


def _connect(addresses: str | Iterable[str], namespace: str, options: dict[str, Any]) -> Steps[Client]:
    client = Client(addresses, namespace, _runner=_Asyncio(), **options)
    yield from client._session.open()
    return client


async def _call(callback: Callable[[Any], object], argument: Any) -> None:
    try:
        result = callback(argument)
        if inspect.iscoroutine(result):
            await result
    except Exception:
        log.exception("the callback %r failed", callback)


async def _run(steps: Steps[Any]) -> Any:
    try:
        future, seconds = next(steps)
        while True:
            try:
                await wait_in_loop(future, seconds)
            except GeneratorExit:
                steps.close()
                raise
            except BaseException as error:
                future, seconds = steps.throw(error)
            else:
                future, seconds = next(steps)
    except StopIteration as end:
        return end.value
