"""Numbers inside a transaction, against a cluster (TRANCA_ADDRESSES) and a real database: `database_test.py ENGINE`.

The engines are `SQLite`, `PostgreSQL` (psycopg2 and the PG* variables of an empty server) and `MariaDB` (PyMySQL, MYSQL_*).
"""

from __future__ import annotations

import os
import queue
import secrets
import shutil
import signal
import sqlite3
import subprocess
import sys
import tempfile
import threading
import time
import unittest
import warnings
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from functools import partial
from importlib import import_module
from types import SimpleNamespace
from typing import Any
from unittest import mock

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))

import django
import sqlalchemy
import tranca
import tranca.django
import tranca.sqlalchemy
from django.conf import settings
from django.db import connections, transaction
from sqlalchemy.orm import Session
from tranca import _prepared, _settle_limits, _settler, _table, _table_check, _tuning
from tranca._dbapi import _bound, is_autocommit, query, time_limit
from tranca._dialects import DIALECTS, TRANSACTION_ID, USE_WITH_SERVER
from tranca._identity import must_be_idle
from tranca._settle_progress import Progress
from tranca._settle_rounds import Rounds
from tranca.check import check_database

ADDRESSES = os.environ["TRANCA_ADDRESSES"]
PATIENCE_S = 120
SPEC = tranca.spec(width=6)

# The tests look at the cluster right after a call, also on a busy machine.
_settle_limits.ANSWER_S = _tuning.SETTLE_WAIT_S = _tuning.STALL_S = _table_check.ANSWER_S = PATIENCE_S
_tuning.ROUND_S = 0.2

settings.configure(DATABASES={"default": {}})
django.setup()


class FailingCommit:
    """A connection whose first COMMIT raises an error, before or after the database has received it."""

    def __init__(self, connection: Any, arrives: bool) -> None:
        self._connection = connection
        self._arrives = arrives
        self._has_failed = False

    def __getattr__(self, name: str) -> Any:
        return getattr(self._connection, name)

    def commit(self) -> None:
        if self._arrives or self._has_failed:
            self._connection.commit()
        if not self._has_failed:
            self._has_failed = True
            raise ConnectionError("the connection broke")


class MigratedAfterRollback:
    """A migration waits for the transaction of this connection, and takes the table away when it is rolled back."""

    def __init__(self, connection: Any) -> None:
        self._connection = connection
        self._is_migrated = False

    def __getattr__(self, name: str) -> Any:
        return getattr(self._connection, name)

    def rollback(self) -> None:
        self._connection.rollback()
        if not self._is_migrated:
            self._is_migrated = True
            query(self._connection, "ALTER TABLE tranca_numbers RENAME TO dropped")
            self._connection.commit()


class Pool:
    """It waits for a free connection, and knows the most that were out at a time."""

    def __init__(self, connect: Callable[[], Any], size: int) -> None:
        self.out_max = 0
        self._connect, self._size = connect, size
        self._free: queue.Queue[None] = queue.Queue()
        for _ in range(size):
            self._free.put(None)

    def getconn(self) -> Any:
        self._free.get()
        self.out_max = max(self.out_max, self._size - self._free.qsize())
        return self._connect()

    def putconn(self, connection: Any) -> None:
        connection.close()
        self._free.put(None)


