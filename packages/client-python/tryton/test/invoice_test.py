"""Posts invoices side by side in the Tryton database DB_NAME. COMPANY is what the drill's company.py has printed."""

from __future__ import annotations

import datetime
import itertools
import json
import os
import random
import unittest
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from decimal import Decimal
from typing import Any
from unittest import mock

from support import DATABASE, PATIENCE_S, admin, pool, until
from tranca import TrancaError
from trytond import backend
from trytond.config import config
from trytond.modules.account_invoice.exceptions import InvoiceNumberError
from trytond.transaction import Transaction, TransactionError

COMPANY = json.loads(os.environ["COMPANY"])
SCOPE = {"company": "", "branch": ""}

Invoice, Sequence = pool.get("account.invoice"), pool.get("ir.sequence.strict")
days = (datetime.date(COMPANY["year"], 1, 2) + datetime.timedelta(days=count) for count in itertools.count())


def transaction(**extras: Any) -> Any:
    return Transaction().start(DATABASE, 0, context={"company": COMPANY["invoice"]["company"], "_skip_warnings": True}, **extras)


def request(work: Callable[[], Any]) -> Any:
    """Repeats a transaction as Tryton's dispatcher does."""
    extras: dict[str, Any] = {}
    for left in range(config.getint("database", "retry"), -1, -1):
        try:
            with transaction(**extras):
                return work()
        except TransactionError as error:
            error.fix(extras)
        except backend.DatabaseOperationalError:
            if left == 0:
                raise


def query(sql: str) -> list[Any]:
    with transaction() as reading, reading.connection.cursor() as cursor:
        cursor.execute(sql)
        return cursor.fetchall()


def until_waiting(count: int) -> None:
    until(lambda: query("SELECT count(*) FROM pg_locks WHERE NOT granted") == [(count,)])


class Rejected(Exception):
    pass


class Posting:
    """A user whose posting stops when the invoice has its number."""

    def __init__(self, test: SideBySide, id_: int) -> None:
        self.numbers: list[int] = []
        self._verdict: Future[None] = Future()
        test.stops[id_] = self._stop
        test.addCleanup(self._verdict.cancel)
        self._result = test.users.submit(test.post, id_)

    def _stop(self, invoice: Any) -> None:
        self.numbers.append(int(invoice.number))
        self._verdict.result(PATIENCE_S)

    def numbered(self) -> Posting:
        until(lambda: self.numbers or (self._result.done() and self.result()))
        return self

    def accept(self) -> Posting:
        self._verdict.set_result(None)
        return self

    def reject(self) -> None:
        self._verdict.set_exception(Rejected())
        assert isinstance(self._result.exception(PATIENCE_S), Rejected)

    def result(self) -> int:
        return self._result.result(PATIENCE_S)


