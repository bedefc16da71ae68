"""Counts the Raft entries of the guide's whole request: a repeated seat, a lock, and a number in a transaction.

It needs a cluster that nobody else uses (TRANCA_ADDRESSES, TRANCA_PRODUCT), and the PG* variables of a PostgreSQL server.
"""

from __future__ import annotations

import asyncio
import os
import secrets
import sys
import time
import unittest
from collections.abc import Awaitable, Callable
from functools import partial
from pathlib import Path
from unittest import mock

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))

import psycopg
import tranca
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from tranca import _confirmations, aio
from tranca._table_check import TableCheck
from tranca.sqlalchemy import draw_async

ADDRESSES = os.environ["TRANCA_ADDRESSES"]
PRODUCT = int(os.environ["TRANCA_PRODUCT"])
HOUR_MS = 3_600_000
SAMPLES_MAX = 5


class WholeRequest(unittest.IsolatedAsyncioTestCase):
    def setUp(self) -> None:
        # The periodic check of the table writes two entries every few seconds, however many requests there are.
        self.enterContext(mock.patch.object(TableCheck, "note", return_value=False))
        self.namespace = f"cost-{secrets.token_hex(4)}"
        self.connector = self.enterContext(tranca.Connector(ADDRESSES, self.namespace))
        self.addCleanup(self.connector.seat(PRODUCT, user="maria").release)

    def last_index(self) -> int:
        return int(self.connector.request("status")["status"]["lastIndex"])

    async def must_make_four_entries(self, request: Callable[[float], Awaitable[None]]) -> None:
        # The first request also creates the session, the seat, the table and the sequence.
        await request(0)
        for work_s in (0, 0.2, 2):
            # A member now and then writes an entry for itself, so the smallest count is that of the request.
            counts: list[int] = []
            while len(counts) < SAMPLES_MAX and min(counts, default=5) > 4:
                # After this pause, the client expects no next draw that could carry the confirmation.
                await asyncio.sleep(_confirmations.WAIT_S)
                before = self.last_index()
                await request(work_s)
                # A confirmation that is still held back would leave within this time.
                await asyncio.sleep(2 * _confirmations.WAIT_S)
                counts.append(self.last_index() - before)
            with self.subTest(work_s=work_s):
                self.assertLessEqual(min(counts), 4, counts)

    async def test_with_threads(self) -> None:
        numbers = self.connector.numbers(psycopg.connect)

        def request(work_s: float) -> None:
            self.connector.seat(PRODUCT, user="maria").acquire(HOUR_MS)
            with self.connector.lock("order/1", wait_ms=3_000), numbers.transaction() as tx:
                tx.draw("invoice")
                time.sleep(work_s)

        await self.must_make_four_entries(partial(asyncio.to_thread, request))

    async def test_with_asyncio(self) -> None:
        engine = create_async_engine("postgresql+psycopg://")
        self.addAsyncCleanup(engine.dispose)
        connector = await self.enterAsyncContext(aio.Connector(ADDRESSES, self.namespace))

        async def request(work_s: float) -> None:
            await connector.seat(PRODUCT, user="maria").acquire(HOUR_MS)
            async with connector.lock("order/1", wait_ms=3_000), AsyncSession(engine) as session, session.begin():
                await draw_async(connector, session, "invoice")
                await asyncio.sleep(work_s)

        await self.must_make_four_entries(request)


if __name__ == "__main__":
    unittest.main()
