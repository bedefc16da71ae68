"""Tests the installed module in the Tryton database DB_NAME, against a cluster that has no license rules yet.

TRANCA_ADMIN is a JSON list: the arguments of `tranca.tls` for an administrator.
"""

from __future__ import annotations

import json
import os
import secrets
import threading
import time
import unittest
from collections.abc import Callable
from typing import Any
from unittest import mock

import tranca
from trytond import security
from trytond.config import config
from trytond.exceptions import UserError
from trytond.pool import Pool
from trytond.transaction import Transaction

DATABASE = os.environ["DB_NAME"]
PATIENCE_S = 120
PASSWORD = secrets.token_urlsafe(24)

pool = Pool(DATABASE)
pool.init()

from trytond.modules.tranca import cluster, licenses  # noqa: E402 - Tryton makes a module importable when its pool starts.

admin = tranca.connect(config.get("tranca", "addresses"), DATABASE, tls=tranca.tls(*json.loads(os.environ["TRANCA_ADMIN"])))


def transaction(**context: Any) -> Any:
    return Transaction().start(DATABASE, 0, context=context)


def until(is_done: Callable[[], object]) -> None:
    deadline = time.monotonic() + PATIENCE_S
    while not is_done():
        assert time.monotonic() < deadline, "the condition never became true"
        time.sleep(0.05)


def lose_session() -> None:
    client = cluster.client(DATABASE)
    admin.request("session.end", session=client.session, reason="a test of a lost session")
    until(lambda: client.is_lost)


class Sequences(unittest.TestCase):
    model = pool.get("ir.sequence.strict")

    def create(self, **values: Any) -> None:
        with transaction():
            (kind,) = pool.get("ir.sequence.type").create([{"name": "Test"}])
            self.id_ = self.model.create([{"name": "Test", "sequence_type": kind.id, **values}])[0].id

    def write(self, **values: Any) -> None:
        with transaction():
            self.model.write([self.model(self.id_)], values)

    def get(self, count: int = 1) -> list[str]:
        with transaction():
            return [self.model(self.id_).get() for _ in range(count)]

    def ask(self, operation: str, **fields: Any) -> Any:
        with transaction():
            name = self.model(self.id_).tranca_name
        return admin.request(operation, name=name, scope={"company": "", "branch": ""}, **fields)

    def test_continues_the_counter_with_prefix_and_padding(self) -> None:
        self.create(number_next=41, prefix="F-", suffix="/A", padding=4)
        self.assertEqual(self.get(2), ["F-0041/A", "F-0042/A"])
        counter = self.ask("sequence.get")
        self.assertEqual((counter["last"], counter["reserved"], counter["gaps"]), ("0000000042", [], 0))
        with transaction():
            self.assertEqual(self.model(self.id_).number_next, 43)

    def test_counts_from_zero_and_in_steps(self) -> None:
        self.create(number_next=0)
        self.assertEqual(self.get(2), ["0", "1"])
        self.write(number_next=13, number_increment=10)
        self.assertEqual(self.get(2), ["13", "23"])
        self.write(number_increment=-1)
        with self.assertRaisesRegex(UserError, "the next number 33 and the increment -1"):
            self.get()

    def test_a_rollback_gives_the_number_back(self) -> None:
        self.create()
        with self.assertRaises(KeyError), transaction():
            self.model(self.id_).get()
            raise KeyError("the invoice is wrong")
        self.assertEqual(self.ask("sequence.lookup", value="0000000001")["state"], "free")
        self.assertEqual(self.get(), ["1"])

    def test_the_number_of_a_dead_server_comes_before_the_next_one(self) -> None:
        self.create()
        with transaction() as dying, mock.patch.object(dying, "atexit"):
            self.model(self.id_).get()
            dying.rollback()
        self.assertEqual(self.get(2), ["1", "2"])

    def test_a_number_that_comes_back_too_late_becomes_a_gap(self) -> None:
        self.create()
        self.get()
        late = self.ask("sequence.reserve", owner="other program")
        self.assertEqual(self.get(), ["3"])
        self.ask("sequence.rollback", owner="other program", value=late["value"], id=late["id"])
        self.assertEqual(self.get(), ["4"])
        (gap,) = self.ask("sequence.gaps")["gaps"]
        self.assertEqual(
            (gap["from"], gap["reason"]), ("0000000002", "out of order: the application has counted up to 0000000003")
        )

    def test_follows_a_changed_next_number(self) -> None:
        self.create()
        self.get()
        self.write(number_next=100)
        self.assertEqual(self.get(), ["100"])
        self.assertEqual(sum(gap["count"] for gap in self.ask("sequence.gaps")["gaps"]), 98)
        self.write(number_next=1, prefix="B")
        self.assertEqual(self.get(2), ["B1", "B2"])

    def test_goes_on_after_a_lost_session(self) -> None:
        self.create()
        self.get()
        lose_session()
        self.assertEqual(self.get(), ["2"])

    def test_gives_no_number_without_a_cluster(self) -> None:
        self.create()
        unreachable = mock.patch.object(tranca.Connector, "client", side_effect=tranca.Unreachable("no leader was found"))
        with unreachable, self.assertRaisesRegex(UserError, 'no number for the sequence "Test".*no leader was found'):
            self.get()
        self.assertEqual(self.get(), ["1"])


