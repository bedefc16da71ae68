"""Scheduled tasks run under a lock of Tranca, so each server may run `trytond-cron`.

Tryton's own lock on the table ends with the COMMIT of the first task. Another server could then start the second task too.
"""

# Tryton's pool gives these classes their bases at run time.
# mypy: disable-error-code="misc,attr-defined,call-arg"

from __future__ import annotations

import logging
import threading
from contextvars import ContextVar
from typing import Any

import tranca
from trytond.model import ModelView, dualmethod
from trytond.pool import PoolMeta
from trytond.transaction import Transaction

from . import cluster

LOCK = "ir.cron"

logger = logging.getLogger(__name__)


class _LockGuard:
    """A data manager of Tryton's transaction: it refuses the COMMIT if the lock may belong to another server."""

    def __init__(self, client: tranca.Client) -> None:
        self._client = client

    def tpc_vote(self, _transaction: Any) -> None:
        if self._client.remaining_ms == 0:
            raise tranca.SessionLost(f"the lock {LOCK} was lost during a scheduled task")

    def _ignore(self, _transaction: Any) -> None:
        pass

    tpc_begin = commit = tpc_finish = tpc_abort = _ignore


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
        token = _guard.set(_LockGuard(client))
        try:
            with lock:
                super().run(db_name)
        finally:
            _guard.reset(token)

    @dualmethod
    @ModelView.button
    def run_once(cls, crons: list[Any]) -> None:
        guard = _guard.get()
        if guard is not None:
            Transaction().join(guard)
        super().run_once(crons)
