"""Calls are written once, for threads and for asyncio.

A call is a generator of steps: it yields each `Future` that it must wait for, with a limit in seconds or None. A runner
does the waiting. It throws whatever interrupts a wait into the generator, such as Ctrl-C or the cancelation of a task.
"""

from __future__ import annotations

import functools
import threading
from collections.abc import Callable, Generator
from contextvars import ContextVar
from typing import TYPE_CHECKING, Any, Protocol, TypeVar

from ._threads import cannot_wait
from .errors import TrancaError

if TYPE_CHECKING:
    from typing_extensions import ParamSpec

    P = ParamSpec("P")

T = TypeVar("T")

# Waits for a future without blocking its thread, or says False if it cannot.
waiters: ContextVar[Callable[[Future, float | None], bool] | None] = ContextVar("tranca_waiters", default=None)


class Future:
    """A result that another thread gives once. Giving it never waits for a lock, whatever the waiting thread does."""

    __slots__ = ("_outcomes", "_listeners")

    def __init__(self) -> None:
        self._outcomes: list[tuple[Any, BaseException | None]] = []
        self._listeners: list[Callable[[], object]] = []

    @property
    def is_done(self) -> bool:
        return bool(self._outcomes)

    @property
    def result(self) -> Any:
        return self._outcomes[0][0] if self._outcomes else None

    @property
    def error(self) -> BaseException | None:
        return self._outcomes[0][1] if self._outcomes else None

    def settle(self, result: Any = None, error: BaseException | None = None) -> bool:
        """Gives the outcome. Returns True if it is the first one, and so the one that counts."""
        outcome = (result, error)
        self._outcomes.append(outcome)
        self._notify()
        return self._outcomes[0] is outcome

    def listen(self, listener: Callable[[], object]) -> None:
        """The listener is called once, on any thread. It must not block."""
        self._listeners.append(listener)
        if self._outcomes:
            self._notify()

    def forget(self, listener: Callable[[], object]) -> None:
        try:
            self._listeners.remove(listener)
        except ValueError:
            pass  # It was called.

    def wait(self, seconds: float | None = None) -> bool:
        """Waits for the outcome, at most for `seconds`. Returns True if the future is done."""
        if self._outcomes:
            return True
        waiter = waiters.get()
        if waiter is not None and waiter(self, seconds):
            return self.is_done
        gate = threading.Lock()
        gate.acquire()
        self.listen(gate.release)
        try:
            if seconds is not None:
                return gate.acquire(timeout=min(max(0.0, seconds), threading.TIMEOUT_MAX))
            # The main thread wakes once a second to handle Ctrl-C, which does not interrupt this wait on every system.
            timeout = 1.0 if threading.get_ident() == threading.main_thread().ident else -1
            while not gate.acquire(timeout=timeout):
                pass
            return True
        finally:
            self.forget(gate.release)

    def outcome(self) -> Any:
        if self.error is not None:
            # Drop the old traceback. Otherwise each call would add its frames to the same error.
            raise self.error.with_traceback(None)
        return self.result

    def _notify(self) -> None:
        while True:
            try:
                listener = self._listeners.pop()
            except IndexError:
                return
            listener()


Steps = Generator["tuple[Future, float | None]", None, T]


class Runner(Protocol):
    is_async: bool

    def run(self, steps: Steps[Any]) -> Any: ...

    def listener(self, callback: Callable[[Any], object]) -> Callable[[Any], object]:
        """A function for any thread, which runs a callback of the application where that belongs."""


class Blocking:
    """Waits on the caller's thread."""

    is_async = False

    def listener(self, callback: Callable[[Any], object]) -> Callable[[Any], object]:
        return callback

    def run(self, steps: Steps[T]) -> T:
        try:
            future, seconds = next(steps)
            while True:
                try:
                    must_be_able_to_wait("this call")
                    future.wait(seconds)
                except BaseException as error:
                    future, seconds = steps.throw(error)
                else:
                    future, seconds = next(steps)
        except StopIteration as end:
            result: T = end.value
            return result


BLOCKING = Blocking()


def call(method: Callable[P, Steps[Any]]) -> Callable[P, Any]:
    """Makes a method of steps. It blocks or gives an awaitable, as the `_runner` of its object does."""

    @functools.wraps(method)
    def start(*arguments: Any, **named: Any) -> Any:
        return arguments[0]._runner.run(method(*arguments, **named))

    return start


def must_be_able_to_wait(what: str) -> None:
    if cannot_wait():
        raise TrancaError("wouldBlock", f"{what} cannot wait in a finalizer on the client's thread: only give things back there")


class Block:
    """A context manager whose ends are steps: for `with` on a blocking client, and for `async with` on one of `tranca.aio`."""

    _runner: Runner

    def __enter__(self) -> Any:
        return self._runner_for(is_async=False).run(self._enter())

    def __exit__(self, kind: type[BaseException] | None, *_: object) -> None:
        self._runner.run(self._end_block(kind is not None))

    async def __aenter__(self) -> Any:
        return await self._runner_for(is_async=True).run(self._enter())

    async def __aexit__(self, kind: type[BaseException] | None, *_: object) -> None:
        if kind is GeneratorExit:
            self._abandon_block()
        else:
            await self._runner.run(self._end_block(kind is not None))

    def _abandon_block(self) -> None:
        """Ends the block without waiting for the answer, because a coroutine that is being destroyed cannot wait."""
        steps = self._end_block(True)
        next(steps, None)
        steps.close()

    def _enter(self) -> Steps[Any]:
        yield from ()
        return self

    def _exit(self, has_failed: bool) -> Steps[None]:
        raise NotImplementedError

    def _end_block(self, has_failed: bool) -> Steps[None]:
        try:
            yield from self._exit(has_failed)
        except Exception:
            # The error of the block says more.
            if not has_failed:
                raise

    def _runner_for(self, is_async: bool) -> Runner:
        if self._runner.is_async != is_async:
            raise TypeError(f"{type(self).__name__} of this client needs `{'with' if is_async else 'async with'}`")
        return self._runner
