"""Draws and hand-overs, with real transactions beside each other."""

import ast
import io
import re
import socket
import time
import unittest
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from unittest.mock import patch

from support import SETTINGS, Sequence, configure, transaction

# The module can be imported only after `support` has loaded Odoo.
import polib
import psycopg2
from odoo import release
from odoo.addons.tranca_sequence import cluster, counters, drawing, install, ordered, settings
from odoo.exceptions import AccessError, ConcurrencyError, UserError
from odoo.modules.module import check_version
from odoo.tools import file_path
from odoo.tools.translate import trans_export
from psycopg2.errors import SerializationFailure


@contextmanager
def silent_cluster() -> Iterator[None]:
    def set_addresses(addresses: str) -> None:
        with transaction() as env:
            env["ir.config_parameter"].set_param(settings.ADDRESSES, addresses)

    with socket.socket() as unused, patch.object(cluster, "PATIENCE_MS", 1000):
        unused.bind(("127.0.0.1", 0))
        set_addresses(f"127.0.0.1:{unused.getsockname()[1]}")
        try:
            yield
        finally:
            set_addresses(SETTINGS["tranca_addresses"])


class NoGapTest(unittest.TestCase):
    implementation, other = "no_gap", "standard"

    def sequence(self, **values: Any) -> Sequence:
        return Sequence(implementation=self.implementation, **values)

    def test_both_directions_keep_prefix_padding_and_step(self) -> None:
        sequence = self.sequence(tranca_enabled=False, prefix="A", suffix="/x", padding=3, number_next=7, number_increment=5)
        self.assertEqual(sequence.draw(), "A007/x")
        for is_enabled, first in ((True, 12), (False, 22), (True, 32)):
            sequence.write(tranca_enabled=is_enabled)
            self.assertEqual((sequence.read("tranca_enabled"), sequence.read("number_next_actual")), (is_enabled, first))
            self.assertEqual(sequence.draw(2), f"A0{first}/x A0{first + 5}/x")
            self.assertEqual(sequence.read("number_next_actual"), first + 10)

    def test_a_counter_that_never_drew_goes_back_unchanged(self) -> None:
        sequence = self.sequence(number_increment=10)
        sequence.write(tranca_enabled=False)
        self.assertEqual(sequence.draw(2), "1 11")

    def test_a_rollback_and_a_savepoint_return_their_numbers(self) -> None:
        sequence = self.sequence()
        with transaction() as env:
            sequence.of(env).next_by_id()
            env.cr.rollback()
            self.assertEqual(sequence.of(env).next_by_id(), "1")
            with env.cr.savepoint() as outer:
                with env.cr.savepoint():
                    sequence.of(env).next_by_id()
                outer.rollback()
        self.assertEqual(sequence.draw(2), "2 3")

    def test_free_numbers_are_named_and_never_come_back(self) -> None:
        sequence = self.sequence()
        with transaction() as env:
            sequence.of(env).next_by_id()
            self.assertEqual(sequence.draw(), "2")
            sequence.of(env).next_by_id()
            env.cr.rollback()
        sequence.write(tranca_enabled=False)
        self.assertRegex(sequence.read("tranca_report"), r"ended at number 2\. .* stay unused: 1\.$")
        self.assertEqual(sequence.draw(), "3")
        sequence.write(tranca_enabled=True)
        self.assertEqual(sequence.draw(), "4")

    def test_a_draw_with_a_snapshot_from_before_the_handover_is_repeated(self) -> None:
        for use_date_range in (False, True):
            sequence = self.sequence(use_date_range=use_date_range)
            sequence.draw()
            for is_enabled in (False, True):
                with self.assertRaises(SerializationFailure), transaction() as env:
                    sequence.write(tranca_enabled=is_enabled)
                    sequence.of(env).next_by_id()

    def test_a_new_name_disturbs_no_draw(self) -> None:
        sequence = self.sequence()
        with transaction() as env:
            sequence.of(env).next_by_id()
            sequence.write(name="Other", tranca_enabled=True, number_increment=1)
            self.assertEqual(sequence.of(env).next_by_id(), "2")

    def test_a_handover_waits_for_an_open_draw_and_counts_it(self) -> None:
        sequence = self.sequence()
        for is_enabled, expected in ((False, "2"), (True, "4")):
            with ThreadPoolExecutor() as threads, transaction() as env:
                sequence.of(env).next_by_id()
                handover = threads.submit(sequence.write, tranca_enabled=is_enabled)
                while not wait([handover], 0.01).done:
                    env.cr.execute("SELECT FROM pg_locks WHERE locktype = 'advisory' AND NOT granted")
                    if env.cr.rowcount:
                        break
                self.assertFalse(handover.done())
            handover.result()
            self.assertEqual(sequence.draw(), expected)

    def test_a_handover_gives_up_behind_a_long_transaction(self) -> None:
        sequence = self.sequence()
        with transaction() as env, patch.object(counters, "LOCK_TIMEOUT_S", 0.05):
            sequence.of(env).next_by_id()
            self.assertRaisesRegex(UserError, "long operation", sequence.write, tranca_enabled=False)

    def test_a_handover_counts_its_own_draws_and_can_be_rolled_back(self) -> None:
        sequence = self.sequence()
        with transaction() as env:
            sequence.of(env).next_by_id()
            sequence.of(env).tranca_enabled = False
            self.assertEqual(sequence.of(env).next_by_id(), "2")
            env.cr.rollback()
        self.assertEqual((sequence.draw(2), sequence.read("tranca_enabled")), ("1 2", True))

    def test_a_handover_that_misses_a_new_date_range_is_repeated(self) -> None:
        for is_enabled in (False, True):
            sequence = self.sequence(use_date_range=True, tranca_enabled=is_enabled)
            with self.assertRaises(ConcurrencyError), transaction() as env:
                sequence.draw()
                sequence.of(env).tranca_enabled = not is_enabled

    def test_edits_apply_as_in_odoo(self) -> None:
        sequence = self.sequence()
        for values, expected in (
            ({"number_next_actual": 5_000_000}, "5000000 5000001"),
            ({"number_next_actual": 1, "prefix": "B"}, "B1 B2"),
            ({"number_next_actual": 1, "prefix": "C"}, "C1 C2"),
            ({"number_increment": 10}, "C3 C13"),
            ({"implementation": self.other}, "C23 C33"),
            ({"number_next_actual": 70, "number_increment": 2}, "C70 C72"),
            ({"number_next_actual": 90, "tranca_enabled": False}, "C90 C92"),
            ({"implementation": self.implementation, "tranca_enabled": True}, "C94 C96"),
        ):
            sequence.write(**values)
            self.assertEqual(sequence.draw(2), expected, values)

    def test_each_date_range_has_its_counter(self) -> None:
        sequence = self.sequence(tranca_enabled=False, use_date_range=True, prefix="%(range_y)s/")
        sequence.draw(2, "2025-06-01")
        for values, expected in (
            ({"tranca_enabled": True}, ["25/3", "26/1"]),
            ({"implementation": self.other}, ["25/4", "26/2"]),
            ({"tranca_enabled": False}, ["25/5", "26/3"]),
            ({"tranca_enabled": True}, ["25/6", "26/4"]),
        ):
            sequence.write(**values)
            self.assertEqual([sequence.draw(1, f"{year}-06-01") for year in (2025, 2026)], expected)
        old, recent = sequence.read("date_range_ids").ids
        new = {"date_from": "2027-01-01", "date_to": "2027-12-31", "number_next_actual": 30}
        sequence.write(date_range_ids=[(2, old), (1, recent, {"number_next_actual": 20}), (0, 0, new)])
        self.assertEqual([sequence.draw(1, f"{year}-06-01") for year in (2026, 2027)], ["26/20", "27/30"])
        with transaction() as env:
            self.assertEqual(sequence.of(env).date_range_ids.mapped("number_next_actual"), [21, 31])
            self.assertEqual([drawing.next_number(one) for one in sequence.of(env).date_range_ids], [21, 31])

    def test_a_server_without_the_module_gets_no_number(self) -> None:
        for use_date_range in (False, True):
            sequence = self.sequence(use_date_range=use_date_range)
            sequence.draw()
            with patch.object(drawing, "next_number", return_value=None):
                self.assertRaisesRegex(psycopg2.Error, "Tranca numbers|maximum value", sequence.draw)

    def test_the_readmes_sql_frees_the_sequences_without_the_module(self) -> None:
        pages = Path(__file__).parent.parent.glob("README*.md")
        (sql,) = {block for page in pages for block in re.findall(r"(?s)```sql\n(.*?)```", page.read_text(encoding="utf-8"))}
        used, unused = (self.sequence(number_next=7, number_increment=5) for _ in range(2))
        ranged = self.sequence(use_date_range=True)
        self.assertEqual((used.draw(2), ranged.draw(3, "2025-06-01"), ranged.draw(1, "2026-06-01")), ("7 12", "1 2 3", "1"))
        with transaction() as env, patch.object(drawing, "next_number", return_value=None):
            env.cr.execute(sql)
            self.assertEqual([one.of(env).next_by_id() for one in (used, used, unused)], ["17", "22", "7"])
            self.assertEqual([ranged.of(env).next_by_id(f"{year}-06-01") for year in (2025, 2026)], ["4", "2"])
            self.assertEqual(counters.enabled_ids(env.cr), [])
            env.cr.rollback()

    def test_a_duplicate_keeps_the_tick_and_has_its_own_counter(self) -> None:
        for is_enabled in (True, False):
            sequence = self.sequence(tranca_enabled=is_enabled)
            with transaction() as env:
                duplicate = sequence.of(env).copy()
                self.assertEqual(bool(duplicate.tranca_counter), is_enabled)
                self.assertEqual((duplicate.next_by_id(), sequence.of(env).next_by_id()), ("1", "1"))


