"""Runs Tryton's own invoice scenarios, from the installed package, in a database where the module is active.
Each begins with a copy of the database TEMPLATE.

`scenarios.py PART PARTS` runs one share of them. After each scenario, every number on an invoice must be one that the cluster
has confirmed for the reservation in `tranca_numbers`. The last line of the output is JSON: the numbers of each scenario.
"""

from __future__ import annotations

import doctest
import json
import os
import sys
import unittest
from pathlib import Path
from unittest import mock

import trytond.tests.test_tryton as harness  # It registers the modules, so it comes first.
from trytond import backend
from trytond.modules import account_invoice
from trytond.modules.tranca import cluster
from trytond.pool import Pool
from trytond.transaction import Transaction

proven: dict[str, list[str]] = {}


def copy_template(_modules: str) -> bool:
    with Transaction().start(None, 0, close=True, autocommit=True) as transaction:
        transaction.database.create(transaction.connection, harness.DB_NAME, os.environ["TEMPLATE"])
    Pool(harness.DB_NAME).init()
    return True


def prove_numbers(test: doctest.DocTest) -> None:
    check = unittest.TestCase()
    try:
        with Transaction().start(harness.DB_NAME, 0) as transaction:
            cursor = transaction.connection.cursor()
            cursor.execute("SELECT reservation FROM tranca_numbers WHERE aborted = 0 AND counter NOT LIKE '#%'")
            recorded = [int(reservation) for (reservation,) in cursor.fetchall()]
            cursor.execute("SELECT sequence, number FROM account_invoice WHERE number IS NOT NULL ORDER BY id")
            invoices = cursor.fetchall()
            names = {sequence.id: sequence.tranca_name for sequence in Pool().get("ir.sequence.strict").search([])}
        client, scope = cluster.client(harness.DB_NAME), {"company": "", "branch": ""}
        found = [
            client.request("sequence.lookup", name=names[id_], scope=scope, value=number.zfill(10)) for id_, number in invoices
        ]
        check.assertEqual([one["state"] for one in found], ["confirmed"] * len(invoices))
        check.assertCountEqual([one.get("id") for one in found], recorded)
        proven[test.name] = [number for _, number in invoices]
    finally:
        # The client checks its table in the background. This lock keeps it from opening a new pool just before DROP DATABASE.
        with backend.Database._lock:
            harness.doctest_teardown(test)


def main(part: int, parts: int) -> int:
    files = sorted(Path(account_invoice.__file__).parent.glob("tests/scenario_*.rst"))
    suite = doctest.DocFileSuite(
        *map(str, files[part::parts]),
        module_relative=False,
        tearDown=prove_numbers,
        encoding="utf-8",
        checker=harness.doctest_checker,
        optionflags=doctest.REPORT_ONLY_FIRST_FAILURE,
    )
    with mock.patch("trytond.tests.tools.restore_db_cache", copy_template):
        result = unittest.TextTestRunner(verbosity=2).run(suite)
    print(json.dumps({"installed": len(files), "numbers": proven}))
    return 0 if result.wasSuccessful() else 1


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1]), int(sys.argv[2])))
