"""Numbers in SQLAlchemy's AsyncSession, against a cluster (TRANCA_ADDRESSES) and a database (TRANCA_DATABASE_URL)."""

from __future__ import annotations

import asyncio
import os
import sys
import time
import unittest
import uuid
from contextlib import suppress
from pathlib import Path
from typing import Any

sys.path.insert(0, str(Path(__file__).resolve().parent.parent))

import tranca
from sqlalchemy import event, text
from sqlalchemy.exc import InvalidRequestError
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from tranca import aio
from tranca.sqlalchemy import draw, draw_async, draw_many_async

PATIENCE_S = 60
SPEC = tranca.spec(width=2)


class Relay:
    """The way to the cluster. It runs in the test's loop, so a call that blocks the loop gets no answer."""

    async def open(self) -> str:
        self.is_open = asyncio.Event()
        self.is_open.set()
        self.closes_at: bytes | None = None
        self.has_closed = asyncio.Event()
        self.server = await asyncio.start_server(self.join, "127.0.0.1", 0)
        return f"127.0.0.1:{self.server.sockets[0].getsockname()[1]}"

    async def join(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        host, port = os.environ["TRANCA_ADDRESSES"].split(":")
        answers, requests = await asyncio.open_connection(host, int(port))
        with suppress(asyncio.CancelledError):
            await asyncio.gather(self.copy(reader, requests), self.copy(answers, writer), return_exceptions=True)

    async def copy(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while data := await reader.read(65_536):
                if self.closes_at is not None and self.closes_at in data:
                    self.closes_at = None
                    self.is_open.clear()
                    self.has_closed.set()
                await self.is_open.wait()
                writer.write(data)
        finally:
            writer.close()


class Numbers(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        self.engine = create_async_engine(os.environ["TRANCA_DATABASE_URL"], pool_size=2, max_overflow=0)
        self.addAsyncCleanup(self.engine.dispose)
        async with self.engine.begin() as connection:
            await connection.execute(text("DROP TABLE IF EXISTS invoice"))
            await connection.execute(text("CREATE TABLE invoice (number varchar(9))"))
        self.relay = Relay()
        self.tranca = aio.Connector(await self.relay.open(), namespace=uuid.uuid4().hex)
        self.addCleanup(self.relay.server.close)
        self.addAsyncCleanup(self.close)
        self.nf = self.tranca.owner("maria").sequence("nf", spec=SPEC)

    async def close(self) -> None:
        await self.tranca.close()

    async def store(self, session: Any) -> str:
        number = await draw_async(self.tranca, session, self.nf)
        await session.execute(text("INSERT INTO invoice VALUES (:number)"), {"number": number.text})
        return number.text

    async def post(self) -> str:
        async with AsyncSession(self.engine) as session, session.begin():
            return await self.store(session)

    async def settled(self, in_doubt: int = 0, free: int = 0) -> tuple[str, int]:
        """Waits until no number is open, and gives the documents and the count of returned numbers."""
        until = time.monotonic() + PATIENCE_S
        while True:
            state = await self.tranca.request("sequence.get", name="nf", scope=self.nf._fields["scope"])
            if not state.get("reserved") and state.get("inDoubt", 0) == in_doubt and state.get("free", 0) >= free:
                break
            self.assertLess(time.monotonic(), until, state)
            await asyncio.sleep(0.01)
        async with self.engine.connect() as connection:
            return ",".join(await connection.scalars(text("SELECT number FROM invoice ORDER BY 1"))), state.get("free", 0)

    async def test_more_tasks_than_connections_open_the_numbers_and_draw(self) -> None:
        await asyncio.gather(*(self.post() for _ in range(5)))
        self.assertEqual(await self.settled(), ("01,02,03,04,05", 0))

    async def test_a_lock_belongs_around_the_transaction_of_its_own_task(self) -> None:
        async def locked_post() -> str:
            await has_begun.wait()
            async with self.tranca.lock("order"):
                return await self.post()

        has_begun = asyncio.Event()
        other = asyncio.create_task(locked_post())
        async with AsyncSession(self.engine) as session, session.begin():
            has_begun.set()
            self.assertEqual(await other, "01")
            with self.assertRaisesRegex(tranca.TrancaError, "with_for_update"):
                await locked_post()
        with self.assertRaisesRegex(tranca.Refused, "must not commit"):
            async with self.tranca.lock("order") as lock, AsyncSession(self.engine) as session, session.begin():
                await self.store(session)
                await self.tranca.request("holding.forceRelease", kind="lock", name="order", reason="test")
                await lock.wait_lost(PATIENCE_S)
        self.assertEqual(await self.settled(free=1), ("01", 1))

    async def test_a_draw_by_name_takes_options(self) -> None:
        async with AsyncSession(self.engine) as session, session.begin():
            drawn = [await draw_async(self.tranca, session, "nf", spec=SPEC)]
            drawn.extend(await draw_many_async(self.tranca, session, "nf", 1, company="02"))
        self.assertEqual([number.text for number in drawn], ["01", "01"])

    async def test_a_rollback_and_a_savepoint_return_their_numbers(self) -> None:
        with self.assertRaises(KeyError):
            async with self.engine.begin() as connection:
                await self.store(connection)
                raise KeyError("no stock")
        self.assertEqual(await self.settled(), ("", 1))
        async with AsyncSession(self.engine) as session, session.begin():
            await self.store(session)
            with suppress(KeyError):
                async with session.begin_nested():
                    await self.store(session)
                    raise KeyError("the line is wrong")
        self.assertEqual(await self.settled(), ("01", 1))

    async def test_many_numbers_return_or_stay_together(self) -> None:
        with self.assertRaises(KeyError):
            async with AsyncSession(self.engine) as session, session.begin():
                await draw_many_async(self.tranca, session, self.nf, 3)
                raise KeyError("no stock")
        self.assertEqual(await self.settled(), ("", 3))
        async with AsyncSession(self.engine) as session, session.begin():
            for number in await draw_many_async(self.tranca, session, self.nf, 4):
                await session.execute(text("INSERT INTO invoice VALUES (:number)"), {"number": number.text})
        self.assertEqual(await self.settled(), ("01,02,03,04", 0))

    async def test_a_transaction_that_ended_early_does_not_commit(self) -> None:
        with self.assertRaises(tranca.TrancaError) as caught:
            async with AsyncSession(self.engine) as session, session.begin():
                await self.store(session)
                await session.run_sync(lambda inner: inner.connection().connection.rollback())
                await session.execute(text("INSERT INTO invoice VALUES ('01')"))
        self.assertEqual(caught.exception.code, "transactionLost")
        self.assertEqual(await self.settled(in_doubt=1), ("", 0))

    async def test_a_draw_that_waits_can_be_canceled(self) -> None:
        await self.post()
        await self.settled()
        # The next request that names the owner is the draw.
        self.relay.closes_at = b"maria"
        task = asyncio.ensure_future(self.post())
        await asyncio.wait_for(self.relay.has_closed.wait(), PATIENCE_S)
        task.cancel()
        asyncio.get_running_loop().call_soon(self.relay.is_open.set)
        with self.assertRaises(asyncio.CancelledError):
            await task
        # A read can overtake the draw, so the test waits for the number itself.
        self.assertEqual(await self.settled(free=1), ("01", 1))
        self.assertEqual(await self.post(), "02")

    async def test_the_numbers_go_on_in_the_next_session(self) -> None:
        numbers = await asyncio.to_thread(self.tranca.numbers, self.engine)
        await self.post()
        client = await self.tranca.client()
        async with aio.connect(os.environ["TRANCA_ADDRESSES"], "other") as other:
            await other.request("session.end", session=client.session, reason="a test")
        while not client.is_lost:
            await asyncio.sleep(0.01)
        await self.post()
        self.assertEqual(await self.settled(), ("01,02", 0))
        self.assertIs(self.tranca.numbers(self.engine), numbers)

    async def test_a_program_starts_while_its_database_is_down(self) -> None:
        def refuse(*_: object) -> None:
            raise ConnectionRefusedError("the database is starting up")

        # The application's pool has a connection already, so only the client's own connection is refused.
        event.listen(self.engine.sync_engine, "do_connect", refuse)
        with self.assertLogs("tranca"):
            await asyncio.to_thread(self.tranca.numbers, self.engine)
        with self.assertRaisesRegex(tranca.TrancaError, "is starting up") as caught:
            await self.post()
        self.assertEqual(caught.exception.code, "database")
        event.remove(self.engine.sync_engine, "do_connect", refuse)
        await self.post()
        self.assertEqual(await self.settled(), ("01", 0))

    async def test_two_tasks_on_one_session_fail_and_lose_no_number(self) -> None:
        await self.post()
        # SQLAlchemy notices the second task only while the first one opens a connection.
        await self.engine.dispose()
        session = AsyncSession(self.engine)
        with self.assertRaises(InvalidRequestError):
            async with session, session.begin():
                draws = [asyncio.ensure_future(draw_async(self.tranca, session, self.nf)) for _ in range(2)]
                await asyncio.gather(*draws)
        await asyncio.wait(draws)
        await session.close()
        self.assertEqual((await self.settled())[0], "01")
        self.assertEqual(await self.post(), "02")

    async def test_an_unknown_sequence_asks_for_a_spec(self) -> None:
        with self.assertRaisesRegex(tranca.Refused, "pass a spec"):
            async with AsyncSession(self.engine) as session:
                await draw_async(self.tranca, session, self.tranca.owner("maria").sequence("new"))

    async def test_the_blocking_calls_name_the_right_one(self) -> None:
        async with AsyncSession(self.engine) as session:
            with self.assertRaisesRegex(TypeError, "draw_async"):
                draw(self.tranca, session, self.nf)
        numbers = await asyncio.to_thread(self.tranca.numbers, self.engine)
        with self.assertRaisesRegex(TypeError, "draw_async"), numbers.transaction():
            pass


if __name__ == "__main__":
    unittest.main()
