"""The calls and options that only a connector has, against a cluster (TRANCA_ADDRESSES)."""

from __future__ import annotations

import asyncio
import os
import secrets
import sys
import unittest
from typing import Any
from unittest import mock

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))

import tranca
from tranca import aio
from tranca._line import Line
from tranca._loop_wait import wait_in_loop

ADDRESSES = os.environ["TRANCA_ADDRESSES"]
PATIENCE_S = 120


class Case(unittest.IsolatedAsyncioTestCase):
    def setUp(self) -> None:
        self.namespace = f"connector-{secrets.token_hex(4)}"

    def blocking(self, **options: Any) -> tranca.Connector:
        connector = tranca.Connector(ADDRESSES, self.namespace, **options)
        self.addCleanup(connector.close)
        return connector

    def awaited(self, **options: Any) -> aio.Connector:
        connector = aio.Connector(ADDRESSES, self.namespace, **options)

        async def close() -> None:
            await connector.close()

        self.addAsyncCleanup(close)
        return connector


class Outage(Case):
    def without_cluster(self) -> Any:
        return mock.patch.object(Line, "dial", side_effect=ConnectionRefusedError("refused"))

    def waits(self, connector: aio.Connector) -> bool:
        call = connector.request("lock.get", name="a")
        try:
            call.send(None)
        except tranca.Unreachable:
            return False
        call.close()
        return True

    async def test_calls_fail_at_once_after_one_full_wait_until_a_session_opens(self) -> None:
        with self.without_cluster():
            patient, fast = self.awaited(patience_ms=20), self.awaited(patience_ms=20, fail_fast=True)
            for connector in (patient, fast):
                self.assertEqual([self.waits(connector), self.waits(connector)], [True, True])
                with self.assertRaises(tranca.Unreachable):
                    await connector.client()
            self.assertEqual([self.waits(patient), self.waits(fast)], [True, False])
        await wait_in_loop(fast._link().sessions.current()._session.opened, PATIENCE_S)
        self.assertTrue(fast.is_connected)
        client = await fast.client()
        with self.without_cluster():
            client._session._lose("the test has ended it")
            self.assertTrue(self.waits(fast), "the next outage begins with a full wait")

    async def test_the_first_wait_that_fails_ends_the_others(self) -> None:
        with self.without_cluster():
            connector = self.awaited(patience_ms=10_000 * PATIENCE_S, fail_fast=True)
            waiting = asyncio.ensure_future(connector.client())
            await asyncio.sleep(0)
            connector._link().sessions.current()._patience_s = 0.01
            errors = await asyncio.wait_for(asyncio.gather(connector.client(), waiting, return_exceptions=True), PATIENCE_S)
        self.assertEqual([error.code for error in errors], ["unreachable", "unreachable"])


if __name__ == "__main__":
    unittest.main()
