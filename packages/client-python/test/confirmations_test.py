"""Confirmations that the next draw carries, against a cluster (TRANCA_ADDRESSES) and SQLite."""

from __future__ import annotations

import os
import queue
import secrets
import sqlite3
import sys
import tempfile
import unittest
from typing import Any
from unittest import mock

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))

import tranca
from tranca import _confirmations, _settle_limits
from tranca._committed import committed_numbers
from tranca._pending import Pending
from tranca._settle_rounds import Rounds

ADDRESSES = os.environ["TRANCA_ADDRESSES"]
PATIENCE_S = 120
RESERVE, CONFIRM = "sequence.reserve", "sequence.confirm"


class Session(unittest.TestCase):
    """The clock of the confirmations stands still, and the settler asks nothing."""

    def setUp(self) -> None:
        for patch in (
            mock.patch.object(Rounds, "open_numbers", return_value=[]),
            mock.patch.object(_settle_limits, "ANSWER_S", PATIENCE_S),
        ):
            patch.start()
            self.addCleanup(patch.stop)
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.file = os.path.join(folder.name, "erp.db")
        namespace = f"confirmations-{secrets.token_hex(4)}"
        self.busy, self.other = (tranca.connect(ADDRESSES, namespace) for _ in range(2))
        self.addCleanup(self.other.close)
        self.addCleanup(self.busy.close)
        self.numbers = self.busy.numbers(self.connect)
        self.now = 0.0
        self.entered: queue.Queue[Pending] = queue.Queue()
        self.confirmations = self.busy._session._requests.confirmations
        self.confirmations._now = lambda: self.now
        self.confirmations._enter = self.enter
        # The first document shows that the session is busy.
        self.post()
        self.assertEqual(self.state(self.other, "000001"), "confirmed")

    def connect(self) -> sqlite3.Connection:
        return sqlite3.connect(self.file, check_same_thread=False)

    def enter(self, pending: Pending) -> None:
        self.busy._session._requests.enter(pending)
        self.entered.put(pending)

    def post(self, name: str = "nf", connection: Any = None) -> str:
        with self.numbers.transaction(connection) as tx:
            return str(tx.draw(self.busy.owner("maria").sequence(name, spec=tranca.spec(width=6))).value)

    def state(self, client: tranca.Client, value: str) -> str:
        scope = client.owner("maria").sequence("nf")._fields["scope"]
        return str(client.request("sequence.lookup", name="nf", scope=scope, value=value)["state"])

    def test_a_document_costs_one_request(self) -> None:
        with mock.patch.object(Pending, "frame", autospec=True, side_effect=Pending.frame) as frame:
            values = [self.post() for _ in range(10)]
        sent = dict.fromkeys(call.args[0] for call in frame.call_args_list)
        self.assertEqual([one.operation for one in sent if one.operation.startswith("sequence.")], [RESERVE] * 10)
        self.assertEqual([self.state(self.other, value) for value in values], ["confirmed"] * 9 + ["reserved"])
        self.assertEqual(list(committed_numbers.of(self.numbers._table.database).values()), values[-1:])

    def test_the_session_reads_its_own_confirmations(self) -> None:
        self.assertEqual(self.state(self.busy, self.post()), "confirmed")

    def test_without_a_next_draw_it_leaves_alone(self) -> None:
        value = self.post()
        self.post("orders")
        self.assertEqual(self.state(self.other, value), "reserved")
        self.now += _confirmations.WAIT_S
        self.assertTrue(self.entered.get(timeout=PATIENCE_S).wait(PATIENCE_S))
        self.assertEqual(self.state(self.other, value), "confirmed")

    def test_close_sends_it(self) -> None:
        value = self.post()
        self.busy.close()
        self.assertEqual(self.state(self.other, value), "confirmed")

    def test_a_connection_of_the_application_waits_for_it(self) -> None:
        connection = self.connect()
        self.addCleanup(connection.close)
        self.assertEqual(self.state(self.other, self.post(connection=connection)), "confirmed")


class Answers(unittest.TestCase):
    """What follows when a draw does not confirm what it carries."""

    def setUp(self) -> None:
        self.entered: list[Pending] = []
        self.confirmations = _confirmations.Confirmations(self.entered.append, lambda: 0.0)
        scope = {"company": None, "branch": None, "period": None}
        self.number = {"owner": "maria", "name": "nf", "scope": scope, "value": "1", "id": 1}
        self.assertIsNone(self.confirmations.admit(self.number))
        self.draw()
        confirmation = self.confirmations.admit(self.number)
        assert confirmation is not None
        self.addCleanup(confirmation.settle)
        self.confirmations.keeps(confirmation)
        self.carrier = self.draw()
        self.assertEqual(self.carrier.fields["confirm"], [{"value": "1", "id": 1}])

    def draw(self) -> Pending:
        draw = Pending(RESERVE, {"owner": "maria", "name": "nf", "database": 7})
        self.assertFalse(self.confirmations.keeps(draw))
        return draw

    def must_leave_alone(self) -> None:
        self.confirmations.advance()
        self.assertEqual([one.operation for one in self.entered], [CONFIRM])
        following = self.confirmations.admit(self.number)
        self.assertIsNotNone(following, "the next draw carries a confirmation again")
        following.settle()

    def test_a_refused_draw(self) -> None:
        self.carrier.settle(error=tranca.Refused(RESERVE, "exhausted", {}))
        self.must_leave_alone()

    def test_a_draw_that_confirms_too_few(self) -> None:
        self.carrier.settle({"confirmed": 0})
        self.must_leave_alone()


if __name__ == "__main__":
    unittest.main()