class StandardTest(NoGapTest):
    implementation, other = "standard", "no_gap"


class ModuleTest(unittest.TestCase):
    def test_each_company_has_its_counter(self) -> None:
        with transaction() as env:
            companies = [env.company, env["res.company"].create({"name": "Second"})]
            for company, first in zip(companies, (10, 20)):
                values = {"code": "shared", "company_id": company.id, "number_next": first, "tranca_enabled": True}
                env["ir.sequence"].create({"name": "Shared", **values})
            numbers = [env["ir.sequence"].with_company(company).next_by_code("shared") for company in companies * 2]
            self.assertEqual(numbers, ["10", "20", "11", "21"])
            env.cr.rollback()

    def test_the_list_can_tick_and_filter(self) -> None:
        ticked, unticked = Sequence(), Sequence(tranca_enabled=False)
        with transaction() as env:
            model = env["ir.sequence"]
            self.assertEqual(model._get_view(view_type="list")[0].find("field[@name='tranca_enabled']").get("widget"), "boolean_toggle")
            for name, expected in (("tranca", ticked), ("not_tranca", unticked)):
                domain = ast.literal_eval(model._get_view(view_type="search")[0].find(f"filter[@name='{name}']").get("domain"))
                self.assertEqual(model.search([*domain, ("id", "in", [ticked.id, unticked.id])]).ids, [expected.id])

    def test_ticking_a_sequence_of_a_till_warns(self) -> None:
        for code, is_enabled, warns in (("pos.order", True, True), ("pos.order", False, False), ("sale.order.test", True, False)):
            sequence = Sequence(code=code, number_next=7, tranca_enabled=not is_enabled)
            with transaction() as env:
                shown = {"tranca_enabled": {}, "number_next_actual": {}}
                answer = sequence.of(env).onchange({"tranca_enabled": is_enabled}, ["tranca_enabled"], shown)
            self.assertEqual("no receipt" in answer.get("warning", {}).get("message", ""), warns)
            self.assertEqual(answer["value"], {})
            self.assertEqual(bool(sequence.read("tranca_warning")), code == "pos.order")

    def test_another_series_of_odoo_does_not_load_the_module(self) -> None:
        version = ast.literal_eval(Path(file_path("tranca_sequence/__manifest__.py")).read_text(encoding="utf-8"))["version"]
        self.assertTrue(check_version(version))
        with patch.object(release, "major_version", "20.0"):
            self.assertFalse(check_version(version, should_raise=False))

    def test_any_name_works(self) -> None:
        for name in ("Série 100% _'/" * 20, "發票"):
            sequence = Sequence(name=name, use_date_range=True)
            sequence.draw(2)
            with patch.object(cluster, "state_of", return_value=None):
                sequence.write(tranca_enabled=False)
            self.assertEqual(sequence.draw(), "3")

    def test_only_the_first_draw_waits_for_a_silent_cluster(self) -> None:
        sequence = Sequence()
        with silent_cluster():
            # Draw numbers as Odoo's data import does, which tries each line in its own savepoint of one transaction.
            with transaction() as env:
                ends = []
                for _ in range(3):
                    with self.assertRaisesRegex(UserError, "does not answer"), env.cr.savepoint():
                        sequence.of(env).next_by_id()
                    ends.append(time.monotonic())
            self.assertRaisesRegex(UserError, "does not answer", sequence.draw)
            self.assertLess(time.monotonic() - ends[0], cluster.PATIENCE_MS / 1000)
        self.assertEqual(sequence.draw(), "1")

    def test_the_way_out_needs_no_cluster(self) -> None:
        sequence = Sequence()
        sequence.draw(2)
        with silent_cluster():
            self.assertRaisesRegex(UserError, "does not answer", sequence.draw)
            sequence.write(tranca_enabled=False)
            self.assertEqual(sequence.draw(), "3")
            self.assertIn("did not answer", sequence.read("tranca_report"))
            self.assertRaisesRegex(UserError, "cannot connect", sequence.write, tranca_enabled=True)

    def test_odoo_skips_a_confirmed_number_that_the_database_has_lost(self) -> None:
        sequence = Sequence(name="lost")
        sequence.draw(2)
        with transaction() as env:
            env.cr.execute("DELETE FROM tranca_numbers WHERE counter LIKE 'lost-%'")
        sequence.write(tranca_enabled=False)
        self.assertEqual(sequence.draw(), "3")

    def test_a_cluster_that_lacks_the_counter_continues_after_the_table(self) -> None:
        sequence = Sequence()
        sequence.draw(2)
        with transaction() as env:
            env.cr.execute("UPDATE tranca_counters SET namespace = 'empty' WHERE sequence_id = %s", [sequence.id])
        self.assertEqual(sequence.draw(), "3")

    def test_the_first_installation_keeps_the_rows_of_another_addon(self) -> None:
        with transaction() as env:
            env.cr.execute("INSERT INTO tranca_numbers VALUES ('other', '1', 1, 0, 0)")
            env["ir.config_parameter"].search([("key", "like", "tranca_sequence.")]).unlink()
            install(env)
            self.assertTrue(settings.read(env.cr.connection).is_original)
            env.cr.execute("SELECT FROM tranca_numbers WHERE counter = 'other'")
            self.assertEqual(env.cr.rowcount, 1)
            env.cr.rollback()
            env.registry.clear_all_caches()

    def test_wrong_settings_are_refused(self) -> None:
        Sequence()
        self.assertRaisesRegex(UserError, "needs the addresses", configure, tranca_addresses="")
        self.assertRaisesRegex(UserError, "host:port", configure, tranca_addresses="127.0.0.1:port")
        self.assertRaisesRegex(UserError, "missing: No such", configure, tranca_folder=f"{SETTINGS['tranca_folder']}/missing")

    def test_counting_down_is_refused(self) -> None:
        self.assertRaisesRegex(UserError, "counts upward", Sequence, implementation="no_gap", number_increment=-1)
        self.assertRaisesRegex(UserError, "counts upward", Sequence().write, number_increment=-1)

    def test_a_user_may_draw_but_not_untick(self) -> None:
        sequence = Sequence(use_date_range=True)
        with transaction() as env:
            as_user = env(user=env["res.users"].create({"name": "User", "login": "user"}))
            self.assertEqual(sequence.of(as_user).next_by_id(), "1")
            self.assertRaises(AccessError, sequence.of(as_user).write, {"tranca_enabled": False})
            self.assertRaises(AccessError, as_user["res.config.settings"].action_tranca_moved)
            env.cr.rollback()

    def test_a_chain_is_refused_and_another_link_is_not(self) -> None:
        sequence = Sequence(tranca_enabled=False)
        with transaction() as env:
            for model, name in (("res.company", "x_chain_sequence_id"), ("account.journal", "x_sequence_id")):
                field = {"model_id": env["ir.model"]._get_id(model), "name": name, "ttype": "many2one", "relation": "ir.sequence"}
                env["ir.model.fields"].create(field)
            journal = env["account.journal"].create({"name": "J", "code": "J", "type": "general", "x_sequence_id": sequence.id})
            for record, field in ((env["res.company"].browse(1), "x_chain_sequence_id"), (journal, "restrict_mode_hash_table")):
                record[field] = sequence.id
                self.assertRaisesRegex(UserError, f"form a chain.*{record._name}", sequence.of(env).write, {"tranca_enabled": True})
                record[field] = False
            sequence.of(env).tranca_enabled = True
        self.assertTrue(sequence.read("tranca_enabled"))

    def test_the_chains_of_odoos_localizations_are_known(self) -> None:
        for file, field in (
            ("l10n_es_edi_tbai/models/res_company.py", "l10n_es_tbai_chain_sequence_id"),
            ("l10n_es_edi_verifactu/models/res_company.py", "l10n_es_edi_verifactu_chain_sequence_id"),
            ("l10n_sa_edi/models/account_journal.py", "l10n_sa_chain_sequence_id"),
            ("l10n_fr_pos_cert/models/res_company.py", "l10n_fr_pos_cert_sequence_id"),
            ("l10n_fr/models/res_company.py", "l10n_fr_closing_sequence_id"),
        ):
            with open(file_path(file), encoding="utf-8") as source:
                self.assertIn(f"{field} = fields.Many2one(", source.read())
            self.assertRegex(field, ordered.CHAINS)

    def test_each_text_is_translated(self) -> None:
        def texts(entries: Any) -> set[tuple[str, str]]:
            return {(entry.msgid, place) for entry in entries for place, _ in entry.occurrences}

        template = io.BytesIO()
        with transaction() as env:
            trans_export(None, ["tranca_sequence"], template, "po", env)
        translated = polib.pofile(file_path("tranca_sequence/i18n/pt_BR.po")).translated_entries()
        self.assertEqual(texts(translated), texts(polib.pofile(template.getvalue().decode())))


if __name__ == "__main__":
    unittest.main()
