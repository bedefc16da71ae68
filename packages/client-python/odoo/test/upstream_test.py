"""Odoo's own tests of sequences, with each sequence that they create ticked."""

import logging
import unittest
from typing import Any
from unittest.mock import patch

import support  # noqa: F401
from odoo import api
from odoo.addons.base.tests import test_ir_sequence, test_ir_sequence_date_range
from odoo.addons.tranca_sequence import drawing
from odoo.addons.tranca_sequence.models.ir_sequence import IrSequence
from odoo.tests.loader import get_module_test_cases, run_suite
from odoo.tests.suite import OdooSuite


class UpstreamTest(unittest.TestCase):
    def test_only_the_demand_for_a_lock_error_fails(self) -> None:
        create, next_number, numbers = IrSequence.create, drawing.next_number, []

        @api.model_create_multi
        def create_ticked(model: Any, vals_list: list[dict[str, Any]]) -> Any:
            return create(model, [{**vals, "tranca_enabled": True} for vals in vals_list])

        def note_number(record: Any) -> Any:
            numbers.append(next_number(record))
            return numbers[-1]

        tests = [test for module in (test_ir_sequence, test_ir_sequence_date_range) for test in get_module_test_cases(module)]
        with patch.object(IrSequence, "create", create_ticked), patch.object(drawing, "next_number", note_number):
            with self.assertLogs("odoo.addons.base.tests", logging.ERROR) as failures:
                result = run_suite(OdooSuite(tests))
        self.assertEqual((result.failures_count, result.errors_count), (1, 0), "\n".join(failures.output))
        self.assertRegex(failures.output[0], r"(?s)test_ir_sequence_draw_twice_no_gap.*LockNotAvailable not raised")
        self.assertGreaterEqual(result.testsRun, 27)
        self.assertGreater(len(numbers), 50)
        self.assertNotIn(None, numbers, "Odoo has made a number itself")


if __name__ == "__main__":
    unittest.main()
