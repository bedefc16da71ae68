"""The client's own threads.

The garbage collector runs finalizers on any thread, also while that thread holds a lock. So the threads on which a session
depends take no lock that an application's thread may hold, and a call that arrives on one of them never waits.
"""

from __future__ import annotations

import _thread
import logging
import os
import sys
import warnings
from collections.abc import Callable
from typing import Any

log = logging.getLogger("tranca")
_own: set[int] = set()
if hasattr(os, "register_at_fork"):
    # The threads of a child get the ids of those that the fork has left behind.
    os.register_at_fork(after_in_child=_own.clear)


def start_own(work: Callable[..., object], *arguments: Any) -> None:
    """Starts a thread of the client, which never keeps the process from ending. `threading.Thread` would take a global lock, and
    wait for the start."""
    _thread.start_new_thread(_run_own, (work, arguments))


def cannot_wait() -> bool:
    """Returns True if the running code must not wait for an answer. The answer would need this thread, or one that Python has
    stopped at its exit."""
    return _thread.get_ident() in _own or sys.is_finalizing()


def call_back(callback: Callable[..., object], *arguments: Any) -> None:
    """Runs a function of the application on a new thread, where it may use the client."""
    try:
        _thread.start_new_thread(_run_callback, (callback, arguments))
    except RuntimeError:  # The system has no thread left.
        _run_callback(callback, arguments)


def warn_of_green_threads() -> None:
    gevent, eventlet = sys.modules.get("gevent.monkey"), sys.modules.get("eventlet.patcher")
    if gevent is not None and gevent.is_module_patched("threading"):
        library = "gevent"
    elif eventlet is not None and eventlet.is_monkey_patched("thread"):
        library = "eventlet"
    else:
        return
    warnings.warn(
        f"{library} has replaced threads, so the session of Tranca is renewed only when other greenlets yield. A call that "
        "blocks for ttl_ms, such as a query of a database driver in C, loses the session and its locks. Use cooperative "
        "drivers, or a ttl_ms above the longest call.",
        RuntimeWarning,
        stacklevel=4,
    )


def _run_own(work: Callable[..., object], arguments: tuple[Any, ...]) -> None:
    identity = _thread.get_ident()
    _own.add(identity)
    try:
        work(*arguments)
    finally:
        _own.discard(identity)


def _run_callback(callback: Callable[..., object], arguments: tuple[Any, ...]) -> None:
    try:
        callback(*arguments)
    except Exception:
        log.exception("the callback %r failed", callback)
