"""Scheduled tasks run under a lock of Tranca, so each server may run `trytond-cron`.

In 6.0, Tryton's own lock on the table ends with the COMMIT of the first task, and another server could start the second task too.
In 7.0 it lasts, and the other servers would fail at each turn.
"""

# Tryton's pool gives these classes their bases at run time.
# mypy: disable-error-code="misc,attr-defined,call-arg"

from __future__ import annotations

import datetime
import logging
import threading
from contextvars import ContextVar
from typing import Any

import tranca
from trytond.model import ModelView, dualmethod
from trytond.pool import PoolMeta
from trytond.transaction import Transaction

from . import cluster
from .context import using

LOCK = "ir.cron"

logger = logging.getLogger(__name__)


class _LockGuard:
    """A data manager of Tryton's transaction: it refuses the COMMIT of a task if the lock may belong to another server."""

    def __init__(self, client: tranca.Client, lock: tranca.Lock) -> None:
        self._client = client
        self._lock = lock
        self._is_running = False
        self._has_returned = False
        self._was_refused = False

    def begin_task(self) -> None:
        self._is_running, self._has_returned, self._was_refused = True, False, False
        self._check()

    def task_has_returned(self) -> None:
        self._has_returned = True

    def end_task(self) -> bool:
        """Returns whether the task stays due."""
        # A draw inside the lost lock fails the task before its COMMIT is refused.
        has_lost_lock, self._is_running = self._is_running and not self._lock.is_held, False
        return self._was_refused or has_lost_lock

    def tpc_vote(self, _transaction: Any) -> None:
        if self._is_running:
            self._check()

    def tpc_finish(self, _transaction: Any) -> None:
        # The work is committed. Its next call must be recorded also without the lock, or another server repeats it.
        if self._has_returned:
            self._is_running = self._was_refused = False

    def tpc_abort(self, _transaction: Any) -> None:
        self._has_returned = False

    def _ignore(self, _transaction: Any) -> None:
        pass

    tpc_begin = commit = _ignore

    def _check(self) -> None:
        if self._lock.is_held:
            return
        self._was_refused = True
        message = f"the lock {LOCK} is not held any more ({self._lock.loss_reason or 'not confirmed'}): the task stays due"
        raise tranca.SessionLost(message) if self._client.is_lost else tranca.TrancaError("lockLost", message)


_guard: ContextVar[_LockGuard | None] = ContextVar("guard", default=None)


class Cron(metaclass=PoolMeta):
    __name__ = "ir.cron"

    @classmethod
    def run(cls, db_name: str) -> None:
        client = cluster.client(db_name)
        try:
            lock = client.owner(f"cron-{threading.get_ident()}").lock(LOCK, wait_ms=0)
        except tranca.Refused as refusal:
            if refusal.code != "held":
                raise
            logger.info('skip "%s": another server runs its scheduled tasks', db_name)
            return
        lock.on_lost(lambda reason: logger.warning('the lock %s of "%s" is lost: %s', LOCK, db_name, reason))
        with using(_guard, _LockGuard(client, lock)), lock:
            super().run(db_name)

    @dualmethod
    @ModelView.button
    def run_once(cls, crons: list[Any]) -> None:
        guard = _guard.get()
        if guard is None:
            super().run_once(crons)
            return
        Transaction().join(guard)
        guard.begin_task()
        # A task may run another one, as a part of itself.
        with using(_guard, None):
            super().run_once(crons)
        guard.task_has_returned()

    def compute_next_call(self, now: datetime.datetime) -> Any:
        """Tryton calls it after each task, also after a failed one."""
        guard = _guard.get()
        return self.next_call if guard is not None and guard.end_task() else super().compute_next_call(now)
