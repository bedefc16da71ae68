"""A copy never takes a number of its original, and a database that has moved keeps its counters."""

import copy
import tempfile
import unittest
from contextlib import closing
from unittest.mock import patch

from odoo.exceptions import UserError
from odoo.modules import neutralize
from odoo.service import db
from odoo.sql_db import close_db, db_connect
from support import DATABASE, Sequence, configure, transaction


def copy_by_postgres(name: str) -> None:
    """It keeps `database.uuid`, as pg_dump does."""
    close_db(DATABASE)
    with closing(db_connect("postgres").cursor()) as cr:
        cr.connection.autocommit = True
        db._drop_conn(cr, DATABASE)
        cr.execute(f"CREATE DATABASE {name} TEMPLATE {DATABASE}")


def press(database: str, button: str) -> None:
    with transaction(database) as env:
        form = env["res.config.settings"].create({})
        assert form.tranca_is_elsewhere
        getattr(form, button)()


class CopiesTest(unittest.TestCase):
    def setUp(self) -> None:
        self.original = Sequence()
        self.original.draw(2)

    def sequence_in(self, database: str) -> Sequence:
        sequence = copy.copy(self.original)
        sequence.database = database
        return sequence

    def assert_counts_alone(self, database: str) -> None:
        sequence = self.sequence_in(database)
        self.assertEqual(self.original.draw(), "3")
        self.assertEqual(sequence.draw(3), "3 4 5")
        self.assertFalse(sequence.read("tranca_enabled"))
        self.assertEqual(self.original.draw(), "4")

    def test_a_duplicate_counts_alone_also_if_it_is_ticked_again(self) -> None:
        db.exp_duplicate_database(DATABASE, "duplicate")
        sequence = self.sequence_in("duplicate")
        self.assertFalse(sequence.read("tranca_enabled"))
        self.assert_counts_alone("duplicate")
        configure("duplicate", tranca_namespace=DATABASE)
        sequence.write(tranca_enabled=True)
        self.assertEqual((sequence.draw(), self.original.draw()), ("6", "5"))

    def test_a_backup_that_is_restored_as_a_copy_counts_alone(self) -> None:
        with tempfile.NamedTemporaryFile() as backup:
            db.dump_db(DATABASE, backup, "dump")
            backup.flush()
            db.restore_db("restored", backup.name, copy=True)
        self.assert_counts_alone("restored")

    def test_a_neutralized_database_counts_alone(self) -> None:
        copy_by_postgres("neutralized")
        with db_connect("neutralized").cursor() as cr:
            neutralize.neutralize_database(cr)
        self.assert_counts_alone("neutralized")

    def test_a_clone_that_is_neutralized_without_the_modules_files_counts_alone_and_can_be_ticked(self) -> None:
        copy_by_postgres("clone")
        # Imitate a clone of the whole machine, whose database name and server id are the same as the original's. To do so,
        # press the button that accepts the copy's name and server id as the recorded ones.
        press("clone", "action_tranca_moved")
        with db_connect("clone").cursor() as cr, patch.object(neutralize, "get_installed_modules", return_value=["base"]):
            neutralize.neutralize_database(cr)
        self.assert_counts_alone("clone")
        configure("clone")
        sequence = self.sequence_in("clone")
        sequence.write(tranca_enabled=True)
        self.assertEqual((sequence.draw(), sequence.read("tranca_enabled"), self.original.draw()), ("6", True, "5"))

    def test_a_copy_by_postgres_asks_first(self) -> None:
        copy_by_postgres("unknown")
        self.assertRaisesRegex(UserError, "copied or moved", self.sequence_in("unknown").draw)
        press("unknown", "action_tranca_copied")
        self.assert_counts_alone("unknown")

    def test_the_same_name_on_another_server_asks_first(self) -> None:
        with transaction() as env:
            env["ir.config_parameter"].set_param("tranca_sequence.database_location", f"{DATABASE}@1")
        self.assertRaisesRegex(UserError, "copied or moved", self.original.draw)
        press(DATABASE, "action_tranca_moved")
        self.assertEqual(self.original.draw(), "3")

    def test_a_renamed_database_keeps_its_counter_and_its_free_number(self) -> None:
        db.exp_duplicate_database(DATABASE, "old_name")
        configure("old_name")
        sequence = Sequence("old_name")
        with transaction("old_name") as env:
            sequence.of(env).next_by_id()
            sequence.draw()
            env.cr.rollback()
        db.exp_rename("old_name", "new_name")
        sequence.database = "new_name"
        self.assertRaisesRegex(UserError, "copied or moved", sequence.draw)
        press("new_name", "action_tranca_moved")
        self.assertEqual(sequence.draw(2), "1 3")


if __name__ == "__main__":
    unittest.main()
