"""Leases, and handles that overlap or have many names, against a cluster (TRANCA_ADDRESSES)."""

from __future__ import annotations

import asyncio
import os
import secrets
import sys
import threading
import unittest
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))

import tranca
from tranca import aio
from tranca._holdings import Holding

ADDRESSES = os.environ["TRANCA_ADDRESSES"]
HOUR_MS = 3_600_000


class Leases(unittest.TestCase):
    def test_a_lease_outlives_its_client(self) -> None:
        with tranca.connect(ADDRESSES, "leases") as first:
            taken = first.lock_lease(["b", "a", "b"])
            taken.acquire(8 * HOUR_MS)
        with tranca.Connector(ADDRESSES, "leases") as second:
            stranger, same = second.lock_lease(["a", "b"]), second.lock_lease(["a", "b"], taken.key)
            self.assertEqual((stranger.try_acquire(HOUR_MS), stranger.release()), (False, False))
            self.assertRaisesRegex(tranca.Refused, "notHolder", stranger.renew, HOUR_MS)
            self.assertRaisesRegex(ValueError, "duration_ms", same.renew, 25 * HOUR_MS)
            same.renew(3_000)
            stranger.acquire(HOUR_MS, wait_ms=60_000)
            self.assertEqual((same.token, same.release(), stranger.release()), (taken.token, False, True))
            self.assertTrue(second.lock_lease(["\uff21", "\U0001f512"], "of TypeScript").release())

    def test_a_release_frees_the_rest_of_a_lease_that_has_lost_a_name(self) -> None:
        with tranca.connect(ADDRESSES, "leases") as client:
            self.assertFalse(client.lock_lease(["lost", "rest"], "broken").release())
            self.assertTrue(client.lock_lease("rest").try_acquire(HOUR_MS))

    def test_a_renewal_for_no_time_counts_as_the_shortest(self) -> None:
        with tranca.connect(ADDRESSES, "leases") as client:
            lease = client.lock_lease("over")
            self.assertRaisesRegex(ValueError, "duration_ms", lease.acquire, 0)
            lease.acquire(HOUR_MS)
            lease.renew(-5_000)
            self.assertTrue(client.lock_lease("over").try_acquire(HOUR_MS, wait_ms=60_000))
            self.assertRaisesRegex(tranca.Refused, "notHolder", lease.renew, 0)


class Handles(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        self.client = await aio.connect(ADDRESSES, f"handles-{secrets.token_hex(4)}")
        self.addAsyncCleanup(self.close)
        self.ana, self.eva = self.client.owner("ana"), self.client.owner("eva")

    async def close(self) -> None:
        await self.client.close()

    async def code_of(self, call: Any) -> str:
        try:
            await (await call).release()
        except tranca.Refused as refusal:
            return str(refusal.code)
        return "ok"

    @contextmanager
    def in_one_batch(self) -> Iterator[None]:
        """Pauses the session's thread during the `with` block, so that it sends all the block's requests before it reads an
        answer."""
        is_blocked, may_go_on = threading.Event(), threading.Event()
        self.client._session._post(lambda: (is_blocked.set(), may_go_on.wait()))
        is_blocked.wait()
        try:
            yield
        finally:
            may_go_on.set()

    async def start(self, *calls: Any) -> list[Any]:
        """Starts an asyncio task for each client call, and returns the tasks once each has handed its request to the client's
        session."""
        tasks = [asyncio.ensure_future(call) for call in calls]
        await asyncio.sleep(0)
        return tasks

    async def test_permits_and_codes_that_cross_the_release_of_their_owner_arrive_lost(self) -> None:
        reasons = []

        def send(operation: str, **fields: Any) -> None:
            holding = Holding()
            answer = self.client._session.send(operation, {"owner": "ana", **fields}, holding)
            answer.listen(lambda: reasons.append(holding.end.result))

        with self.in_one_batch():
            send("semaphore.acquire", name="printer", permits=1, total=1)
            send("code.reserve", code="a")
            calls = await self.start(self.ana.release(), self.ana.permits("printer", total=1))
        _, later = await asyncio.gather(*calls)
        self.assertEqual((reasons, later.is_held), (["ownerReleased", "ownerReleased"], True))

    async def test_a_release_after_that_of_the_owner_does_not_give_back_later_permits(self) -> None:
        earlier = await self.ana.permits("printer", total=1)
        with self.in_one_batch():
            calls = await self.start(self.ana.release(), self.ana.permits("printer", total=1), earlier.release())
        *_, error = await asyncio.gather(*calls, return_exceptions=True)
        self.assertEqual(await self.code_of(self.eva.permits("printer", wait_ms=0, total=1)), "noPermits")
        self.assertEqual(error.code, "notHolder")

    async def test_a_canceled_call_that_crosses_the_release_of_its_owner_does_not_give_back_later_permits(self) -> None:
        with self.in_one_batch():
            canceled = self.client._session.send("semaphore.acquire", {"owner": "ana", "name": "printer", "total": 1}, Holding())
            canceled.abandoned = True
            calls = await self.start(self.ana.release(), self.ana.permits("printer", total=1))
        await asyncio.gather(*calls)
        self.assertEqual(await self.code_of(self.eva.permits("printer", wait_ms=0, total=1)), "noPermits")

    async def test_a_canceled_bundle_that_crosses_the_release_of_its_owner_does_not_give_back_later_permits(self) -> None:
        parts = [{"op": "semaphore.acquire", "name": "printer", "total": 1}]
        with self.in_one_batch():
            canceled = self.client._session.send("bundle", {"owner": "ana", "parts": parts})
            canceled.abandoned = True
            calls = await self.start(self.ana.release(), self.ana.permits("printer", total=1))
        await asyncio.gather(*calls)
        self.assertEqual(await self.code_of(self.eva.permits("printer", wait_ms=0, total=1)), "noPermits")

    async def test_a_lease_is_awaited(self) -> None:
        lease = self.client.lock_lease("a")
        self.assertEqual((await lease.try_acquire(HOUR_MS), await lease.release()), (True, True))

    async def test_a_name_is_exclusive_while_one_of_its_handles_is(self) -> None:
        outer, inner = await self.ana.lock("a", reentrant=True), await self.ana.lock("a", reentrant=True)
        await asyncio.gather(inner.downgrade(), inner.downgrade())
        self.assertEqual(await self.code_of(self.eva.lock("a", "shared", wait_ms=0)), "held")
        await asyncio.gather(outer.release(), outer.release())
        self.assertEqual(await self.code_of(self.eva.lock("a", "shared", wait_ms=0)), "ok")
        self.assertEqual(await self.code_of(self.eva.lock("a", wait_ms=0)), "held")
        await inner.release()

    async def test_a_code_is_reserved_until_its_last_handle_is_released(self) -> None:
        first, second = await self.ana.hold_code("a"), await self.ana.hold_code("a")
        await first.release()
        third, _ = await asyncio.gather(self.ana.hold_code("a"), second.release())
        self.assertEqual((third.is_held, await self.code_of(self.eva.hold_code("a"))), (True, "codeHeld"))
        await third.release()
        self.assertEqual(await self.code_of(self.eva.hold_code("a")), "ok")

    async def test_one_call_takes_the_lines_of_a_document(self) -> None:
        lines = [f"item {at % 1_500}" for at in range(3_000)]
        async with self.ana.lock(lines) as order:
            second = asyncio.ensure_future(self.code_of(self.ana.lock(lines)))
            self.assertEqual((len(order.names), await self.code_of(self.eva.lock(lines[-1], wait_ms=0))), (1_500, "held"))
        self.assertEqual(await second, "ok")
