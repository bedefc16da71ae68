"""The calls and options that only a connector has, against a cluster (TRANCA_ADDRESSES)."""

from __future__ import annotations

import asyncio
import os
import secrets
import sqlite3
import sys
import tempfile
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


class DrawByName(Case):
    def setUp(self) -> None:
        super().setUp()
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.connector = self.blocking()
        self.numbers = self.connector.numbers(lambda: sqlite3.connect(os.path.join(folder.name, "erp.db")))

    def draw(self, sequence: Any, **options: Any) -> str:
        with self.numbers.transaction() as tx:
            return tx.draw(sequence, **options).text

    def test_a_name_creates_the_default_sequence_and_accepts_any_existing_one(self) -> None:
        self.assertEqual([self.draw("a"), self.draw("a"), self.draw("a", branch="02")], ["000000001", "000000002", "000000001"])
        self.assertEqual([self.draw("b", spec=tranca.spec(width=2)), self.draw("b")], ["01", "02"])
        self.assertRaisesRegex(tranca.Refused, "definitionDiffers", self.draw, "b", spec=tranca.spec())
        self.assertRaisesRegex(tranca.Refused, "unknownSequence", self.draw, self.connector.owner("ana").sequence("c"))

    def test_another_process_may_define_the_sequence_during_the_first_draw(self) -> None:
        request = self.numbers._session.request

        def define_first(operation: str, fields: dict[str, Any]) -> Any:
            if fields.get("spec") is not None:
                self.connector.owner("other").reserve("a", spec=tranca.spec(width=2)).confirm()
            return request(operation, fields)

        with mock.patch.object(self.numbers._session, "request", define_first):
            self.assertEqual(self.draw("a"), "02")

    def test_wrong_arguments_are_named(self) -> None:
        self.assertRaisesRegex(TypeError, "^firm: no such option", self.draw, "a", firm="01")
        self.assertRaisesRegex(TypeError, "^company: given with a Sequence", self.draw, self.connector.owner("ana").sequence("a"), company="01")
        self.assertRaisesRegex(TypeError, "^sequence: 7, expected a name", self.draw, 7)


if __name__ == "__main__":
    unittest.main()
