"""The guide's calls from Python: `guide_load.py threads|asyncio`. `startProgram` in src/guide/programs.ts describes its input and output."""

from __future__ import annotations

import asyncio
import itertools
import os
import statistics
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import tranca

SEAT_MS = 30 * 60_000
WAIT_MS = 5_000
# One for each user, and one for the background work of the library.
CONNECTIONS = 65
WORK_SECONDS = {"request": 0, "request-20ms": 0.02}
URL = os.environ["LOAD_URL"]

orders = itertools.count(1)


def connect(kind: Any) -> Any:
    files = [os.environ.get(f"LOAD_{name}") for name in ("CA", "CERT", "KEY")]
    tls = tranca.tls(*files) if all(files) else None
    return kind(os.environ["LOAD_ADDRESSES"], namespace=os.environ["LOAD_NAMESPACE"], tls=tls)


class Run:
    """The calls that one line of the input asks for, and their times."""

    def __init__(self, line: str) -> None:
        self.call, users, ms = line.split()
        self.users = [f"user-{index}" for index in range(int(users))]
        self.took: list[float] = []
        self.begin = time.perf_counter()
        self.end = self.begin + int(ms) / 1000

    def record(self, since: float) -> bool:
        """Returns whether the user makes another call."""
        now = time.perf_counter()
        self.took.append(now - since)
        return now < self.end

    def report(self) -> None:
        print(len(self.took), (time.perf_counter() - self.begin) * 1000, statistics.median(self.took) * 1000, flush=True)


def with_threads() -> None:
    from psycopg_pool import ConnectionPool

    pool = ConnectionPool(URL, min_size=CONNECTIONS, open=True)
    pool.wait()
    connector = connect(tranca.Connector)
    numbers = connector.numbers(pool)

    def invoice_once(order: int, work_seconds: float) -> None:
        with numbers.transaction() as tx:
            if tx.connection.execute("SELECT number FROM invoice WHERE order_id = %s", (order,)).fetchone():
                return
            number = tx.draw("invoice", company="01", branch="0101")
            if work_seconds:
                time.sleep(work_seconds)
            tx.connection.execute("INSERT INTO invoice VALUES (%s, %s, '01', '0101')", (number.text, order))

    def work(run: Run, user: str) -> None:
        while True:
            since, order = time.perf_counter(), next(orders)
            if run.call != "lock":
                connector.seat(4000, user=user, group="sales").acquire(SEAT_MS)
            if run.call != "seat":
                with connector.lock(f"order/{order}", user=user, wait_ms=WAIT_MS):
                    if run.call != "lock":
                        invoice_once(order, WORK_SECONDS[run.call])
            if not run.record(since):
                return

    with ThreadPoolExecutor(CONNECTIONS) as threads:
        for run in map(Run, sys.stdin):
            list(threads.map(work, itertools.repeat(run), run.users))
            run.report()


async def with_asyncio() -> None:
    from sqlalchemy import text
    from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
    from tranca import aio
    from tranca.sqlalchemy import draw_async

    engine = create_async_engine(URL.replace("postgresql:", "postgresql+psycopg:", 1), pool_size=CONNECTIONS)
    find = text("SELECT number FROM invoice WHERE order_id = :order")
    insert = text("INSERT INTO invoice VALUES (:number, :order, '01', '0101')")

    async def invoice_once(order: int, work_seconds: float) -> None:
        async with AsyncSession(engine) as session, session.begin():
            if await session.scalar(find, {"order": order}):
                return
            number = await draw_async(connector, session, "invoice", company="01", branch="0101")
            if work_seconds:
                await asyncio.sleep(work_seconds)
            await session.execute(insert, {"number": number.text, "order": order})

    async def work(run: Run, user: str) -> None:
        while True:
            since, order = time.perf_counter(), next(orders)
            if run.call != "lock":
                await connector.seat(4000, user=user, group="sales").acquire(SEAT_MS)
            if run.call != "seat":
                async with connector.lock(f"order/{order}", user=user, wait_ms=WAIT_MS):
                    if run.call != "lock":
                        await invoice_once(order, WORK_SECONDS[run.call])
            if not run.record(since):
                return

    async with connect(aio.Connector) as connector:
        await asyncio.to_thread(connector.numbers, engine)
        while line := await asyncio.to_thread(sys.stdin.readline):
            run = Run(line)
            await asyncio.gather(*(work(run, user) for user in run.users))
            run.report()


if sys.argv[1] == "asyncio":
    asyncio.run(with_asyncio())
else:
    with_threads()
