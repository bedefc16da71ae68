"""Tests the calls and options that only a connector has, against the cluster at TRANCA_ADDRESSES."""

from __future__ import annotations

import asyncio
import os
import secrets
import sqlite3
import sys
import tempfile
import threading
import time
import unittest
from collections.abc import Awaitable, Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from types import SimpleNamespace
from typing import Any
from unittest import mock

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))

import tranca
from tranca import aio
from tranca._gateway import GatewaySession
from tranca._holdings import Holding
from tranca._line import OK, REFUSED, Line
from tranca._loop_wait import wait_in_loop
from tranca._outage import OutageDetector
from tranca._session import Session
from tranca._steps import BLOCKING, Future

ADDRESSES = os.environ["TRANCA_ADDRESSES"]
PRODUCT = int(os.environ["TRANCA_PRODUCT"])
PATIENCE_S = 120
HOUR_MS = 3_600_000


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

    def holders(self, connector: tranca.Connector, name: str) -> list[str]:
        return [holder["owner"] for holder in connector.request("lock.get", name=name).get("holders", ())]

    def until_queued(self, connector: tranca.Connector, name: str, count: int) -> None:
        deadline = time.monotonic() + PATIENCE_S
        while len(connector.request("lock.get", name=name).get("queue", ())) < count:
            self.assertLess(time.monotonic(), deadline, f"nobody waits for {name}")

    def threads(self) -> ThreadPoolExecutor:
        """Returns a thread pool that is shut down after the test. Call this before `blocking` creates the connector. Cleanups
        run in reverse order, so the connector is then closed first, which ends the waits of the threads."""
        threads = ThreadPoolExecutor(10)
        self.addCleanup(threads.shutdown)
        return threads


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
            patient, fast = self.awaited(patience_ms=20, fail_fast=False), self.awaited(patience_ms=20)
            for connector in (patient, fast):
                self.assertTrue(self.waits(connector))
                with self.assertRaises(tranca.Unreachable):
                    await connector.client()
            self.assertEqual([self.waits(patient), self.waits(fast)], [True, False])
        await wait_in_loop(fast._link().sessions.current()._session.opened, PATIENCE_S)
        self.assertTrue(fast.is_connected)
        client = await fast.client()
        with self.without_cluster():
            client._session._lose("the test has ended it")
            self.assertTrue(self.waits(fast), "the next outage begins with a full wait")

    def with_members_of(self, version: str) -> Any:
        learn = Line._learn
        return mock.patch.object(Line, "_learn", lambda line, welcome: learn(line, {**welcome, "software": version}))

    def test_an_old_member_is_refused_and_is_no_outage(self) -> None:
        advice = "is older than 0.6.0: upgrade the members first"
        fast = self.blocking(patience_ms=PATIENCE_S * 1000)
        with self.with_members_of("0.5.0"):
            for call in (lambda: tranca.connect(ADDRESSES, self.namespace), fast.client, fast.client):
                with self.assertRaisesRegex(tranca.Refused, advice) as caught:
                    call()
                self.assertEqual(caught.exception.code, "levelTooLow")
                self.assertFalse(fast._link().sessions.current()._session.outage.is_down)
        while not fast.is_connected:
            time.sleep(0.01)
        with fast.lock("a") as lock:
            self.assertTrue(lock.is_held, "the connector goes on after the upgrade")

    def test_members_of_later_versions_are_accepted(self) -> None:
        for version in ("0.6.0", "0.10.0", "1.0.0", "10.5.0"):
            with self.with_members_of(version), tranca.connect(ADDRESSES, self.namespace) as client:
                self.assertTrue(client.owner("ana").lock("a").is_held, version)

    def test_a_session_does_not_move_to_an_old_member(self) -> None:
        with tranca.connect(ADDRESSES, self.namespace) as client, self.with_members_of("0.5.0"):
            client._session._post(client._session._binding.drop, "the test has cut it")
            with self.assertRaisesRegex(tranca.SessionLost, "upgrade the members first"):
                client.owner("ana").lock("a")

    @mock.patch("tranca._outage.PROBE_WAIT_MIN_S", 1.0)
    async def test_an_outage_ends_all_waits_while_the_session_lives_and_a_busy_lock_ends_none(self) -> None:
        connector = self.awaited(patience_ms=0, ttl_ms=120_000)
        session = connector._link().sessions.current()._session
        await wait_in_loop(session.opened, PATIENCE_S)
        held = await connector.owner("ana").lock("a")
        with self.assertRaisesRegex(tranca.Refused, "timeout"):
            await connector.owner("bia").lock("a", wait_ms=2200)
        with self.without_cluster():
            session._post(session._binding.drop, "the test has cut it")
            calls = [connector.owner("bia").lock("a"), connector.seat(PRODUCT, user="bia").acquire(HOUR_MS)]
            errors = await asyncio.gather(*calls, return_exceptions=True)
            self.assertEqual([error.code for error in errors], ["unreachable", "unreachable"])
            self.assertFalse(self.waits(connector))
            released = session.send("lock.release", {"owner": "ana", "names": ["a"], "token": held.token})
        await wait_in_loop(released, PATIENCE_S)
        await wait_in_loop(session.outage._awaited[0], PATIENCE_S)
        self.assertTrue((await connector.owner("caio").lock("a", wait_ms=0)).is_held)
        self.assertIs(connector._link().sessions.current()._session, session)

    def test_a_pause_of_the_process_with_an_unread_answer_is_no_outage(self) -> None:
        with mock.patch("tranca._outage.time") as clock:
            clock.monotonic.return_value = 0.0
            outage = OutageDetector(5.0, Future(), None)
            outage.maybe_probe(Future)
            clock.monotonic.return_value += 10
            while not outage.is_down:
                clock.monotonic.return_value += 0.5
            self.assertEqual(clock.monotonic(), 15, "the whole patience passes after the pause")
            clock.monotonic.return_value += 10
            self.assertTrue(outage.is_down, "a known outage lasts without checks")

    def test_a_stall_of_the_process_before_the_first_session_is_no_outage(self) -> None:
        for fail_fast in (True, False):
            with self.without_cluster(), mock.patch("tranca._outage.time") as clock:
                clock.monotonic.return_value = 0.0
                wait = self.blocking(patience_ms=5000, fail_fast=fail_fast)._client()
                next(wait)
                clock.monotonic.return_value += 6
                with self.assertRaises(tranca.Unreachable):
                    for _, seconds in wait:
                        clock.monotonic.return_value += seconds
                self.assertEqual(clock.monotonic(), 11, "the whole patience passes after the stall")

    def test_an_outage_ends_the_wait_for_a_lease_but_not_the_request_for_its_duration(self) -> None:
        connector = self.blocking()
        session, lease = connector.client()._session, connector.lock_lease("a")
        unanswered = mock.Mock(operation="session.call", is_done=False)
        with mock.patch.object(session, "send_detached", return_value=unanswered):
            waiting = lease._ask({"session": 1}, "lock.acquire", {"owner": "lease", "locks": [{"name": "a"}]})
            prolonging = lease._ask({"session": 1}, "lock.lease", lease._terms(HOUR_MS))
            self.assertEqual([next(waiting)[0], next(prolonging)[0]], [unanswered, unanswered])
            with mock.patch.object(OutageDetector, "is_down", True):
                self.assertRaises(tranca.Unreachable, next, waiting)
                self.assertIs(next(prolonging)[0], unanswered)

    def test_a_license_of_the_gateway_that_arrives_while_the_connector_closes_is_lost(self) -> None:
        def answer(method: str, *_: Any) -> tuple[dict[str, Any], bool]:
            if method == "POST":
                session.close()
            return {"grant": 1}, True

        session, holding = GatewaySession(mock.Mock(call=answer), "name"), Holding()
        BLOCKING.run(session.ask("license.checkout", {"owner": "ana"}, None, holding))
        self.assertEqual(holding.end.result, "closed")