class Cases(unittest.TestCase):
    url: str
    django_database: dict[str, Any]

    def copy(self) -> Callable[[], Any]:
        """Copies the table to another place, and connects there."""
        raise NotImplementedError

    def connect(self, autocommit: bool = False) -> Any:
        raise NotImplementedError

    def setUp(self) -> None:
        self.namespace = f"database-{secrets.token_hex(4)}"
        self.db = self.connect()
        self.addCleanup(self.db.close)
        # The library finds a key by its name, and the schemas of earlier tests are still there.
        query(self.db, f"CREATE TABLE invoice (number VARCHAR(20), CONSTRAINT key_{secrets.token_hex(4)} UNIQUE (number))")
        self.db.commit()
        self.client, self.numbers = self.open()
        self.nf = self.client.owner("maria").sequence("nf", company="01", spec=SPEC)

    def open(self) -> tuple[tranca.Client, tranca.Numbers]:
        client = tranca.connect(ADDRESSES, self.namespace)
        self.addCleanup(client.close)
        return client, client.numbers(self.connect)

    def must_count_with(self, connect: Callable[[], Any]) -> None:
        numbers = self.client.numbers(connect)
        self.assertEqual(numbers._table.database, self.numbers._table.database)
        with self.assertRaises(LookupError), numbers.transaction() as tx:
            tx.draw_many(self.nf, 2)
            raise LookupError("no stock")
        for text in ("000001", "000002", "000003"):
            with numbers.transaction() as tx:
                self.assertEqual(tx.draw(self.nf).text, text)

    @contextmanager
    def fails(self, code: str) -> Iterator[None]:
        with self.assertRaises(tranca.TrancaError) as caught:
            yield
        self.assertEqual(caught.exception.code, code, caught.exception)

    def states(self, count: int) -> list[str]:
        return [self.state(f"{value:06}") for value in range(1, count + 1)]

    def post(self, after: str | None = None) -> str:
        with self.numbers.transaction(self.db) as tx:
            number = tx.draw(self.nf, after)
            query(self.db, f"INSERT INTO invoice VALUES ('{number.text}')")
        self.assertIs(number.committed, True)
        return number.text

    def state(self, value: str) -> str:
        return str(self.client.request("sequence.lookup", name="nf", scope=self.nf._fields["scope"], value=value)["state"])

    def column(self, sql: str) -> list[Any]:
        with closing(self.connect()) as connection:
            return [row[0] for row in query(connection, sql)]

    def open_django(self) -> str:
        alias = self.namespace
        connections.databases[alias] = connections.configure_settings({"default": {}, alias: self.django_database})[alias]
        self.addCleanup(lambda: connections[alias].close())
        return alias

    def evidence(self, value: str) -> str:
        self.until(lambda: self.state(value) == "free")
        return str(self.client.request("sequence.lookup", name="nf", scope=self.nf._fields["scope"], value=value)["reason"])

    def until(self, is_done: Callable[[], bool]) -> None:
        deadline = time.monotonic() + PATIENCE_S
        while not is_done():
            self.assertLess(time.monotonic(), deadline, "the condition never became true")
            time.sleep(0.05)

    def type_in(self, text: str) -> None:
        query(self.db, f"INSERT INTO invoice VALUES ('{text}')")
        self.db.commit()

    def test_has_document_finds_a_stored_number_with_a_pool_of_one(self) -> None:
        numbers = self.client.numbers(Pool(self.connect, 1))
        self.type_in("A/1")

        def fail_with(has_document: Callable[[Any, Any], Any]) -> None:
            with self.assertRaisesRegex(Exception, "(?i)duplicate|unique"), numbers.transaction() as tx:
                number = tx.draw(self.client.owner("ana").sequence("nf", "01", spec=SPEC, has_document=has_document))
                query(tx.connection, f"INSERT INTO invoice VALUES ('A/{int(number.value)}')")

        with self.assertLogs("tranca") as logs:
            fail_with(lambda connection, _: query(connection, "SELECT misspelled"))
            fail_with(lambda connection, _: connection.cursor())
        self.assertRegex("".join(logs.output), "has_document.*misspelled.*expected True or False")
        fail_with(lambda *_: False)
        fail_with(lambda connection, one: bool(query(connection, f"SELECT 1 FROM invoice WHERE number = 'A/{int(one.value)}'")))
        self.assertEqual(self.post(), "000002")

    def test_the_first_way_needs_one_connection_in_any_mode(self) -> None:
        numbers = self.client.numbers(Pool(lambda: self.connect(autocommit=True), 1))
        for value in ("000001", "000002"):
            with self.assertRaises(KeyError), numbers.transaction() as tx:
                query(tx.connection, f"INSERT INTO invoice VALUES ('{tx.draw(self.nf).text}')")
                raise KeyError("the order is wrong")
            with numbers.transaction() as tx:
                query(tx.connection, f"INSERT INTO invoice VALUES ('{tx.draw(self.nf).text}')")
            self.assertEqual(self.state(value), "confirmed")
        self.assertEqual(self.column("SELECT number FROM invoice ORDER BY number"), ["000001", "000002"])
        self.assertEqual(self.column("SELECT COUNT(*) FROM tranca_numbers WHERE aborted > 0"), [0])

    def test_a_draw_that_finds_no_table_returns_its_numbers(self) -> None:
        self.post()
        query(self.db, "ALTER TABLE tranca_numbers RENAME TO dropped")
        self.db.commit()
        with self.assertRaisesRegex(Exception, "tranca_numbers"), self.numbers.transaction() as tx:
            tx.draw(self.nf)
        self.assertEqual(self.states(2), ["confirmed", "free"])
        with self.assertRaisesRegex(Exception, "tranca_numbers"), self.numbers.transaction() as tx:
            tx.draw_many(self.nf, 3)
        self.assertEqual(self.states(4), ["confirmed", "free", "free", "free"])
        query(self.db, "ALTER TABLE dropped RENAME TO tranca_numbers")
        self.db.commit()

    def test_a_rollback_returns_its_number_although_a_migration_takes_the_table_at_once(self) -> None:
        with self.assertRaises(KeyError), self.numbers.transaction(MigratedAfterRollback(self.db)) as tx:
            tx.draw(self.nf)
            raise KeyError("the user gives up")
        query(self.db, "ALTER TABLE dropped RENAME TO tranca_numbers")
        self.db.commit()
        # Without evidence from its holder, a number of an emptied table would stay in doubt.
        self.assertEqual(self.evidence("000001"), "writeRefused")

    def test_only_the_owner_of_a_connection_may_commit_inside_the_block(self) -> None:
        with self.numbers.transaction(self.db) as tx:
            tx.draw(self.nf)
            self.db.commit()
            tx.draw(self.nf)
        with self.fails("transactionLost"), self.numbers.transaction() as tx:
            tx.draw(self.nf)
            tx.connection.commit()
            raise KeyError("the order is wrong")
        self.assertEqual(self.states(3), ["confirmed"] * 3)

    def test_the_application_keeps_a_connection_that_it_shares(self) -> None:
        query(self.db, "INSERT INTO invoice VALUES ('open')")
        with self.fails("sharedConnection"):
            self.client.numbers(lambda: self.db)
        self.assertEqual(list(query(self.db, "SELECT number FROM invoice")), [("open",)])
        self.db.rollback()
        self.assertEqual(self.column("SELECT number FROM invoice"), [])
        with self.assertRaisesRegex(TypeError, "is a single connection"):
            self.client.numbers(self.db)

    def test_a_driver_that_hides_its_autocommit_is_found_out(self) -> None:
        with closing(self.connect(autocommit=True)) as connection, mock.patch("tranca._numbers.is_autocommit", return_value=False):
            with self.fails("notInTransaction"):
                self.numbers.draw(connection, self.nf)
        self.until(lambda: self.state("000001") == "free")

    def test_a_copy_is_refused_until_somebody_says_what_it_is(self) -> None:
        connect = self.copy()
        with self.fails("databaseCopied"):
            self.client.numbers(connect)
        with closing(connect()) as copy:
            with self.fails("wrongDatabase"), self.numbers.transaction(copy) as tx:
                tx.draw(self.nf)
            self.until(lambda: self.state("000001") == "free")
            query(copy, "DELETE FROM tranca_numbers WHERE counter IN ('#server', '#catalog', '#schema', '#database')")
            copy.commit()
        self.assertNotEqual(self.client.numbers(connect)._table.database, self.numbers._table.database)

    def test_settle_does_not_hang_while_its_caller_has_the_last_connection(self) -> None:
        pool = Pool(self.connect, 1)
        numbers = self.client.numbers(pool)
        connection = pool.getconn()
        number = numbers.draw(connection, self.nf)
        connection.commit()
        with mock.patch.object(_tuning, "STALL_S", 0.05):
            self.assertIsNone(number.settle())
        pool.putconn(connection)
        self.until(lambda: self.state("000001") == "confirmed")

    def test_a_new_session_of_a_connector_needs_no_connection(self) -> None:
        connector, pool = tranca.Connector(ADDRESSES, self.namespace), Pool(self.connect, 1)
        self.addCleanup(connector.close)
        connector.client().numbers(pool)
        connector.close()
        connection = pool.getconn()
        with connector.client().numbers(pool).transaction(connection) as tx:
            number = tx.draw(self.nf)
        pool.putconn(connection)
        self.assertIs(number.committed, True)

    def test_the_check_passes_and_leaves_no_row(self) -> None:
        lines: list[str] = []
        self.assertTrue(check_database(Pool(self.connect, 2), lines.append), "\n".join(lines))
        self.assertEqual(sum(line.startswith("ok") for line in lines), 9 if isinstance(self, SQLite) else 10)
        self.assertEqual(self.column("SELECT counter FROM tranca_numbers WHERE SUBSTR(counter, 1, 6) = '#check'"), [])

    def test_the_check_finds_a_table_without_its_keys(self) -> None:
        query(self.db, "DROP TABLE tranca_numbers")
        query(self.db, tranca.table_statements()[0].split(", PRIMARY KEY")[0] + ")")
        self.db.commit()
        lines: list[str] = []
        self.assertFalse(check_database(self.connect, lines.append))
        self.assertLessEqual({"late", "once"}, {line.split()[1] for line in lines if line.startswith("FAILED")})

    def test_django(self) -> None:
        alias = self.open_django()

        def post() -> None:
            number = tranca.django.draw(self.client, self.nf, using=alias)
            query(connections[alias], f"INSERT INTO invoice VALUES ('{number.text}')")

        with self.fails("notInTransaction"):
            post()
        with transaction.atomic(alias):
            post()
            with suppress(KeyError), transaction.atomic(alias):
                post()
                raise KeyError("the line is wrong")
            with transaction.atomic(alias):
                post()
        self.until(lambda: self.states(3) == ["confirmed", "free", "confirmed"])
        with suppress(KeyError), transaction.atomic(alias):
            post()
            raise KeyError("the order is wrong")
        self.until(lambda: self.state("000002") == "free")
        with self.fails("transactionLost"), transaction.atomic(alias):
            post()
            query(connections[alias], "ROLLBACK")
        with transaction.atomic(alias):
            post()
            with self.fails("sharedConnection"):
                self.client.numbers(lambda: connections[alias])
        self.until(lambda: self.states(4) == ["confirmed", "inDoubt", "confirmed", "confirmed"])
        self.assertEqual(self.column("SELECT number FROM invoice ORDER BY number"), ["000001", "000003", "000004"])
        lines: list[str] = []
        with mock.patch("tranca._django_numbers.check_database", lambda source: check_database(source, lines.append)):
            self.assertTrue(tranca.django.check(alias), "\n".join(lines))

    def test_sqlalchemy_with_a_pool_of_one(self) -> None:
        engine = self.engine_of_one()

        def post(session: Any) -> None:
            number = tranca.sqlalchemy.draw(self.client, session, self.nf)
            session.execute(sqlalchemy.text("INSERT INTO invoice VALUES (:number)"), {"number": number.text})

        with Session(engine) as session, session.begin():
            post(session)
            with suppress(KeyError), session.begin_nested():
                post(session)
                raise KeyError("the line is wrong")
            with session.begin_nested():
                post(session)
        self.until(lambda: self.states(3) == ["confirmed", "free", "confirmed"])
        with engine.connect() as connection:
            post(connection)
        self.until(lambda: self.state("000002") == "free")
        with self.fails("transactionLost"), Session(engine) as session, session.begin():
            post(session)
            session.connection().connection.rollback()
            session.execute(sqlalchemy.text("INSERT INTO invoice VALUES ('after the loss')"))
        with self.fails("notInTransaction"):
            post(engine)
        with self.client.numbers(engine).transaction() as tx:
            query(tx.connection, f"INSERT INTO invoice VALUES ('{tx.draw(self.nf).text}')")
        self.assertEqual(self.states(4), ["confirmed", "inDoubt", "confirmed", "confirmed"])
        self.assertEqual(self.column("SELECT number FROM invoice ORDER BY number"), ["000001", "000003", "000004"])

    def must_reuse_each_number(self, begin: Callable[[], Any], draw: Callable[[], tranca.DrawnNumber]) -> None:
        stored = []
        for turn in range(10):
            with suppress(KeyError), begin():
                number = draw()
                if turn % 2 == 0:
                    raise KeyError("the order is wrong")
                stored.append(int(number.value))
        self.assertEqual(stored, [1, 2, 3, 4, 5])

    def test_each_way_draws_by_name(self) -> None:
        alias, engine = self.open_django(), self.engine_of_one()
        with self.numbers.transaction() as tx:
            drawn = [tx.draw("order", company="01"), *tx.draw_many("order", 1, company="01")]
        with transaction.atomic(alias):
            drawn.append(tranca.django.draw(self.client, "order", using=alias, company="01"))
            drawn.extend(tranca.django.draw_many(self.client, "order", 1, using=alias, company="01"))
        with Session(engine) as session, session.begin():
            drawn.append(tranca.sqlalchemy.draw(self.client, session, "order", company="01"))
            drawn.extend(tranca.sqlalchemy.draw_many(self.client, session, "order", 1, company="01"))
        self.assertEqual([number.text for number in drawn], [f"{value:09}" for value in range(1, 7)])

    def test_django_gives_a_rolled_back_number_to_the_next_document(self) -> None:
        alias = self.open_django()
        self.must_reuse_each_number(partial(transaction.atomic, alias), partial(tranca.django.draw, self.client, self.nf, using=alias))

    def test_sqlalchemy_gives_a_rolled_back_number_to_the_next_document(self) -> None:
        with Session(self.engine_of_one()) as session:
            self.must_reuse_each_number(session.begin, partial(tranca.sqlalchemy.draw, self.client, session, self.nf))

    def test_a_draw_overtakes_a_number_that_keeps_failing_for_an_unknown_cause(self) -> None:
        drawn = []
        with self.engine_of_one().connect() as connection:
            for _ in range(4):
                drawn.append(int(tranca.sqlalchemy.draw(self.client, connection, self.nf).value))
                connection.rollback()
        self.assertEqual(drawn, [1, 1, 1, 2])

    def test_a_draw_waits_for_the_number_that_its_process_has_rolled_back(self) -> None:
        with mock.patch.multiple(_tuning, LEASE_S=PATIENCE_S, DRAW_WAIT_S=PATIENCE_S):
            for _ in range(3):
                number = self.numbers.draw(self.db, self.nf)
                self.assertEqual(number.value, "000001")
                self.db.rollback()
                number.settle_later(committed=False)

    def engine_of_one(self) -> Any:
        options = {"poolclass": sqlalchemy.pool.QueuePool, "pool_size": 1, "max_overflow": 0}
        engine = sqlalchemy.create_engine(self.url, creator=self.connect, future=True, **options)
        self.addCleanup(engine.dispose)
        return engine

    def must_settle_with_the_only_connection(self, pool: Any, take: Callable[[], Any]) -> tuple[Any, Any]:
        numbers, connection = self.client.numbers(pool), take()
        self.addCleanup(connection.close)
        for verifies in (True, False):
            number = numbers.draw(connection, self.nf)
            if verifies:
                number.verify()
            connection.commit()
            self.assertEqual((number.settle(committed=True), self.state(number.value)), (True, "confirmed"))
        number = numbers.draw(connection, self.nf)
        connection.rollback()
        self.assertEqual((number.settle(committed=False), self.state(number.value)), (False, "free"))
        return numbers, connection

    def test_a_caller_with_the_only_connection_gets_its_number_confirmed(self) -> None:
        engine = self.engine_of_one()
        numbers, connection = self.must_settle_with_the_only_connection(engine, engine.raw_connection)
        numbers.draw(connection, self.nf)
        query(connection, "SAVEPOINT line")
        undone = numbers.draw(connection, self.nf)
        query(connection, "ROLLBACK TO SAVEPOINT line")
        connection.commit()
        self.assertEqual((undone.settle(committed=True), self.state(undone.value)), (False, "free"))

    def test_any_client_confirms_a_reported_commit_whose_row_it_finds(self) -> None:
        is_closed = False

        def connect() -> Any:
            if is_closed:
                raise ConnectionError("the pool is closed")
            return self.connect()

        self.client.close()
        with tranca.connect(ADDRESSES, self.namespace) as job:
            numbers = job.numbers(connect)
            is_closed, drawn = True, [numbers.draw(self.db, self.nf)]
            for end in ("RELEASE", "ROLLBACK TO"):
                query(self.db, "SAVEPOINT line")
                drawn.append(numbers.draw(self.db, self.nf))
                query(self.db, f"{end} SAVEPOINT line")
            self.db.commit()
            for number in drawn:
                number.settle_later(committed=True)
        self.client, _ = self.open()
        self.until(lambda: self.states(3) == ["confirmed", "confirmed", "inDoubt"])

    def test_closing_waits_for_the_numbers_that_were_handed_over(self) -> None:
        holder, numbers = self.open()
        number = numbers.draw(self.db, self.nf)
        self.db.commit()
        number.settle_later()
        with mock.patch("tranca._databases.FINISH_S", PATIENCE_S):
            holder.close()
        self.assertEqual((number.committed, self.state("000001")), (True, "confirmed"))

    def test_a_transaction_needs_no_second_connection(self) -> None:
        pool = Pool(self.connect, 1)
        self.numbers = self.client.numbers(pool)
        self.addCleanup(pool.putconn, pool.getconn())
        with self.assertRaises(KeyError), self.numbers.transaction(self.db) as tx:
            tx.draw(self.nf)
            raise KeyError("the order is wrong")
        self.assertEqual(self.post(), "000001")

    def test_another_client_settles_the_numbers_of_a_lost_holder(self) -> None:
        holder, numbers = self.open()
        numbers.draw(self.db, self.nf)
        self.db.commit()
        numbers.draw(self.db, self.nf)
        self.db.rollback()
        holder.close()
        self.until(lambda: (self.state("000001"), self.state("000002")) == ("confirmed", "free"))

    def test_a_doubt_waits_for_an_open_transaction(self) -> None:
        holder, numbers = self.open()
        number = numbers.draw(self.db, self.nf)
        with self.assertLogs("tranca") as logs:
            holder.close()
            self.until(lambda: bool(logs.output))
        self.assertEqual(self.state("000001"), "inDoubt")
        self.db.commit()
        self.assertIs(number.settle(), True, "a closed client does not fail a committed transaction")
        self.until(lambda: self.state("000001") == "confirmed")

    def test_a_holder_that_wakes_late_cannot_commit(self) -> None:
        holder, numbers = self.open()

        use = _table.Table.use_quickly

        def use_late(table: _table.Table, connection: Any, row: _table.Row) -> tuple[str | None, bool]:
            holder.close()
            self.until(lambda: self.state("000001") == "free")
            return use(table, connection, row)

        frozen = mock.patch.object(_table.Table, "use_quickly", use_late)
        with frozen, self.fails("closed"), numbers.transaction(self.db) as tx:
            tx.draw(self.nf)
        self.assertEqual(self.post(), "000001")

    def test_a_number_that_the_table_has_is_skipped(self) -> None:
        self.post()
        (counter,) = self.column("SELECT counter FROM tranca_numbers WHERE serial_no = '000001'")
        query(self.db, f"INSERT INTO tranca_numbers VALUES ('{counter}', '000002', -1, 0, 0)")
        self.db.commit()
        self.assertEqual((self.post(), self.state("000002")), ("000003", "confirmed"))

    def test_autocommit_needs_an_explicit_transaction(self) -> None:
        with closing(self.connect(autocommit=True)) as connection:
            with self.assertRaisesRegex(ValueError, "autocommit"):
                self.numbers.draw(connection, self.nf)
            with self.assertRaisesRegex(ValueError, "autocommit"), self.numbers.transaction(connection):
                pass
            numbers = self.client.numbers(lambda: self.connect(autocommit=True))
            for end, committed in (("ROLLBACK", False), ("COMMIT", True)):
                query(connection, "BEGIN")
                number = numbers.draw(connection, self.nf)
                query(connection, end)
                self.assertEqual((number.text, number.settle()), ("000001", committed))

    def test_after_takes_the_number_of_a_dead_holder_at_once(self) -> None:
        self.assertEqual(self.post(after="000040"), "000041")
        self.numbers.draw(self.db, self.nf, after="000041")
        self.db.rollback()
        self.assertEqual(self.post(after="000041"), "000042")

    def test_after_never_gives_a_smaller_number(self) -> None:
        late = self.client.owner("other").reserve("nf", company="01", spec=SPEC)
        self.assertEqual(self.post(), "000002")
        late.rollback()
        self.assertEqual((self.post(after="000002"), self.state("000001")), ("000003", "gap"))
        self.assertEqual(self.post(after="000100"), "000101")
        gaps = self.client.request("sequence.gaps", name="nf")["gaps"]
        self.assertEqual(
            sorted((gap["from"], gap["to"]) for gap in gaps), [("000001",) * 2, ("000004",) * 2, ("000005", "000100")]
        )
        with self.assertRaisesRegex(ValueError, "after: '7', expected a value of 6 digits"):
            self.post(after="7")
        self.assertEqual(self.post(), "000102")

    def test_a_backdated_document_has_the_counter_of_its_period(self) -> None:
        maria, yearly = self.client.owner("maria"), tranca.spec(width=6, reset="year", utcOffsetMinutes=0, prefix="A")
        with self.numbers.transaction(self.db) as tx:
            drawn = [tx.draw(maria.sequence("yearly", spec=yearly, period=period)) for period in ("2020", None, "2020")]
        self.assertEqual([number.text for number in drawn], ["A000001", "A000001", "A000002"])
        with maria.reserve("yearly", period="2020") as number:
            self.assertEqual(number.text, "A000003")

    def test_many_numbers_keep_the_period_of_the_first(self) -> None:
        spec = {**tranca.spec(width=6, reset="day"), "utcOffsetMinutes": -720}
        reserve = self.numbers._reserve

        def reserve_before_midnight(*asked: object) -> object:
            reserved = reserve(*asked)
            self.numbers._session.request("sequence.define", {"name": "daily", "spec": {**spec, "utcOffsetMinutes": 720}})
            return reserved

        self.numbers._reserve = reserve_before_midnight
        with self.numbers.transaction(self.db) as tx:
            drawn = tx.draw_many(self.client.owner("maria").sequence("daily", spec=spec), 501)
        self.assertEqual([int(number.value) for number in drawn], list(range(1, 502)))

    def test_pruning_keeps_the_largest_number_and_the_tombstones(self) -> None:
        self.numbers.draw(self.db, self.nf)
        self.db.rollback()
        for last in ("000000", "000001", "000002"):
            self.post(after=last)
        rounds, now_ms = self.numbers._settler.rounds, int(time.time() * 1000)
        rows = "SELECT serial_no FROM tranca_numbers WHERE SUBSTR(counter, 1, 1) <> '#' ORDER BY serial_no"
        for before_ms, kept in ((now_ms - _tuning.ROW_RETENTION_MS, "1123"), (now_ms + _tuning.ROW_RETENTION_MS, "13")):
            rounds._pruning = rounds._prune(before_ms)
            self.until(lambda: rounds._pruning is None)
            self.assertEqual(self.column(rows), [f"00000{digit}" for digit in kept])

    def test_processes_that_start_together_agree_on_the_id(self) -> None:
        query(self.db, "DROP TABLE tranca_numbers")
        self.db.commit()
        ids: list[int] = []
        threads = [threading.Thread(target=lambda: ids.append(self.open()[1]._table.database)) for _ in range(4)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        self.assertEqual(ids, self.column("SELECT reservation FROM tranca_numbers WHERE counter = '#database'") * 4)

    def test_a_program_starts_while_its_database_is_down(self) -> None:
        def refuse() -> Any:
            raise ConnectionRefusedError("the database is starting up")

        def broken() -> Any:
            connection = self.connect()
            connection.close()
            return connection

        for at, (fault, is_pool) in enumerate([(refuse, False), (refuse, True), (broken, False)], 1):
            current = [fault]

            def connect(current: list[Any] = current) -> Any:
                return current[0]()

            pool = mock.NonCallableMock(spec=["get_connection"], get_connection=connect)
            with self.assertLogs("tranca") as logs:
                numbers = self.client.numbers(pool if is_pool else connect)
            self.assertRegex(logs.output[0], "cannot open the table tranca_numbers: .+ Draws fail until")
            with self.fails("database"), numbers.transaction():
                self.fail("the transaction has begun")
            current[0] = self.connect
            with numbers.transaction() as tx:
                self.assertEqual(int(tx.draw(self.nf).value), at)
        with self.assertRaises(KeyError):
            self.client.numbers(lambda: os.environ["NO_SUCH_DATABASE_URL"])

    def test_a_database_that_comes_up_is_settled_without_a_draw(self) -> None:
        self.numbers.draw(self.db, self.nf)
        self.db.commit()
        self.client.close()
        self.client = tranca.connect(ADDRESSES, self.namespace)
        self.addCleanup(self.client.close)
        failures = [ConnectionRefusedError("the database is starting up")]

        def connect() -> Any:
            if failures:
                raise failures.pop()
            return self.connect()

        with self.assertLogs("tranca"):
            self.client.numbers(connect)
        self.until(lambda: self.state("000001") == "confirmed")

    def test_a_table_with_other_columns_is_reported(self) -> None:
        query(self.db, "DROP TABLE tranca_numbers")
        query(self.db, "CREATE TABLE tranca_numbers (other INTEGER)")
        self.db.commit()
        with self.assertRaisesRegex(tranca.TrancaError, "(?s)cannot read or create the table tranca_numbers: .*counter"):
            self.open()

    def test_a_connector_serves_a_forked_worker_that_dies_after_its_commit(self) -> None:
        connector = tranca.Connector(ADDRESSES, self.namespace, ttl_ms=5_000)
        self.addCleanup(connector.close)
        parent = connector.client()
        self.assertIs(parent.numbers(self.connect), parent.numbers(self.connect))
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", DeprecationWarning)  # Python warns of a fork beside threads.
            child = os.fork()
        if child == 0:
            try:
                connection = self.connect()
                connector.client().numbers(self.connect).draw(connection, self.nf)
                connection.commit()
                os.kill(os.getpid(), signal.SIGKILL)
            finally:
                os._exit(1)
        self.assertEqual(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), -signal.SIGKILL)
        self.until(lambda: self.state("000001") == "confirmed")
        self.assertEqual(self.post(), "000002")
        parent.close()
        self.assertNotEqual(connector.client().session, parent.session)

    def test_blanks_at_the_ends_do_not_hide_a_doubt(self) -> None:
        maria = self.client.owner("maria")
        maria.reserve("sent", company=" 01", branch="01  ", spec=SPEC).depart("key")
        for branch, documents in (("01  ", ["key"]), ("01", ["key"]), ("02", [])):
            self.assertEqual([number.document for number in maria.in_doubt("sent", " 01", branch)], documents)


