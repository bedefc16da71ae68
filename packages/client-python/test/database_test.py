"""Numbers inside a transaction, against a cluster (TRANCA_ADDRESSES) and a real database: `database_test.py SQLite|PostgreSQL`.

PostgreSQL needs psycopg2 and the PG* variables of an empty server.
"""

from __future__ import annotations

import os
import secrets
import signal
import sqlite3
import sys
import tempfile
import threading
import time
import unittest
import warnings
from collections.abc import Callable
from contextlib import closing
from typing import Any
from unittest import mock

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))

import tranca
from tranca import _settler, _table, database
from tranca._dbapi import query

ADDRESSES = os.environ["TRANCA_ADDRESSES"]
PATIENCE_S = 120
SPEC = tranca.spec(width=6)

# The tests look at the cluster right after a call, also on a busy machine.
_settler.ANSWER_S = database.SETTLE_S = PATIENCE_S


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


class Cases(unittest.TestCase):
    integrity_error: type[Exception]

    def connect(self, autocommit: bool = False) -> Any:
        raise NotImplementedError

    def setUp(self) -> None:
        self.namespace = f"database-{secrets.token_hex(4)}"
        self.db = self.connect()
        self.addCleanup(self.db.close)
        query(self.db, "CREATE TABLE invoice (number VARCHAR(20) UNIQUE)")
        self.db.commit()
        self.client, self.numbers = self.open()
        self.nf = self.client.owner("maria").sequence("nf", company="01", spec=SPEC)

    def open(self) -> tuple[tranca.Client, tranca.Numbers]:
        client = tranca.connect(ADDRESSES, self.namespace)
        self.addCleanup(client.close)
        return client, client.numbers(self.connect)

    def post(self, after: str | None = None) -> str:
        with self.numbers.transaction(self.db) as draw:
            number = draw(self.nf, after)
            query(self.db, f"INSERT INTO invoice VALUES ('{number.text}')")
        self.assertIs(number.committed, True)
        return number.text

    def state(self, value: str) -> str:
        return str(self.client.request("sequence.lookup", name="nf", scope=self.nf.fields["scope"], value=value)["state"])

    def column(self, sql: str) -> list[Any]:
        with closing(self.connect()) as connection:
            return [row[0] for row in query(connection, sql)]

    def until(self, is_done: Callable[[], bool]) -> None:
        deadline = time.monotonic() + PATIENCE_S
        while not is_done():
            self.assertLess(time.monotonic(), deadline, "the condition never became true")
            time.sleep(0.05)

    def test_a_commit_confirms_and_an_error_gives_the_number_back(self) -> None:
        self.assertEqual(self.post(), "000001")
        with self.assertRaises(KeyError), self.numbers.transaction(self.db) as draw:
            number = draw(self.nf)
            query(self.db, f"INSERT INTO invoice VALUES ('{number.text}')")
            raise KeyError("the order is wrong")
        self.assertEqual((number.committed, self.state("000001"), self.state("000002")), (False, "confirmed", "free"))
        self.assertEqual(self.post(), "000002")
        with self.assertRaisesRegex(ValueError, "after the end of its transaction"):
            draw(self.nf)

    def test_a_number_that_a_savepoint_undid_goes_back(self) -> None:
        with self.numbers.transaction(self.db) as draw:
            kept = draw(self.nf)
            query(self.db, "SAVEPOINT line")
            undone = draw(self.nf)
            query(self.db, "ROLLBACK TO SAVEPOINT line")
        self.assertEqual((kept.committed, undone.committed), (True, False))
        self.assertEqual(self.post(), "000002")

    def test_the_table_decides_when_commit_fails(self) -> None:
        for arrives, state in ((False, "free"), (True, "confirmed")):
            with self.assertRaises(ConnectionError), self.numbers.transaction(FailingCommit(self.db, arrives)) as draw:
                number = draw(self.nf)
            self.assertEqual((number.text, number.committed, self.state("000001")), ("000001", arrives, state))

    def test_a_transaction_needs_no_second_connection(self) -> None:
        pool = mock.Mock(side_effect=self.connect)
        self.numbers = self.client.numbers(pool)
        pool.reset_mock()
        with self.assertRaises(KeyError), self.numbers.transaction(self.db) as draw:
            draw(self.nf)
            raise KeyError("the order is wrong")
        self.assertEqual((self.post(), pool.call_count), ("000001", 0))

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
        with self.assertLogs("tranca"):
            self.assertIs(number.settle(), True, "a closed client does not fail a committed transaction")
        self.until(lambda: self.state("000001") == "confirmed")

    def test_a_holder_that_wakes_late_cannot_commit(self) -> None:
        holder, numbers = self.open()

        use = _table.Table.use

        def use_late(table: _table.Table, connection: Any, row: _table.Row) -> None:
            holder.close()
            self.until(lambda: self.state("000001") == "free")
            use(table, connection, row)

        frozen = mock.patch.object(_table.Table, "use", use_late)
        with frozen, self.assertLogs("tranca"), self.assertRaises(self.integrity_error), numbers.transaction(self.db) as draw:
            draw(self.nf)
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
        maria, yearly = self.client.owner("maria"), tranca.spec(width=6, reset="year", prefix="A")
        with self.numbers.transaction(self.db) as draw:
            drawn = [draw(maria.sequence("yearly", spec=yearly, period=period)) for period in ("2020", None, "2020")]
        self.assertEqual([number.text for number in drawn], ["A000001", "A000001", "A000002"])
        with maria.reserve("yearly", period="2020") as number:
            self.assertEqual(number.text, "A000003")

    def test_pruning_keeps_the_largest_number_and_the_tombstones(self) -> None:
        self.numbers.draw(self.db, self.nf)
        self.db.rollback()
        for last in ("000000", "000001", "000002"):
            self.post(after=last)
        table, rows = _table.Table(self.connect), "SELECT serial_no FROM tranca_numbers ORDER BY serial_no"
        table.prune(self.db, int(time.time() * 1000))
        self.assertEqual(self.column(rows), ["#", "000001", "000001", "000002", "000003"])
        table.prune(self.db, int(time.time() * 1000) + 2 * _table.KEEP_MS)
        self.assertEqual(self.column(rows), ["#", "000001", "000003"])

    def test_processes_that_start_together_agree_on_the_id(self) -> None:
        query(self.db, "DROP TABLE tranca_numbers")
        self.db.commit()
        ids: list[int] = []
        threads = [threading.Thread(target=lambda: ids.append(_table.Table(self.connect).database)) for _ in range(4)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
        self.assertEqual(ids, self.column("SELECT reservation FROM tranca_numbers") * 4)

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
    integrity_error = sqlite3.IntegrityError

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.path = os.path.join(folder.name, "erp.db")
        super().setUp()

    def connect(self, autocommit: bool = False) -> Any:
        return sqlite3.connect(self.path, isolation_level=None if autocommit else "DEFERRED")


class PostgreSQL(Cases):
    def setUp(self) -> None:
        import psycopg2

        self.driver, self.integrity_error = psycopg2, psycopg2.IntegrityError
        self.schema = f"test_{secrets.token_hex(4)}"
        with closing(self.connect(autocommit=True)) as connection:
            query(connection, f"CREATE SCHEMA {self.schema}")
        super().setUp()

    def connect(self, autocommit: bool = False) -> Any:
        connection = self.driver.connect(options=f"-c search_path={self.schema}")
        connection.autocommit = autocommit
        return connection

    def test_a_commit_that_silently_rolls_back_gives_the_number_back(self) -> None:
        with self.numbers.transaction(self.db) as draw:
            number = draw(self.nf)
            with self.assertRaises(self.driver.Error):
                query(self.db, "SELECT 1 / 0")
        self.assertEqual((number.committed, self.state("000001")), (False, "free"))


del Cases

if __name__ == "__main__":
    unittest.main()