class Waiting(Case):
    """Calls wait in the queue of a busy lock, while the test counts how often they wake and which requests the session sends."""

    COUNT = 5

    def setUp(self) -> None:
        super().setUp()
        self.wakeups = 0
        self.holder = self.blocking()

    async def must_cost_nothing(self, session: Session, start: Callable[[], Awaitable[Any]]) -> None:
        self.wakeups = 0
        held = self.holder.owner("ana").lock("a")
        calls = asyncio.gather(*(start() for _ in range(self.COUNT)))
        await asyncio.to_thread(self.until_queued, self.holder, "a", self.COUNT)
        with mock.patch.object(session, "_add", wraps=session._add) as added:
            # The cluster ends this wait after several of the session's probes.
            with self.assertRaisesRegex(tranca.Refused, "timeout"):
                await asyncio.to_thread(self.holder.owner("bia").lock, "a", wait_ms=2_500)
        wakeups, commands = self.wakeups, [call.args[0].operation for call in added.call_args_list if call.args[0].is_command]
        held.release()
        await calls
        self.assertEqual(commands, [])
        # With `fail_fast`, a call wakes once to join the long waits.
        self.assertLessEqual(wakeups, 0 if session.outage is None else self.COUNT)

    async def test_a_waiting_task_does_not_wake(self) -> None:
        async def counted(future: Future, seconds: float | None) -> None:
            await wait_in_loop(future, seconds)
            self.wakeups += not future.is_done

        async def work(connector: aio.Connector) -> None:
            async with connector.lock("a"):
                pass

        for fail_fast in (True, False):
            connector = self.awaited(fail_fast=fail_fast)
            session = (await connector.client())._session
            with self.subTest(fail_fast=fail_fast), mock.patch.object(aio, "wait_in_loop", counted):
                await self.must_cost_nothing(session, partial(work, connector))

    async def test_a_waiting_thread_does_not_wake(self) -> None:
        threads, waiting = self.threads(), set()

        def counted_lock() -> Any:
            lock = threading.Lock()

            def acquire(timeout: float = -1) -> bool:
                is_acquired = lock.acquire(timeout=timeout)
                self.wakeups += not is_acquired and threading.get_ident() in waiting
                return is_acquired

            return SimpleNamespace(acquire=acquire, release=lock.release)

        def work(connector: tranca.Connector) -> None:
            waiting.add(threading.get_ident())
            with connector.lock("a"):
                pass

        for fail_fast in (True, False):
            connector = self.blocking(fail_fast=fail_fast)
            session = connector.client()._session
            with self.subTest(fail_fast=fail_fast), mock.patch("tranca._steps.threading", wraps=threading, Lock=counted_lock) as module:
                module.TIMEOUT_MAX = threading.TIMEOUT_MAX
                await self.must_cost_nothing(session, partial(asyncio.get_running_loop().run_in_executor, threads, work, connector))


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