class SQLite(Cases):
    """It also has the rules that the drill `careless` tests on the other engines."""

    url = "sqlite://"

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.path = os.path.join(folder.name, "erp.db")
        self.django_database = {"ENGINE": "django.db.backends.sqlite3", "NAME": self.path}
        super().setUp()

    def connect(self, autocommit: bool = False) -> Any:
        return sqlite3.connect(self.path, isolation_level=None if autocommit else "DEFERRED", check_same_thread=False)

    def copy(self) -> Callable[[], Any]:
        path = shutil.copy(self.path, f"{self.path}.copy")
        return lambda: sqlite3.connect(path)

    def post_batch_in_wal_mode(self, begin: Callable[[], Any], savepoint: Callable[[], Any], run: Callable[[str], Any], draw: Any) -> None:
        """Each transaction reads first, and draws only when the numbers of the one before have been settled."""
        with closing(self.connect(autocommit=True)) as connection:
            self.assertEqual(query(connection, "PRAGMA journal_mode = WAL"), [("wal",)])
        with tranca.connect(ADDRESSES, self.namespace) as client:
            for at in range(6):
                with suppress(KeyError), begin():
                    run("SELECT COUNT(*) FROM invoice").fetchall()
                    self.until(lambda at=at: at == 0 or "reserved" not in self.states(5))
                    run(f"INSERT INTO invoice VALUES ('{draw(client).text}')")
                    with suppress(KeyError), savepoint():
                        draw(client)
                        raise KeyError("the line is wrong")
                    if at in (1, 2):
                        raise KeyError("the order is wrong")
        self.assertEqual(self.column("SELECT number FROM invoice ORDER BY number"), ["000001", "000002", "000003", "000004"])
        others = "SELECT counter FROM tranca_numbers WHERE aborted > 0 OR SUBSTR(counter, 1, 1) = '#' ORDER BY counter"
        self.assertEqual(self.column(others), ["#catalog", "#database"])

    def test_a_transaction_locks_the_file_at_its_first_write_in_every_mode(self) -> None:
        with closing(sqlite3.connect(self.path, timeout=0, isolation_level=None)) as other:
            for level in ("DEFERRED", "IMMEDIATE", "EXCLUSIVE"):
                with self.client.numbers(partial(sqlite3.connect, self.path, isolation_level=level)).transaction() as tx:
                    query(tx.connection, "SELECT COUNT(*) FROM invoice")
                    other.executescript("BEGIN IMMEDIATE; ROLLBACK")
                    tx.connection.execute("UPDATE invoice SET number = number WHERE 0")
                    self.assertRaisesRegex(sqlite3.OperationalError, "database is locked", other.execute, "BEGIN IMMEDIATE")

    def test_threads_can_read_before_they_draw_if_they_begin_with_an_empty_update(self) -> None:
        def invoice(_: int) -> str:
            with self.numbers.transaction() as tx:
                tx.connection.execute("UPDATE invoice SET number = number WHERE 0")
                query(tx.connection, "SELECT COUNT(*) FROM invoice")
                text = tx.draw(self.nf).text
                tx.connection.execute("INSERT INTO invoice VALUES (?)", (text,))
                return text

        with ThreadPoolExecutor(8) as threads:
            self.assertEqual(sorted(threads.map(invoice, range(24))), [f"{at:06}" for at in range(1, 25)])

    def test_neither_opening_nor_a_rollback_locks_django_out(self) -> None:
        alias = self.open_django()
        atomic = partial(transaction.atomic, alias)
        draw = partial(tranca.django.draw, sequence=self.nf, using=alias)
        self.post_batch_in_wal_mode(atomic, atomic, lambda sql: connections[alias].cursor().execute(sql), draw)

    def test_neither_opening_nor_a_rollback_locks_sqlalchemy_out(self) -> None:
        engine = sqlalchemy.create_engine(self.url, creator=lambda: self.connect(autocommit=True), poolclass=sqlalchemy.pool.NullPool)
        sqlalchemy.event.listen(engine, "begin", lambda connection: connection.exec_driver_sql("BEGIN"))
        with Session(engine) as session:
            draw = partial(tranca.sqlalchemy.draw, session=session, sequence=self.nf)
            self.post_batch_in_wal_mode(session.begin, session.begin_nested, lambda sql: session.execute(sqlalchemy.text(sql)), draw)

    def test_a_rollback_of_many_numbers_writes_nothing_that_another_process_would_see(self) -> None:
        before = query(self.db, "PRAGMA data_version")
        with self.assertRaises(KeyError), self.open()[1].transaction() as tx:
            tx.draw_many(self.nf, 3)
            for _ in range(12):
                tx.draw(self.nf)
            raise KeyError("the order is wrong")
        self.assertEqual((self.states(15), query(self.db, "PRAGMA data_version")), (["free"] * 15, before))

    def test_pruning_has_a_longer_time_limit_than_a_decision(self) -> None:
        oracle = SimpleNamespace(call_timeout=0)
        limits: list[int] = []
        rounds = SimpleNamespace(_round=([], {}), _progress=Progress(), _pruning=(limits.append(oracle.call_timeout) for _ in range(1)))
        with time_limit(oracle):
            Rounds.step(rounds, oracle, print)
            limits.append(oracle.call_timeout)
        self.assertEqual(limits, [60_000, 1_000])

    def test_a_commit_confirms_and_an_error_gives_the_number_back(self) -> None:
        self.assertEqual(self.post(), "000001")
        with self.assertRaises(KeyError), self.numbers.transaction(self.db) as tx:
            number = tx.draw(self.nf)
            query(self.db, f"INSERT INTO invoice VALUES ('{number.text}')")
            raise KeyError("the order is wrong")
        self.assertEqual((number.committed, self.state("000001"), self.state("000002")), (False, "confirmed", "free"))
        self.assertEqual(self.post(), "000002")
        with self.assertRaisesRegex(ValueError, "its transaction has ended"):
            tx.draw(self.nf)

    def test_a_nested_transaction_is_refused_and_commits_nothing(self) -> None:
        with self.assertRaises(KeyError), self.numbers.transaction() as tx:
            number = tx.draw(self.nf)
            for connection in (None, tx.connection):
                with self.fails("nestedTransaction"), self.numbers.transaction(connection):
                    pass
            raise KeyError("the order is wrong")
        self.assertIs(number.committed, False)
        number = self.numbers.draw(self.db, self.nf)
        with self.fails("nestedTransaction"), self.numbers.transaction(self.db):
            pass
        self.db.rollback()
        self.assertIs(number.settle(), False)

    def test_a_transaction_that_ended_early_keeps_its_number_in_doubt(self) -> None:
        for connection in (None, self.db):
            with self.fails("transactionLost"), self.numbers.transaction(connection) as tx:
                number = tx.draw(self.nf)
                tx.connection.rollback()
                query(tx.connection, f"INSERT INTO invoice VALUES ('{number.text}')")
        number = self.numbers.draw(self.db, self.nf)
        number.verify()
        self.db.rollback()
        with self.fails("transactionLost"):
            number.verify()
        self.assertIsNone(number.settle())
        doubts = [(one.text, one.document) for one in self.client.owner("x").in_doubt("nf", company="01")]
        self.assertEqual(doubts, [(f"00000{value}", "transactionLost") for value in (1, 2, 3)])
        self.assertEqual(self.column("SELECT number FROM invoice"), [])

    def test_the_row_decides_after_a_reported_commit(self) -> None:
        kept = self.numbers.draw(self.db, self.nf)
        query(self.db, "SAVEPOINT line")
        one, many = self.numbers.draw(self.db, self.nf), self.numbers.draw_many(self.db, self.nf, 3)
        one.verify()
        query(self.db, "ROLLBACK TO SAVEPOINT line")
        self.db.commit()
        one.settle_later(committed=True)
        self.assertEqual([many.settle(committed=True), kept.settle(committed=True), one.settle()], [False, True, False])
        with self.numbers.transaction(self.db) as tx:
            self.assertEqual([int(number.value) for number in tx.draw_many(self.nf, 4)], [2, 3, 4, 5])

    def test_a_number_that_a_savepoint_undid_goes_back(self) -> None:
        with self.numbers.transaction(self.db) as tx:
            kept = tx.draw(self.nf)
            query(self.db, "SAVEPOINT line")
            undone = tx.draw(self.nf)
            query(self.db, "ROLLBACK TO SAVEPOINT line")
        self.assertEqual((kept.committed, undone.committed), (True, False))
        self.assertEqual(self.post(), "000002")

    def test_the_table_decides_when_commit_fails(self) -> None:
        for arrives, state in ((False, "free"), (True, "confirmed")):
            with self.assertRaises(ConnectionError), self.numbers.transaction(FailingCommit(self.db, arrives)) as tx:
                number = tx.draw(self.nf)
            self.assertEqual((number.text, number.committed, self.state("000001")), ("000001", arrives, state))

    def test_values_are_bound_in_the_style_of_the_driver(self) -> None:
        for style, expected in (
            ("qmark", ("? ? ?", ("x", 1, "x"))),
            ("format", ("%s %s %s", ("x", 1, "x"))),
            ("numeric", (":1 :2 :3", ("x", 1, "x"))),
            ("named", (":a :b :a", {"a": "x", "b": 1})),
            ("pyformat", ("%(a)s %(b)s %(a)s", {"a": "x", "b": 1})),
            (None, ("'x' 1 'x'",)),
        ):
            cursor = type("Cursor", (), {"__module__": "driver.cursors"})()
            with mock.patch.dict(sys.modules, driver=mock.Mock(paramstyle=style)):
                self.assertEqual(_bound(cursor, ":a :b :a", {"a": "x", "b": 1, "unused": 2}), expected)

    def test_a_count_of_zero_does_not_skip_a_number_whose_row_was_written(self) -> None:
        execute = _table.execute
        with mock.patch.object(_table, "execute", lambda *arguments: (execute(*arguments), 0)[1]):
            self.assertEqual([self.post(), self.post()], ["000001", "000002"])

    def test_sql_server_without_autocommit_is_always_in_a_transaction(self) -> None:
        (dialect,) = (dialect for dialect in DIALECTS if dialect.name == "sqlserver")
        with mock.patch("tranca._identity.query", return_value=[("server", "erp", "dbo", "4711")]):
            self.assertTrue(must_be_idle(mock.Mock(spec=["autocommit"], autocommit=False), dialect).is_inside)
            with self.fails("sharedConnection"):
                must_be_idle(mock.Mock(spec=["autocommit"], autocommit=True), dialect)

    def test_the_autocommit_of_pymssql_is_known(self) -> None:
        self.assertTrue(is_autocommit(mock.Mock(spec=["autocommit", "autocommit_state"], autocommit_state=True)))

    def test_the_check_is_a_command(self) -> None:
        folder = os.path.dirname(self.path)
        with open(os.path.join(folder, "erp.py"), "w", encoding="utf-8") as file:
            file.write("import sqlite3\nconnect = lambda: sqlite3.connect('erp.db')\n")
        env = {**os.environ, "PYTHONPATH": sys.path[0]}
        for argument, code, said in (("erp:connect", 0, "ok      prune"), ("erp:other", 1, "no attribute"), ("erp", 2, "Usage")):
            command = [sys.executable, "-B", "-m", "tranca.check", argument]
            run = subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True)
            self.assertEqual(run.returncode, code, run.stderr)
            self.assertIn(said, run.stdout + run.stderr)

    def test_settings_for_rows_and_types_change_nothing(self) -> None:
        path = query(self.db, "PRAGMA database_list")[0][2]

        def connect() -> Any:
            connection = sqlite3.connect(path, detect_types=sqlite3.PARSE_DECLTYPES)
            connection.row_factory, connection.text_factory = lambda _, row: SimpleNamespace(row=row), bytes
            return connection

        with mock.patch.dict(sqlite3.converters, NUMERIC=lambda digits: int(digits) * 100):
            self.must_count_with(connect)


