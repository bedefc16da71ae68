"""Tests the installed module in the Tryton database DB_NAME, against a cluster that has no license rules yet."""

from __future__ import annotations

import secrets
import threading
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from typing import Any
from unittest import mock

import tranca
from support import DATABASE, PATIENCE_S, admin, pool, until
from trytond import security
from trytond.exceptions import UserError
from trytond.ir import cron, sequence, session
from trytond.modules.tranca import cluster, hooks, licenses, register
from trytond.modules.tranca import cron as module_cron
from trytond.res import user
from trytond.transaction import Transaction

PASSWORD = secrets.token_urlsafe(24)


def transaction(**context: Any) -> Any:
    return Transaction().start(DATABASE, 0, context=context)


def lose_session() -> None:
    client = cluster.client(DATABASE)
    admin.request("session.end", session=client.session, reason="a test of a lost session")
    until(lambda: client.is_lost)


class Hooks(unittest.TestCase):
    def test_other_sources_are_refused_with_the_cause(self) -> None:
        def passes_by(self: Any, _lock: bool = False) -> None:
            pass

        changes = [
            (hooks, "SERIES", "7.4", "series is 7.4, expected 6.0 or 7.0"),
            (sequence.SequenceStrict, "get", lambda self: None, r"get takes \(self\), expected \(self, _lock\)"),
            (sequence.Sequence, "get", passes_by, "Sequence.get does not call .*_get_sequence"),
            (sequence.Sequence, "get_many", passes_by, "has the method get_many"),
            (sequence.Sequence, "_get_many", passes_by, "has the method _get_many"),
            (security, "login", passes_by, "login does not call .*get_login"),
            (security, "check", passes_by, "check does not call .*Session.check"),
            (user.User, "get_login", passes_by, "get_login takes"),
            (session, "Session", object, "Session.check is missing"),
            (cron.Cron, "run", lambda db_name: None, "run does not call .*run_once"),
        ]
        for target, name, value, cause in changes:
            with self.subTest(cause), mock.patch.object(target, name, value, create=True):
                self.assertRaisesRegex(tranca.TrancaError, cause, register)

    def test_another_module_cannot_add_a_way_around(self) -> None:
        with mock.patch.object(Sequences.model, "get_many", print, create=True):
            self.assertRaisesRegex(tranca.TrancaError, "has the method get_many", Sequences.model.__post_setup__)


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
        self.write(number_next=5)
        self.assertEqual(self.get(), ["5"])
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
            (gap["from"], gap["reason"]), ("0000000002", "outOfOrderAfter: 0000000003")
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

    def test_refuses_a_number_that_another_module_has_made(self) -> None:
        self.create()
        with mock.patch.object(self.model, "_get_sequence", return_value="7"):
            self.assertRaisesRegex(tranca.TrancaError, "has made the number 7 without Tranca", self.get)

    def test_gives_no_number_without_a_cluster(self) -> None:
        self.create()
        unreachable = mock.patch.object(tranca.Connector, "client", side_effect=tranca.Unreachable("no leader was found"))
        with unreachable, self.assertRaisesRegex(UserError, 'no number for the sequence "Test".*no leader was found'):
            self.get()
        self.assertEqual(self.get(), ["1"])


@mock.patch.multiple(licenses, ROUND_S=0.1, GRACE_S=PATIENCE_S)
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
        # Neither the next round nor a renewal comes in time: only the notice of the loss can sign the user out.
        has_lost = licenses.of_database(DATABASE)._has_lost
        with mock.patch.multiple(licenses, ROUND_S=2 * PATIENCE_S, RENEW_S=2 * PATIENCE_S):
            with mock.patch.object(has_lost, "wait", wraps=has_lost.wait) as wait:
                until(lambda: mock.call(2 * PATIENCE_S) in wait.call_args_list)
            admin.request("license.forceRelease", grant=grant, reason="left for the day", coolDownMs=600_000)
            until(lambda: security.check(DATABASE, *caio) is None)
        self.assertEqual(security.check(DATABASE, *ana_again), ana_again[0])