class Seats(Case):
    async def test_a_seat_outlives_its_connector_and_any_other_ends_it(self) -> None:
        first, second = self.blocking(), self.awaited()
        taken = first.seat(PRODUCT, user="ana", group="sales").acquire(HOUR_MS + 0.5)
        first.close()
        seat = second.seat(PRODUCT, user="ana", group="sales")
        kept = await seat.acquire(HOUR_MS)
        self.assertEqual((taken.is_new, kept.is_new, kept.grant, kept.product, kept.is_emergency), (True, False, taken.grant, PRODUCT, False))
        self.assertFalse(await second.seat(PRODUCT, user="bia", group="sales").release())
        self.assertEqual([await seat.release(), await seat.release()], [True, False])

    def test_wrong_arguments_are_named(self) -> None:
        connector = self.blocking()
        self.assertRaisesRegex(ValueError, "^duration_ms: 30, expected", connector.seat(PRODUCT, user="ana").acquire, 30)
        self.assertRaisesRegex(tranca.Refused, "unknownFeature", connector.seat("none", user="ana").acquire, HOUR_MS)
        self.assertRaisesRegex(tranca.Refused, "invalid", connector.seat(user="ana").acquire, HOUR_MS)

    def test_a_product_given_as_a_text_gets_a_hint(self) -> None:
        seat = self.blocking().seat(str(PRODUCT), user="ana")
        self.assertRaisesRegex(tranca.Refused, f"unknownFeature.*for the product {PRODUCT}, pass an int$", seat.acquire, HOUR_MS)

    def test_the_message_of_a_full_pool_is_short_and_the_detail_is_whole(self) -> None:
        holders = [{"user": f"user{at}"} for at in range(100)]
        error = tranca.Refused("seat.acquire", "exhausted", {"holders": holders, "tried": [1, 2], "ticket": "K7"})
        self.assertEqual(str(error), "seat.acquire was refused: exhausted {'holders': [{'user': 'user0'}, ...], 'tried': [1, 2], 'ticket': 'K7'}")
        self.assertEqual(len(error.detail["holders"]), 100)

    def at_limit(self, field: str, refusals: list[None]) -> Any:
        """Returns a patch that makes attempts to open a session fail with `busy`, as if the limit named `field` were reached.
        Each failure removes one item from `refusals`, and attempts succeed again once that list is empty."""
        receive = Session._on_message

        def refuse(session: Session, message: list[Any]) -> None:
            pending = session._requests.get(message[1]) if message[0] == OK else None
            opens = message[0] == OK and (session.number == 0 or (pending is not None and pending.operation == "session.begin"))
            if opens and message[1] != 0 and refusals:
                refusals.pop()
                message = [REFUSED, message[1], "busy", {"field": field, "max": 7}]
            receive(session, message)

        return mock.patch.object(Session, "_on_message", refuse)

    def test_a_client_waits_at_the_limit_of_sessions(self) -> None:
        refusals = [None, None]
        with self.at_limit("sessions", refusals):
            self.assertTrue(self.blocking().client())
        self.assertEqual(refusals, [])

    def test_the_limit_of_leases_is_reported_and_not_waited_for(self) -> None:
        connector = self.blocking()
        connector.client()
        with self.at_limit("leases", [None]), self.assertRaises(tranca.Refused) as caught:
            connector.lock_lease("a").try_acquire(HOUR_MS)
        self.assertEqual((caught.exception.code, caught.exception.detail), ("busy", {"field": "leases", "max": 7}))

    def test_the_error_after_the_patience_names_the_limit_of_sessions(self) -> None:
        with self.at_limit("sessions", [None] * 1_000):
            for call in (lambda: tranca.connect(ADDRESSES, self.namespace, patience_ms=2_000), self.blocking(patience_ms=2_000).client):
                self.assertRaisesRegex(tranca.Unreachable, "^no session was opened in time: .* limit of 7 sessions$", call)