class Server(Cases):
    """Engines in which several transactions write at a time."""

    def test_a_draw_that_may_not_write_returns_its_number_at_once(self) -> None:
        query(self.db, "SET TRANSACTION READ ONLY")
        with self.assertRaisesRegex(Exception, "(?i)read.only"):
            self.numbers.draw(self.db, self.nf)
        self.assertEqual((self.state("000001"), self.evidence("000001")), ("free", "writeRefused"))

    def test_after_waits_for_the_number_of_a_dead_holder_while_the_database_restarts(self) -> None:
        self.numbers.draw(self.db, self.nf, after="")
        self.db.rollback()
        settler, failures = self.numbers._settler, [ConnectionError("the database is starting up")] * 3
        decide = settler.table.decide

        def decide_after_restart(*arguments, **options):
            if failures:
                raise failures.pop()
            return decide(*arguments, **options)

        # With this limit, each step of the settler counts as slow.
        with mock.patch.object(settler.table, "decide", decide_after_restart), mock.patch.object(_tuning, "STALL_S", 0):
            self.assertEqual(self.post(after=""), "000001")

    def test_after_warns_and_passes_a_number_whose_transaction_goes_on(self) -> None:
        with closing(self.connect()) as other:
            slow = self.numbers.draw(other, self.nf)
            with mock.patch.object(_tuning, "SETTLE_WAIT_S", 0.05), self.assertLogs("tranca") as logs:
                self.assertEqual(self.post(after=""), "000002")
            self.assertIn("number 000001 of 'nf' is still open", "".join(logs.output))
            other.commit()
        self.assertIs(slow.settle(), True)

    def test_django_sets_aside_only_a_number_that_is_stored(self) -> None:
        alias = self.open_django()

        def post() -> None:
            with self.assertRaises(django.db.IntegrityError), transaction.atomic(alias):
                _, second = (tranca.django.draw(self.client, self.nf, using=alias).text for _ in range(2))
                query(connections[alias], f"INSERT INTO invoice VALUES ('{second}'), ('{second}')")

        self.must_set_aside_second(post)

    def test_sqlalchemy_sets_aside_only_a_number_that_is_stored(self) -> None:
        engine = sqlalchemy.create_engine(self.url, creator=self.connect, future=True)
        self.addCleanup(engine.dispose)

        def post() -> None:
            with self.assertRaises(sqlalchemy.exc.IntegrityError), Session(engine) as session, session.begin():
                first, second = (tranca.sqlalchemy.draw(self.client, session, self.nf).text for _ in range(2))
                session.execute(sqlalchemy.text(f"INSERT INTO invoice VALUES ('{first}'), ('{second}'), ('{second}')"))

        self.must_set_aside_second(post)

    def test_a_stored_number_is_found_among_many_single_draws(self) -> None:
        def post() -> None:
            with self.assertRaisesRegex(Exception, "(?i)duplicate"), self.numbers.transaction() as tx:
                _, second, *_ = (tx.draw(self.nf).text for _ in range(12))
                query(tx.connection, f"INSERT INTO invoice VALUES ('{second}'), ('{second}')")

        self.must_set_aside_second(post)

    def test_a_key_of_the_number_is_evidence_where_nobody_can_look(self) -> None:
        self.numbers._table.dialect = self.numbers._table.dialect._replace(unique_keys="SELECT refused")
        self.type_in("000001")
        self.assertRaisesRegex(Exception, "(?i)duplicate", self.post)
        self.assertEqual(self.evidence("000001"), "duplicateKey")

    def post_rows(self, table: str, rows: list[str]) -> str:
        """Tries each row once, with the number in place of `#`. Gives the numbers, and `x` for a failure."""
        sequence, results = self.client.owner("maria").sequence(table, spec=SPEC), []
        for row in rows:
            try:
                with self.numbers.transaction(self.db) as tx:
                    text = tx.draw(sequence).text
                    query(self.db, f"INSERT INTO {table} VALUES {row.replace('#', text)}")
                results.append(str(int(text)))
            except self.db.IntegrityError:
                results.append("x")
        return " ".join(results)

    def test_each_key_gets_past_a_number_that_was_typed_in(self) -> None:
        query(self.db, "CREATE TABLE line (invoice VARCHAR(20), item VARCHAR(20), PRIMARY KEY (invoice, item))")
        pairs = [f"('{part}', '#')" for part in ("A", "A&B", "O''Brien", "A ", "550e8400-e29b-41d4-a716-446655440000")]
        for at, row in enumerate(["('INV-#')", *pairs]):
            columns = "part VARCHAR(99), number VARCHAR(20), PRIMARY KEY (part, number)" if at else "number VARCHAR(20) PRIMARY KEY"
            query(self.db, f"CREATE TABLE typed{at} ({columns})")
            query(self.db, f"INSERT INTO typed{at} VALUES {row.replace('#', '000003')}")
            self.db.commit()
            self.assertRegex(self.post_rows(f"typed{at}", [row] * 5), r"^1 2 x (x )?4\b", row)

    def test_a_double_click_on_an_order_with_the_next_number_leaves_no_hole(self) -> None:
        query(self.db, "CREATE TABLE billed (number VARCHAR(20) PRIMARY KEY, order_no VARCHAR(20) UNIQUE)")
        self.db.commit()
        self.assertEqual(self.post_rows("billed", [f"('#', '{order:06}')" for order in (2, 3, 3, 4, 5)]), "1 2 x 3 4")

    def test_settle_after_settle_later_waits_until_the_cluster_has_the_number(self) -> None:
        # A session's own reads wait for its confirmations, so `self.state` looks at the numbers of another session.
        holder, numbers = self.open()
        sequence = holder.owner("ana").sequence("nf", company="01", spec=SPEC)
        for _ in range(10):
            number = numbers.draw(self.db, sequence)
            number.verify()
            self.db.commit()
            number.settle_later(committed=True)
            self.assertEqual((number.settle(), self.state(number.value)), (True, "confirmed"))

    def test_a_script_that_does_not_close_its_client_leaves_no_number_open(self) -> None:
        number = self.numbers.draw(self.db, self.nf)
        self.db.commit()
        with mock.patch.multiple(_tuning, GATHER_S=PATIENCE_S, STALL_S=PATIENCE_S):
            number.settle_later(committed=True)
            _settler._finish_at_exit()
        self.assertEqual(self.state("000001"), "confirmed")

    def must_set_aside_second(self, post_it_twice: Callable[[], None]) -> None:
        post_it_twice()
        self.assertEqual([self.evidence("000001"), self.evidence("000002")], ["notCommitted", "notCommitted"])
        self.type_in("000002")
        post_it_twice()
        self.until(lambda: "reserved" not in self.states(2))
        self.assertEqual([self.post(), self.post()], ["000001", "000003"])

    def test_a_long_transaction_delays_no_other_number_and_takes_one_connection(self) -> None:
        self.client.close()
        self.client = tranca.connect(ADDRESSES, self.namespace)
        self.addCleanup(self.client.close)
        holder, numbers = self.open()
        for _ in range(_tuning.BLOCKED_MAX + 10):
            numbers.draw(self.db, self.nf)
        with closing(self.connect()) as other:
            abandoned = numbers.draw(other, holder.owner("other").sequence("nf", company="01"))
            other.rollback()
        holder.close()
        pool = Pool(self.connect, 4)
        with self.assertLogs("tranca"):
            self.client.numbers(pool)
            self.until(lambda: self.state(abandoned.value) == "free")
            self.assertEqual((set(self.states(60)), pool.out_max), ({"inDoubt"}, 1))
            self.db.rollback()
            self.until(lambda: set(self.states(60)) == {"free"})


