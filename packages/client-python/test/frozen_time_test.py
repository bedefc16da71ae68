"""Tests the client while the library freezegun has frozen the time, against the cluster at TRANCA_ADDRESSES."""

from __future__ import annotations

import asyncio
import os
import socket
import subprocess
import sys
import unittest
from datetime import timedelta

from freezegun import freeze_time

FOLDER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..")
sys.path.insert(0, FOLDER)

import tranca  # noqa: E402
from tranca import aio  # noqa: E402

ADDRESSES = os.environ["TRANCA_ADDRESSES"]


class FrozenTime(unittest.TestCase):
    def test_a_session_outlasts_any_date_and_waits_still_end(self) -> None:
        with tranca.Connector(ADDRESSES, "frozen") as connector:
            ana = connector.owner("ana")
            held = ana.lock("a", reentrant=False)
            for date in ("1999-12-31", "2099-12-31"):
                with freeze_time(date) as clock:
                    ana.lock("b").release()
                    clock.tick(timedelta(days=1))
                    self.assertRaisesRegex(tranca.Refused, "timeout", ana.lock, "a", wait_ms=20)
                    self.assertTrue(held.is_held)
            held.release()

    def test_the_time_limits_of_asyncio_end(self) -> None:
        async def ask(address: str) -> None:
            async with aio.Connector(address, "frozen", patience_ms=20) as connector:
                await connector.client()

        with socket.create_server(("127.0.0.1", 0)) as silent, freeze_time("2030-01-01"), self.assertRaises(tranca.Unreachable):
            asyncio.run(ask(f"127.0.0.1:{silent.getsockname()[1]}"))

    def test_the_client_may_be_imported_while_time_is_frozen(self) -> None:
        script = f"""
import freezegun
with freezegun.freeze_time("1999-12-31"):
    import tranca
    client = tranca.connect({ADDRESSES!r}, "frozen")
    lock = client.owner("ana").lock("c")
with freezegun.freeze_time("2099-12-31"):
    lock.release()
"""
        subprocess.run([sys.executable, "-B", "-c", script], cwd=FOLDER, check=True, timeout=120)


if __name__ == "__main__":
    unittest.main()