class Locks(Case):
    def test_a_name_that_is_no_text_is_named(self) -> None:
        connector = self.blocking()
        for call in (connector.lock, connector.lock_lease, connector.owner("ana").lock):
            self.assertRaisesRegex(TypeError, "^names: 4711, expected a text or a list of texts$", call, 4711)

    def test_threads_exclude_each_other_also_with_one_object(self) -> None:
        threads, connector, invoices = self.threads(), self.blocking(), []
        order = connector.lock("order/1", user="ana")

        def click(_: int) -> None:
            with order:
                if not invoices:
                    invoices.append(self.holders(connector, "order/1"))

        list(threads.map(click, range(10)))
        self.assertRegex(str(invoices), r"^\[\['ana \(task \d+\)'\]\]$")
        self.assertEqual(self.holders(connector, "order/1"), [])

    def test_only_nested_blocks_get_in_again(self) -> None:
        threads, connector = self.threads(), self.blocking()
        with connector.lock("a", user="ana", company="01") as outer:
            with connector.lock(["a@01/", "b"], wait_ms=0) as inner:
                self.assertEqual((inner.names, inner.is_held, inner.token > outer.token), (["a@01/", "b"], True, True))
            connector.owner("ana").release()
            self.assertEqual((inner.is_held, outer.is_held, self.holders(connector, "b")), (False, True, []))
            self.assertEqual(threads.submit(connector.lock("a@01/", user="ana", wait_ms=0).__enter__).exception().code, "held")
        with connector.lock("a", mode="shared"):
            self.assertRaisesRegex(tranca.Refused, "upgrade", connector.lock("a").__enter__)
        self.assertEqual(self.holders(connector, "a"), [])
        self.assertRaisesRegex(ValueError, "^user", connector.lock, "a", user="é" * 101)

    def test_a_loss_reaches_each_block(self) -> None:
        connector, lost = self.blocking(), threading.Event()
        with self.assertRaisesRegex(tranca.Refused, "notHolder"), connector.lock("a") as outer:
            with self.assertRaisesRegex(tranca.Refused, "notHolder"), connector.lock("a") as inner:
                inner.on_lost(lambda _: lost.set())
                connector.request("holding.forceRelease", kind="lock", name="a", reason="test")
                self.assertTrue(outer.wait_lost(PATIENCE_S) and lost.wait(PATIENCE_S))
            self.assertEqual((outer.is_held, outer.loss_reason), (False, "forced"))
            self.assertRaisesRegex(tranca.Refused, "notHolder", connector.lock("a").__enter__)

    async def test_a_task_shares_the_lock_that_it_passes_only_if_it_enters_before_the_outer_block_ends(self) -> None:
        connector = self.awaited()
        has_entered, has_left, may_leave = asyncio.Event(), asyncio.Event(), asyncio.Event()

        async def early() -> None:
            async with connector.lock("a", wait_ms=0, within=outer):
                has_entered.set()
                await may_leave.wait()

        async def late() -> None:
            await has_left.wait()
            async with connector.lock("a", wait_ms=0, within=outer):
                pass

        async with connector.lock("a") as outer:
            first, second = asyncio.create_task(early()), asyncio.create_task(late())
            await asyncio.wait_for(has_entered.wait(), PATIENCE_S)
        has_left.set()
        with self.assertRaisesRegex(tranca.Refused, "held"):
            await second
        may_leave.set()
        await first
        await late()

    async def test_a_canceled_task_holds_nothing(self) -> None:
        connector, other = self.awaited(), self.blocking()

        async def work() -> None:
            async with connector.lock("a"), connector.lock(["a", "b"]):
                pass

        with other.lock("b"):
            task = asyncio.create_task(work())
            await asyncio.to_thread(self.until_queued, other, "b", 1)
            task.cancel()
            await asyncio.wait([task])
        async with connector.lock(["a", "b"], wait_ms=1_000 * PATIENCE_S):
            self.assertTrue(task.cancelled())

    async def test_an_empty_list_needs_no_cluster(self) -> None:
        with mock.patch.object(Line, "dial", side_effect=ConnectionRefusedError("refused")):
            connector, tasks = self.blocking(patience_ms=1), self.awaited(patience_ms=1)
            with connector.lock([]) as one, connector.owner("ana").lock([]) as other:
                other.downgrade()
                self.assertEqual([(lock.token, lock.is_held) for lock in (one, other)], [(0, True), (0, True)])
            async with tasks.lock([]), tasks.owner("ana").lock([]) as last:
                pass
        self.assertEqual([(lock.is_held, lock.loss_reason) for lock in (one, other, last)], [(False, None)] * 3)

    def test_threads_with_one_lock_each_are_no_deadlock(self) -> None:
        threads, first, second = self.threads(), self.blocking(), self.blocking()

        def work(connector: tranca.Connector, name: str) -> None:
            with connector.owner("app").lock(name):
                pass

        with first.owner("app").lock("a"), second.owner("app").lock("b"):
            waiting = [threads.submit(work, first, "b")]
            self.until_queued(first, "b", 1)
            waiting.append(threads.submit(work, second, "a"))
            self.until_queued(first, "a", 1)
        self.assertEqual([one.result(PATIENCE_S) for one in waiting], [None, None])

    async def test_tasks_with_one_lock_each_are_no_deadlock(self) -> None:
        first, second, watcher, may_ask = self.awaited(), self.awaited(), self.blocking(), asyncio.Event()

        async def work(connector: aio.Connector, name: str) -> None:
            await may_ask.wait()
            async with connector.owner("app").lock(name):
                pass

        waiting = asyncio.gather(work(first, "b"), work(second, "a"))
        async with first.owner("app").lock("a"), second.owner("app").lock("b"):
            may_ask.set()
            for name in "ab":
                await asyncio.to_thread(self.until_queued, watcher, name, 1)
        await waiting

    async def test_a_deadlock_through_child_tasks_is_found_after_a_long_wait(self) -> None:
        connector, is_held = self.awaited(), {"a": asyncio.Event(), "b": asyncio.Event()}

        async def nest(outer: str, inner: str) -> None:
            async with connector.owner(outer).lock(outer):
                is_held[outer].set()
                await is_held[inner].wait()
                await (await asyncio.create_task(connector.owner(outer).lock(inner))).release()

        ends = await asyncio.wait_for(asyncio.gather(nest("a", "b"), nest("b", "a"), return_exceptions=True), PATIENCE_S)
        self.assertEqual([end.code for end in ends if end is not None], ["deadlock"])
        self.assertRegex(str([end for end in ends if end is not None]), "the cycle is only assumed.*within=lock.*within=None")

    def test_a_deadlock_through_worker_threads_that_pass_their_locks_is_found_at_once(self) -> None:
        threads, connector = self.threads(), self.blocking()
        ana, bia = connector.owner("ana"), connector.owner("bia")
        first, second = ana.lock("a"), bia.lock("b")
        threads.submit(ana.lock, "b", within=first)
        self.until_queued(connector, "b", 1)
        self.assertEqual(threads.submit(bia.lock, "a", wait_ms=50, within=second).exception(PATIENCE_S).code, "deadlock")

    async def test_a_reentrant_call_that_waits_goes_on_when_its_owner_gets_the_lock(self) -> None:
        async with aio.Connector(ADDRESSES, self.namespace) as connector:
            ana = connector.owner("ana")
            other = await connector.owner("bia").lock("a")
            calls = []
            for reentrant in (True, False, True):
                calls.append(asyncio.ensure_future(ana.lock("a", reentrant=reentrant)))
                await (await connector.owner("eva").lock("round trip")).release()
            await other.release()
            for held in await asyncio.wait_for(asyncio.gather(calls[0], calls[2]), PATIENCE_S):
                await held.release()
            last = await calls[1]
            self.assertTrue(last.is_held)
            await last.release()

    def test_a_nested_call_passes_a_call_of_its_owner_that_only_waits(self) -> None:
        threads, connector = self.threads(), self.blocking()

        def work(owner: str, names: list[str]) -> None:
            with connector.owner(owner).lock(names, within=None):
                pass

        with connector.owner("ana").lock("a"):
            waiting = [threads.submit(work, "bia", ["a", "b"])]
            self.until_queued(connector, "b", 1)
            waiting.append(threads.submit(work, "ana", ["b"]))
            self.until_queued(connector, "b", 2)
            connector.owner("ana").lock("b", wait_ms=1_000 * PATIENCE_S).release()
        self.assertEqual([one.result(PATIENCE_S) for one in waiting], [None, None])


if __name__ == "__main__":
    unittest.main()