class PostgreSQL(Server):
    url = "postgresql+psycopg2://"

    def setUp(self) -> None:
        self.schema = f"test_{secrets.token_hex(4)}"
        options = {"options": f"-c search_path={self.schema}"}
        self.django_database = {"ENGINE": "django.db.backends.postgresql", "NAME": os.environ["PGDATABASE"], "OPTIONS": options}
        with closing(self.connect(autocommit=True)) as connection:
            query(connection, f"CREATE SCHEMA {self.schema}")
        super().setUp()

    def connect(self, autocommit: bool = False, suffix: str = "") -> Any:
        import psycopg2

        connection = psycopg2.connect(options=f"-c search_path={self.schema}{suffix}")
        connection.autocommit = autocommit
        return connection

    def copy(self) -> Callable[[], Any]:
        table = f"{self.schema}_copy.tranca_numbers"
        query(self.db, f"CREATE SCHEMA {self.schema}_copy; CREATE TABLE {table} (LIKE tranca_numbers INCLUDING ALL)")
        query(self.db, f"INSERT INTO {table} SELECT * FROM tranca_numbers")
        self.db.commit()
        return lambda: self.connect(suffix="_copy")

    def test_the_pool_of_psycopg2_needs_no_second_connection(self) -> None:
        import psycopg2.pool

        pool = psycopg2.pool.ThreadedConnectionPool(1, 1, options=f"-c search_path={self.schema}")
        self.must_settle_with_the_only_connection(pool, pool.getconn)

    def test_the_pool_of_psycopg_needs_no_second_connection(self) -> None:
        import psycopg_pool

        pool = psycopg_pool.ConnectionPool(kwargs={"options": f"-c search_path={self.schema}"}, min_size=1, open=True)
        self.addCleanup(pool.close)
        self.must_settle_with_the_only_connection(pool, pool.getconn)

    def test_a_document_reads_neither_its_place_nor_its_row(self) -> None:
        with mock.patch.object(_table, "query", wraps=query) as spy, mock.patch.object(_prepared, "query", spy):
            for _ in range(2):
                with self.numbers.transaction(self.db) as tx:
                    spy.reset_mock()
                    number = tx.draw(self.nf)
                self.assertTrue(number.committed)
        sent = [call.args[1] for call in spy.call_args_list if call.args[0] is self.db]
        self.assertEqual(sent, [USE_WITH_SERVER, TRANSACTION_ID])

    def warm_up(self, post: Callable[[], object]) -> None:
        for _ in range(_prepared.EXECUTE_AFTER_USES):
            post()

    def executions(self, connection: Any) -> int:
        """Returns how often the connection has run a prepared INSERT."""
        sql = "SELECT COALESCE(SUM(generic_plans + custom_plans), 0) FROM pg_prepared_statements WHERE parameter_types <> '{}'"
        return int(query(connection, sql)[0][0])

    def test_a_connection_that_draws_often_prepares_the_row(self) -> None:
        self.warm_up(self.post)
        with self.assertRaises(KeyError), self.numbers.transaction(self.db) as tx:
            tx.draw(self.nf)
            raise KeyError("the order is wrong")
        with self.numbers.transaction(self.db) as tx:
            query(self.db, "SAVEPOINT line")
            undone = tx.draw(self.nf)
            query(self.db, "ROLLBACK TO line")
        self.assertEqual((undone.committed, self.post(), self.executions(self.db)), (False, "000011", 3))
        self.assertEqual(query(self.db, "SELECT COUNT(*) FROM tranca_numbers WHERE serial_no = '000011' AND aborted = 0"), [(1,)])

    def test_a_transaction_outlives_the_loss_of_prepared_statements(self) -> None:
        self.warm_up(self.post)
        with self.numbers.transaction(self.db) as tx:
            query(self.db, f"INSERT INTO invoice VALUES ('{tx.draw(self.nf).text}'); DEALLOCATE ALL")
            query(self.db, f"INSERT INTO invoice VALUES ('{tx.draw(self.nf).text}'); DEALLOCATE ALL")
        self.assertEqual(self.post(), "000013")
        self.assertEqual((self.column("SELECT COUNT(*) FROM invoice"), self.states(13)), ([13], ["confirmed"] * 13))

    def test_frameworks_outlive_a_reset_of_their_connection(self) -> None:
        alias, engine = self.open_django(), self.engine_of_one()

        def with_django() -> Any:
            with transaction.atomic(using=alias):
                tranca.django.draw(self.client, self.nf, using=alias)
            return connections[alias].connection

        def with_sqlalchemy() -> Any:
            with engine.begin() as connection:
                tranca.sqlalchemy.draw(self.client, connection, self.nf)
                return connection.connection.dbapi_connection

        # A check of the table would take the engine's only connection while the test uses it.
        with mock.patch.object(_table_check.TableCheck, "note", return_value=False):
            for post in (with_django, with_sqlalchemy):
                self.warm_up(post)
                driver = post()
                self.assertEqual(self.executions(driver), 1)
                query(driver, "DEALLOCATE ALL")
                driver.commit()
                post()
        self.assertEqual(self.states(24), ["confirmed"] * 24)

    def test_a_pool_that_resets_each_connection_causes_no_failed_statement(self) -> None:
        with mock.patch.object(_prepared, "query", wraps=query) as spy:
            for _ in range(2):
                self.warm_up(lambda: (self.post(), self.db.reset()))
        self.assertEqual([call.args[1] for call in spy.call_args_list if "EXECUTE" in call.args[1]], [])

    def test_nothing_is_prepared_behind_a_pooler(self) -> None:
        import psycopg2.extensions

        class Pooled(psycopg2.extensions.connection):
            def get_backend_pid(self) -> int:
                return -1

        self.db = psycopg2.connect(options=f"-c search_path={self.schema}", connection_factory=Pooled)
        self.addCleanup(self.db.close)
        self.warm_up(self.post)
        self.assertEqual(query(self.db, "SELECT name FROM pg_prepared_statements"), [])

    def test_a_prepared_row_follows_the_search_path_and_a_new_table(self) -> None:
        self.warm_up(self.post)
        self.copy()
        query(self.db, f"SET LOCAL search_path = {self.schema}_copy")
        with self.fails("wrongDatabase"), self.numbers.transaction(self.db) as tx:
            tx.draw(self.nf)
        query(self.db, f"DROP TABLE tranca_numbers; ALTER TABLE {self.schema}_copy.tranca_numbers SET SCHEMA {self.schema}")
        self.db.commit()
        text = self.post()
        self.assertEqual(self.column(f"SELECT COUNT(*) FROM tranca_numbers WHERE serial_no = '{text}' AND aborted = 0"), [1])
        self.assertEqual(self.executions(self.db), 2)

    def test_a_copy_is_refused_after_draws_from_the_original(self) -> None:
        with self.numbers.transaction() as tx:
            tx.draw(self.nf)
        with closing(self.copy()()) as copy, self.fails("wrongDatabase"), self.numbers.transaction(copy) as tx:
            tx.draw(self.nf)

    def test_independent_serializable_transactions_commit(self) -> None:
        with closing(self.connect()) as other:
            for connection in (self.db, other):
                connection.isolation_level = "SERIALIZABLE"
            drawn = [self.numbers.draw(connection, self.nf) for connection in (self.db, other, self.db, other)]
            self.db.commit()
            other.commit()
        self.assertEqual([number.settle() for number in drawn], [True] * 4)

    def test_settings_for_rows_and_types_change_nothing(self) -> None:
        psycopg: Any = import_module("psycopg")
        ((database, path),) = query(self.db, "SELECT current_database(), current_schema()")
        self.db.commit()

        def connect() -> Any:
            connection = psycopg.connect(dbname=database, options=f"-c search_path={path}")
            connection.row_factory = psycopg.rows.class_row(SimpleNamespace)
            connection.cursor_factory = getattr(psycopg, "RawCursor", psycopg.Cursor)
            return connection

        self.must_count_with(connect)