class ScheduledTasks(unittest.TestCase):
    model = pool.get("ir.cron")

    def setUp(self) -> None:
        with transaction():
            self.model.write(self.model.search([]), {"active": False})
        self.id_ = self.schedule()

    def schedule(self) -> int:
        with transaction():
            return self.model.create([{"method": "ir.queue|clean", "interval_number": 1, "interval_type": "days"}])[0].id

    def run_tasks(self, task: Callable[[], object]) -> None:
        with mock.patch.object(pool.get("ir.queue"), "clean", task):
            self.model.run(DATABASE)

    def is_due(self) -> bool:
        return self.id_ in self.due()

    def due(self) -> list[int]:
        with transaction():
            return [task.id for task in self.model.search([("next_call", "=", None)])]

    def force_lock(self) -> None:
        with self.assertLogs(module_cron.logger, "WARNING") as logs:
            admin.request("holding.forceRelease", kind="lock", name="ir.cron", reason="a test of a forced release")
            until(lambda: logs.output)
        self.assertRegex(logs.output[0], "is lost: forced")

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

    def test_a_short_task_runs_once_on_all_servers(self) -> None:
        task = mock.Mock()
        with mock.patch.object(pool.get("ir.queue"), "clean", task), ThreadPoolExecutor(4) as servers:
            list(servers.map(self.model.run, [DATABASE] * 12))
        self.assertEqual((task.call_count, self.is_due()), (1, False))

    def check_loss(self, lose: Callable[[], object], error: type[Exception], level: str = "ERROR") -> None:
        def task() -> None:
            pool.get("ir.sequence.type").create([{"name": "Written by the task"}])
            lose()

        with self.assertLogs("trytond.ir.cron", level), self.assertRaises(error):
            self.run_tasks(task)
        with transaction():
            self.assertEqual(pool.get("ir.sequence.type").search([("name", "=", "Written by the task")]), [])
        self.assertTrue(self.is_due())

    def test_a_task_that_lost_its_session_commits_nothing_and_stays_due(self) -> None:
        self.check_loss(lose_session, tranca.SessionLost)

    def test_a_task_whose_lock_was_forced_commits_nothing_and_stays_due(self) -> None:
        self.check_loss(self.force_lock, tranca.Refused)

    def test_a_task_whose_draw_fails_after_the_loss_stays_due(self) -> None:
        sequences = Sequences()
        sequences.create()
        causes = []

        def draw_after_loss() -> None:
            self.force_lock()
            try:
                sequences.model(sequences.id_).get()
            except UserError as error:
                causes.append(error.__cause__.code)
                raise

        # Tryton 7.0 logs the UserError of a task only as information.
        self.check_loss(draw_after_loss, tranca.Refused, "INFO")
        self.assertEqual(causes, ["notHolder"])

    def test_a_task_whose_machine_slept_commits_nothing_and_stays_due(self) -> None:
        def sleep() -> None:
            # The machine wakes, and has not heard from the cluster yet.
            stack.enter_context(mock.patch.object(tranca.Lock, "is_held", False))

        with ExitStack() as stack, self.assertLogs("trytond.ir.cron", "ERROR") as logs:
            self.run_tasks(sleep)
        self.assertRegex(logs.output[0], "not held any more")
        self.assertTrue(self.is_due())

    def test_after_a_loss_a_committed_task_is_done_and_the_next_does_not_begin(self) -> None:
        self.schedule()
        finish = module_cron._LockGuard.tpc_finish
        losses = [self.force_lock]

        def lose_after_commit(guard: Any, committed: Any) -> None:
            finish(guard, committed)
            while losses:
                losses.pop()()

        task = mock.Mock()
        with mock.patch.object(module_cron._LockGuard, "tpc_finish", lose_after_commit):
            with self.assertLogs("trytond.ir.cron", "ERROR"), self.assertRaises(tranca.Refused):
                self.run_tasks(task)
        self.assertEqual((task.call_count, len(self.due())), (1, 1))


if __name__ == "__main__":
    unittest.main()
