"""The same cases run on `MemoryConnector` and on the cluster at TRANCA_ADDRESSES, whose key has two units of TRANCA_PRODUCT."""

from __future__ import annotations

import os
import secrets
import sqlite3
import sys
import tempfile
import threading
import time
import unittest
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from datetime import datetime, timedelta, timezone
from typing import Any
from unittest import mock

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))

import tranca
from tranca import _settle_limits, _tuning
from tranca.testing import MemoryConnector

PRODUCT = int(os.environ["TRANCA_PRODUCT"])
PATIENCE = timedelta(minutes=2)
HOUR = timedelta(hours=1)


class Contract(unittest.TestCase):
    tranca: tranca.Connector

    def pass_time(self, duration: timedelta, is_over: Callable[[], object]) -> None:
        raise NotImplementedError

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.addCleanup(self.tranca.close)
        self.connect = lambda: sqlite3.connect(os.path.join(folder.name, "erp.db"), timeout=PATIENCE.seconds)

    @contextmanager
    def fails(self, code: str, **detail: object) -> Iterator[Any]:
        with self.assertRaises(tranca.TrancaError) as caught:
            yield caught
        found = getattr(caught.exception, "detail", {})
        self.assertEqual((caught.exception.code, {name: found.get(name) for name in detail}), (code, detail))

    def seat(self, user: str, **identity: str) -> tranca.Seat:
        seat = self.tranca.seat(PRODUCT, user=user, group="sales", **identity)
        self.addCleanup(seat.release)
        return seat

    def lease(self, user: str, names: Any = "order", application: str = "shop") -> tranca.UserLease:
        return self.tranca.lock_lease(names, application=application, user=user)

    def elsewhere(self, name: str = "order", **options: Any) -> int:
        """Takes the lock on another thread, and returns its token."""

        def take() -> int:
            with self.tranca.lock(name, within=None, **{"wait_ms": 0, **options}) as lock:
                return lock.token

        with ThreadPoolExecutor(1) as thread:
            return thread.submit(take).result()

    def draw(self, name: str = "invoice", **options: Any) -> str:
        with self.tranca.numbers(self.connect).transaction() as tx:
            return tx.draw(name, **options).text

    def test_a_user_keeps_one_unit_until_the_release(self) -> None:
        grants = [seat.acquire(HOUR) for seat in (self.seat("Maria"), self.seat("maria"), self.seat("maria", company="02"), self.seat("ana"))]
        self.assertEqual([(one.is_new, one.status) for one in grants], [(True, "inUse"), (False, "inUse"), (True, "waived"), (True, "inUse")])
        with self.fails("exhausted", cause="exhausted") as caught:
            self.seat("caio").acquire(HOUR)
        self.assertRegex(caught.exception.detail["ticket"], r"^\w{4}-\w{4}$")
        self.assertEqual([(one.user, one.company) for one in self.tranca.seats()], [("maria", ""), ("maria", "02"), ("ana", "")])
        self.assertEqual((self.tranca.seats(PRODUCT + 1), self.tranca.free_units(PRODUCT)), ([], 0))
        self.assertEqual([self.seat("ana").release(), self.seat("ana").release(), self.tranca.free_units(PRODUCT)], [True, False, 1])

    def test_a_seat_ends_after_the_duration_of_its_last_call(self) -> None:
        self.seat("maria").acquire(HOUR)
        (seat,) = self.tranca.seats(PRODUCT)
        self.assertAlmostEqual(seat.ends_ms, seat.since_ms + 3_600_000, delta=120_000)
        self.seat("maria").acquire(timedelta(seconds=1))
        self.pass_time(timedelta(seconds=1), lambda: not self.tranca.seats())
        self.assertTrue(self.seat("maria").acquire(HOUR).is_new)

    def test_an_unknown_product_is_refused(self) -> None:
        with self.fails("notInContract", cause="notInContract"):
            self.tranca.seat(PRODUCT + 1, user="maria", group="sales").acquire(HOUR)
        with self.fails("unknownProduct"):
            self.tranca.free_units(PRODUCT + 1)

    def test_a_lock_excludes_other_threads_but_no_nested_block(self) -> None:
        with self.tranca.lock(["order", "item"]) as lock:
            with self.tranca.lock("order", wait_ms=0) as nested:
                self.assertEqual((nested.token, nested.is_held), (lock.token, True))
            # A negative timedelta is no wait, even that of -1 ms.
            for wait, code in ((timedelta(milliseconds=-1), "held"), (timedelta(milliseconds=20), "timeout")):
                with self.fails(code, name="order"):
                    self.elsewhere(wait_ms=wait)
            self.assertFalse(lock.wait_lost(timedelta(milliseconds=1)))
            self.elsewhere(company="02")
        self.assertFalse(lock.is_held)
        self.assertGreater(self.elsewhere(), lock.token)
        with self.tranca.lock("order", mode="shared"):
            self.elsewhere(mode="shared")
            with self.fails("held"):
                self.elsewhere()

    def test_of_two_blocks_that_wait_for_each_other_one_gets_a_deadlock(self) -> None:
        both = threading.Barrier(2)

        def take(first: str, second: str) -> str:
            try:
                with self.tranca.lock(first):
                    both.wait(PATIENCE.seconds)
                    with self.tranca.lock(second, wait_ms=PATIENCE):
                        return "done"
            except tranca.Refused as refusal:
                return refusal.code

        with ThreadPoolExecutor(2) as threads:
            self.assertEqual(sorted(threads.map(take, "ab", "ba")), ["deadlock", "done"])

    def test_a_lease_belongs_to_its_key(self) -> None:
        lease, other = self.tranca.lock_lease("nightly", key="one"), self.tranca.lock_lease("nightly")
        lease.acquire(HOUR, wait_ms=timedelta(seconds=1))
        again = self.tranca.lock_lease("nightly", key="one")
        again.acquire(HOUR)
        self.assertEqual((again.token, other.try_acquire(HOUR), other.release()), (lease.token, False, False))
        with self.fails("notHolder"):
            other.renew(HOUR)
        self.assertEqual((again.release(), other.try_acquire(HOUR)), (True, True))

    def test_an_edit_lock_names_its_user_and_can_be_taken_over(self) -> None:
        maria, tab, ana = self.lease("maria"), self.lease("maria"), self.lease("ana")
        maria.acquire(HOUR)
        tab.renew(HOUR)
        self.assertEqual((tab.token, ana.holder()), (maria.token, ("maria", "shop", maria.since_ms, tab.until_ms)))
        for attempt in (lambda: ana.acquire(HOUR), self.elsewhere, lambda: self.lease("ana", application="other").take_over(HOUR)):
            with self.fails("held", user="maria", untilMs=tab.until_ms, isSaving=None):
                attempt()
        with self.fails("notHolder", user="maria"):
            ana.renew(HOUR)
        ana.take_over(HOUR, "lunch")
        with self.fails("notHolder", user="ana"), maria.save(maria.token):
            self.fail("it has saved")
        self.assertEqual((ana.token > maria.token, maria.release(), ana.release(), ana.holder()), (True, False, True, None))

    def test_a_save_keeps_out_a_second_click_and_a_take_over(self) -> None:
        maria = self.lease("maria")
        maria.acquire(HOUR)
        with maria.save(str(maria.token)) as lock:
            self.assertGreater(lock.token, maria.token)
            with self.fails("held", isSaving=True), maria.save(maria.token):
                self.fail("it has saved twice")
            with self.fails("held", isSaving=True):
                self.lease("ana").take_over(HOUR)
            maria.release()
            self.assertFalse(self.lease("ana").try_acquire(HOUR))
        self.elsewhere()

    def test_an_old_page_cannot_save_after_its_lease_has_ended(self) -> None:
        maria = self.lease("maria", ["order", "customer"])
        maria.acquire(timedelta(seconds=2))
        old_token = maria.token
        self.pass_time(timedelta(seconds=2), lambda: maria.holder() is None)
        maria.acquire(HOUR)
        with self.fails("notHolder"), maria.save(old_token):
            self.fail("it has saved")

    def test_a_number_that_was_rolled_back_goes_to_the_next_draw(self) -> None:
        numbers = self.tranca.numbers(self.connect)
        with numbers.transaction() as tx:
            tx.connection.execute("CREATE TABLE invoice (number TEXT)")
        for has_stock in (False, True):
            with suppress(LookupError), numbers.transaction() as tx:
                number = tx.draw("invoice")
                tx.connection.execute("INSERT INTO invoice VALUES (?)", (number.text,))
                if not has_stock:
                    raise LookupError("no stock")
            self.assertEqual((number.text, number.committed, number.reissued), ("000000001", has_stock, has_stock))
        with closing(self.connect()) as connection:
            self.assertEqual(connection.execute("SELECT number FROM invoice").fetchall(), [("000000001",)])
            many = numbers.draw_many(connection, "invoice", 2)
            many.verify()
            connection.commit()
            self.assertEqual((many.settle(committed=True), [int(one.value) for one in many]), (True, [2, 3]))

    def test_a_spec_gives_the_text(self) -> None:
        yearly = tranca.spec(width=3, reset="year", utcOffsetMinutes=0, prefix="{company}/{year}/")
        years = [datetime.now(timezone.utc).year]
        first, other = self.draw(company="A", spec=yearly), self.draw(company="B")
        years.append(datetime.now(timezone.utc).year)
        self.assertIn(first, [f"A/{year}/001" for year in years])
        self.assertIn(other, [f"B/{year}/001" for year in years])
        self.assertEqual(self.draw(company="A", period="2020"), "A/2020/001")
        self.assertEqual(self.draw("seeded", spec=tranca.spec(width=2), seed="98"), "99")
        for code, name, options in [
            ("overflow", "seeded", {}),
            ("definitionDiffers", "seeded", {"spec": tranca.spec(width=3)}),
            ("badSeed", "short", {"seed": "12"}),
            ("invalid", "no zone", {"spec": tranca.spec(reset="year")}),
        ]:
            with self.fails(code):
                self.draw(name, **options)

    def test_mistakes_with_a_transaction_are_refused(self) -> None:
        numbers = self.tranca.numbers(self.connect)
        with self.tranca.lock("outer"), numbers.transaction() as tx:
            with self.fails("lockInTransaction"), self.tranca.lock("order"):
                self.fail("the lock was granted")
            with self.fails("nestedTransaction"), numbers.transaction():
                self.fail("the transaction has begun")
        with self.fails("invalid"):
            tx.draw("invoice")
        with closing(self.connect()) as connection, self.fails("notInTransaction"):
            connection.isolation_level = None
            numbers.draw(connection, "invoice")