@mock.patch.multiple(licenses, ROUND_S=0.1, GRACE_S=PATIENCE_S, RENEW_S=0.0)
class Licenses(unittest.TestCase):
    def sign_in(self, login: str, **context: Any) -> Any:
        return security.login(DATABASE, login, {"password": PASSWORD}, context=context)

    def holders(self) -> list[str]:
        return sorted(grant["user"] for grant in admin.request("license.grants")["grants"])

    def test_each_signed_in_user_has_one_unit(self) -> None:
        two_users = {"kind": "max", "product": 0, "subject": {"type": "all", "value": ""}, "amount": 2}
        admin.request("license.rules", rules=[two_users], version=1)
        with transaction():
            pool.get("res.user").create([{"name": name, "login": name, "password": PASSWORD} for name in ("ana", "bia", "caio")])
        self.assertIsNone(security.login(DATABASE, "caio", {"password": "wrong"}))
        ana, ana_again, bia = self.sign_in("ana"), self.sign_in("ana"), self.sign_in("bia")
        until(lambda: self.holders() == ["ana", "bia"])

        with self.assertRaises(UserError) as refused:
            self.sign_in("caio")
        ticket = admin.request("license.denials")["denials"][0]["ticket"]
        self.assertRegex(refused.exception.message, f'no license for "caio" now \\(overMax\\).*: {ticket}$')
        with self.assertRaisesRegex(UserError, 'Não há licença para "caio"'):
            self.sign_in("caio", language="pt")

        lose_session()
        until(lambda: self.holders() == ["ana", "bia"])

        security.logout(DATABASE, *ana)
        security.logout(DATABASE, *bia)
        with mock.patch.object(licenses, "GRACE_S", 0.0):
            until(lambda: self.holders() == ["ana"])
        caio = self.sign_in("caio")
        until(lambda: self.holders() == ["ana", "caio"])

        (grant,) = [grant["grant"] for grant in admin.request("license.grants")["grants"] if grant["user"] == "caio"]
        admin.request("license.forceRelease", grant=grant, reason="left for the day", coolDownMs=600_000)
        until(lambda: security.check(DATABASE, *caio) is None)
        self.assertEqual(security.check(DATABASE, *ana_again), ana_again[0])


class ScheduledTasks(unittest.TestCase):
    model = pool.get("ir.cron")

    def setUp(self) -> None:
        with transaction():
            self.model.write(self.model.search([]), {"active": False})
            (cron,) = self.model.create([{"method": "ir.queue|clean", "interval_number": 1, "interval_type": "days"}])
        self.id_ = cron.id

    def run_tasks(self, task: Callable[[], object]) -> None:
        with mock.patch.object(pool.get("ir.queue"), "clean", task):
            self.model.run(DATABASE)

    def is_due(self) -> bool:
        with transaction():
            return self.model(self.id_).next_call is None

    def test_only_the_holder_of_the_lock_runs_tasks(self) -> None:
        runs: list[str] = []

        def task() -> None:
            # Tryton's own lock ends here.
            Transaction().commit()
            if threading.current_thread() is threading.main_thread():
                other = threading.Thread(target=self.model.run, args=(DATABASE,))
                other.start()
                other.join()
            runs.append(threading.current_thread().name)

        self.run_tasks(task)
        self.assertEqual((runs, self.is_due()), (["MainThread"], False))
        admin.owner("next").lock("ir.cron", wait_ms=0).release()

    def test_a_task_that_lost_the_lock_commits_nothing_and_stays_due(self) -> None:
        def task() -> None:
            pool.get("ir.sequence.type").create([{"name": "Written by the task"}])
            lose_session()

        with self.assertLogs("trytond.ir.cron", "ERROR"), self.assertRaises(tranca.SessionLost):
            self.run_tasks(task)
        with transaction():
            self.assertEqual(pool.get("ir.sequence.type").search([("name", "=", "Written by the task")]), [])
        self.assertTrue(self.is_due())


if __name__ == "__main__":
    unittest.main()