class MariaDB(Server):
    """Its server reads dirty."""

    url = "mysql+pymysql://"

    def setUp(self) -> None:
        import pymysql

        pymysql.install_as_MySQLdb()
        self.catalog, env = f"test_{secrets.token_hex(4)}", os.environ
        self.access = {"host": env["MYSQL_HOST"], "port": int(env["MYSQL_TCP_PORT"]), "user": env["MYSQL_USER"], "password": env["MYSQL_PWD"]}
        access = {name.upper(): value for name, value in self.access.items()}
        self.django_database = {"ENGINE": "django.db.backends.mysql", "NAME": self.catalog, **access}
        with closing(pymysql.connect(**self.access)) as connection:
            query(connection, f"CREATE DATABASE {self.catalog}")
        super().setUp()

    def connect(self, autocommit: bool = False, suffix: str = "") -> Any:
        import pymysql

        return pymysql.connect(**self.access, database=self.catalog + suffix, autocommit=autocommit)

    def copy(self) -> Callable[[], Any]:
        table = f"{self.catalog}_copy.tranca_numbers"
        query(self.db, f"CREATE DATABASE {self.catalog}_copy")
        query(self.db, f"CREATE TABLE {table} LIKE tranca_numbers")
        query(self.db, f"INSERT INTO {table} SELECT * FROM tranca_numbers")
        self.db.commit()
        return lambda: self.connect(suffix="_copy")

    def test_a_deadlock_victim_that_goes_on_does_not_commit(self) -> None:
        import pymysql

        query(self.db, "CREATE TABLE stock (id INTEGER PRIMARY KEY, amount INTEGER)")
        query(self.db, "INSERT INTO stock VALUES " + ", ".join(f"({at}, 0)" for at in range(50)))
        self.db.commit()
        take = "UPDATE stock SET amount = amount + 1 WHERE id = {}".format
        # The transaction that has written less is the victim.
        for at in range(1, 50):
            query(self.db, take(at))
        rival = threading.Thread(target=lambda: (query(self.db, take(0)), self.db.commit()))
        with self.fails("transactionLost"), self.numbers.transaction() as tx:
            number = tx.draw(self.nf)
            query(tx.connection, take(0))
            rival.start()
            with self.assertRaisesRegex(pymysql.OperationalError, "Deadlock"):
                query(tx.connection, take(1))
            query(tx.connection, f"INSERT INTO invoice VALUES ('{number.text}')")
        rival.join()
        self.assertEqual((self.column("SELECT number FROM invoice"), self.state("000001")), ([], "inDoubt"))

    def test_a_connection_that_breaks_is_no_mistake_of_the_program(self) -> None:
        with self.assertRaisesRegex(tranca.TrancaError, "its connection broke"), self.numbers.transaction() as tx:
            tx.draw(self.nf)
            with suppress(Exception):
                query(tx.connection, "KILL CONNECTION_ID()")
        self.until(lambda: self.state("000001") == "free")

    def test_a_table_without_transactions_is_refused(self) -> None:
        query(self.db, "ALTER TABLE tranca_numbers ENGINE = MyISAM")
        with self.fails("database"):
            self.open()


del Cases, Server

if __name__ == "__main__":
    unittest.main()