class Member(Contract):
    def setUp(self) -> None:
        durations = {"ttl_ms": timedelta(minutes=1), "patience_ms": PATIENCE, "lock_delay_ms": timedelta(0)}
        self.tranca = tranca.Connector(os.environ["TRANCA_ADDRESSES"], f"contract-{secrets.token_hex(4)}", **durations)
        # The cases look at a number right after its transaction, also on a busy machine.
        for patched in (
            mock.patch.object(_settle_limits, "ANSWER_S", PATIENCE.seconds),
            mock.patch.multiple(_tuning, SETTLE_WAIT_S=PATIENCE.seconds, STALL_S=PATIENCE.seconds),
        ):
            patched.start()
            self.addCleanup(patched.stop)
        super().setUp()

    def pass_time(self, duration: timedelta, is_over: Callable[[], object]) -> None:
        deadline = time.monotonic() + (duration + PATIENCE).seconds
        while not is_over():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.05)

    def test_the_calls_of_an_owner_take_a_timedelta(self) -> None:
        with self.tranca.owner("maria") as maria:
            self.assertTrue(maria.license(PRODUCT, user="maria", group="sales", wait_ms=HOUR, idleMs=HOUR).is_held)
            self.assertTrue(maria.permits("reports", total=1, wait_ms=HOUR).is_held)
            number = maria.reserve("label", spec=tranca.spec(reservationTtlMs=HOUR), ttl_ms=PATIENCE)
            self.assertEqual(number._holding.lifetime[1], PATIENCE.seconds)


class Memory(Contract):
    def setUp(self) -> None:
        self.tranca = self.memory = MemoryConnector(products={PRODUCT: 2})
        patched = mock.patch("socket.socket", side_effect=AssertionError("it has used the network"))
        patched.start()
        self.addCleanup(patched.stop)
        super().setUp()

    def pass_time(self, duration: timedelta, is_over: Callable[[], object]) -> None:
        self.memory.advance(duration)
        self.assertTrue(is_over())

    def test_what_it_does_not_model_names_the_cure(self) -> None:
        for attempt in (
            lambda: self.tranca.seat("fiscal", user="maria").acquire(HOUR),
            lambda: self.tranca.owner("maria").reserve("label"),
            lambda: self.draw(after=""),
            lambda: self.draw(spec=tranca.spec(digits="soma1")),
            self.tranca.client,
        ):
            with self.fails("invalid") as caught:
                attempt()
            self.assertIn("empty_namespace", str(caught.exception))


del Contract

if __name__ == "__main__":
    unittest.main()