class SideBySide(unittest.TestCase):
    def setUp(self) -> None:
        config.set("tranca", "side_by_side", "True")
        self.stops: dict[int, Callable[[Any], None]] = {}
        self.users = self.enterContext(ThreadPoolExecutor(8))
        post = Invoice._post

        def post_and_stop(invoices: list[Any]) -> None:
            post(invoices)
            for invoice in invoices:
                self.stops.get(invoice.id, id)(invoice)

        self.enterContext(mock.patch.object(Invoice, "_post", post_and_stop))
        with transaction():
            (self.sequence,) = map(int, Sequence.search([]))
        self.day = next(days)
        self.last = self.post(self.draft())
        self.gaps_before = self.gaps()

    def tearDown(self) -> None:
        disorder = """SELECT number FROM (
            SELECT number, invoice_date < lag(invoice_date) OVER (ORDER BY number::int) AS is_early,
                count(*) OVER (PARTITION BY number) > 1 AS is_twice
            FROM account_invoice WHERE number IS NOT NULL) AS numbered WHERE is_early OR is_twice"""
        self.assertEqual(query(disorder), [])
        self.assertEqual(self.gaps(), self.gaps_before)

    def draft(self, day: datetime.date | None = None) -> int:
        ids = COMPANY["invoice"]
        line = {"account": COMPANY["revenue"], "quantity": 1, "unit_price": Decimal(10), "currency": ids["currency"]}
        values = {**ids, "type": "out", "invoice_date": day or self.day, "lines": [("create", [line])]}
        return request(lambda: Invoice.create([values])[0].id)

    def post(self, *ids: int) -> int:
        def work() -> int:
            Invoice.post(Invoice.browse(ids))
            return int(Invoice(ids[-1]).number)

        return request(work)

    def begin(self, day: datetime.date | None = None) -> Posting:
        return Posting(self, self.draft(day))

    def ask(self, operation: str, **fields: Any) -> Any:
        with transaction():
            return admin.request(operation, name=Sequence(self.sequence).tranca_name, scope=SCOPE, **fields)

    def gaps(self) -> int:
        return sum(gap["count"] for gap in self.ask("sequence.gaps")["gaps"])

    def test_postings_overlap_and_commit_in_the_order_of_their_numbers(self) -> None:
        first, second, third = (self.begin().numbered() for _ in range(3))
        second.accept()
        third.accept()
        until_waiting(2)
        self.assertEqual(query("SELECT max(number::int) FROM account_invoice"), [(self.last,)])
        self.assertEqual(first.accept().result(), self.last + 1)
        self.assertEqual((second.result(), third.result()), (self.last + 2, self.last + 3))
        self.assertEqual([len(one.numbers) for one in (first, second, third)], [1, 1, 1])
        self.assertEqual(query("SELECT number_next_internal FROM ir_sequence_strict"), [(self.last + 4,)])

    def test_next_number_is_right_while_others_post(self) -> None:
        first, second = (self.begin().numbered() for _ in range(2))
        first.accept().result()
        self.assertEqual(request(lambda: Sequence(self.sequence).number_next), self.last + 2)
        second.accept().result()

    def test_a_rollback_leaves_no_gap(self) -> None:
        first, second, third = (self.begin().numbered() for _ in range(3))
        second.accept()
        third.accept()
        first.reject()
        self.assertEqual({second.result(), third.result()}, {self.last + 1, self.last + 2})

    def test_the_number_of_a_dead_server_comes_before_the_next_one(self) -> None:
        id_ = self.draft()
        with transaction() as dying, mock.patch.object(dying, "atexit"):
            Invoice.post([Invoice(id_)])
            dying.rollback()
        self.assertEqual(self.begin().accept().result(), self.last + 1)

    def test_a_new_day_waits_for_the_old_one(self) -> None:
        first, second = (self.begin().numbered() for _ in range(2))
        tomorrow = self.begin(next(days)).accept()
        until_waiting(1)
        second.reject()
        self.assertEqual((first.accept().result(), tomorrow.result()), (self.last + 1, self.last + 2))

    def test_the_old_day_is_refused_also_if_its_snapshot_lacks_the_new_one(self) -> None:
        tomorrow = self.begin(next(days)).numbered()
        late = self.begin().accept()
        until_waiting(1)
        self.assertEqual(tomorrow.accept().result(), self.last + 1)
        self.assertRaises(InvoiceNumberError, late.result)

    def test_a_new_day_that_is_rolled_back_leaves_the_old_one_open(self) -> None:
        tomorrow = self.begin(next(days)).numbered()
        today = self.begin().accept()
        until_waiting(1)
        tomorrow.reject()
        self.assertEqual(today.result(), self.last + 1)

    def test_a_batch_and_another_document_wait_and_get_the_next_numbers(self) -> None:
        def other_document() -> int:
            return request(lambda: int(Sequence(self.sequence).get()))

        ids = self.draft(), self.draft()
        for work, expected in ((lambda: self.post(*ids), self.last + 3), (other_document, self.last + 5)):
            posting = self.begin().numbered()
            waiting = self.users.submit(work)
            until_waiting(1)
            posting.accept()
            self.assertEqual(waiting.result(PATIENCE_S), expected)
        self.assertEqual(self.post(self.draft()), self.last + 6)

    def test_a_caller_that_swallows_the_conflict_commits_nothing(self) -> None:
        first, id_ = self.begin().numbered(), self.draft()
        self.stops[id_] = lambda _invoice: first.reject()
        # PostgreSQL would answer the COMMIT with a ROLLBACK, and no error.
        with self.assertRaises(TrancaError) as at_commit, transaction():
            with self.assertRaisesRegex(backend.DatabaseOperationalError, "was not committed before its successor"):
                Invoice.post([Invoice(id_)])
        self.assertEqual(at_commit.exception.code, "transactionLost")
        self.assertEqual(query("SELECT max(number::int) FROM account_invoice"), [(self.last,)])
        self.assertEqual(self.begin().accept().result(), self.last + 1)

    def test_follows_a_raised_next_number(self) -> None:
        self.post(self.draft())
        request(lambda: Sequence.write([Sequence(self.sequence)], {"number_next": self.last + 10}))
        self.assertEqual([self.post(self.draft()) for _ in range(2)], [self.last + 10, self.last + 11])
        self.gaps_before += 8

    def test_a_number_that_another_program_gives_back_too_late_becomes_a_gap(self) -> None:
        late = self.ask("sequence.reserve", owner="other program")
        self.assertEqual(self.post(self.draft()), self.last + 2)
        self.ask("sequence.rollback", owner="other program", value=late["value"], id=late["id"])
        self.assertEqual(self.post(self.draft()), self.last + 3)
        self.gaps_before += 1

    def test_the_default_keeps_trytons_lock(self) -> None:
        config.remove_option("tranca", "side_by_side")
        self.post(self.draft())
        first = self.begin().numbered()
        self.assertRaisesRegex(backend.DatabaseOperationalError, "could not obtain lock", self.post, self.draft())
        self.assertEqual(first.accept().result(), self.last + 2)

    def test_random_rollbacks_and_days(self) -> None:
        chance = random.Random(os.environ.get("TRANCA_SEED", "1"))
        dates = [self.day, next(days), next(days)]
        ids = [self.draft(date) for date in dates for _ in range(10)]
        for id_ in chance.sample(ids, 6):
            self.stops[id_] = mock.Mock(side_effect=Rejected)
        results = [self.users.submit(self.post, id_) for id_ in ids]
        errors = {type(result.exception(PATIENCE_S)) for result in results}
        self.assertLessEqual(errors, {type(None), Rejected, InvoiceNumberError})
        numbers = sorted(result.result() for result in results if result.exception() is None)
        self.assertGreater(len(numbers), 8)
        self.assertEqual(numbers, list(range(self.last + 1, self.last + 1 + len(numbers))))


if __name__ == "__main__":
    unittest.main()
