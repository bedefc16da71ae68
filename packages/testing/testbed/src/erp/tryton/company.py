"""Makes the company of the drill: `company.py YEAR LOGIN...`, in the database DB_NAME, with the users' password in PASSWORD.

It posts a few invoices while Tryton still counts by itself. It prints JSON with the ids that a new invoice needs.
"""

import datetime
import json
import os
import sys
from decimal import Decimal

import trytond.tests.test_tryton as harness  # It registers the modules, so it comes first.
from proteus import Model, config
from trytond.modules.account.tests.tools import create_chart, create_fiscalyear, get_accounts
from trytond.modules.account_invoice.tests.tools import set_fiscalyear_invoice_sequences
from trytond.modules.company.tests.tools import create_company, get_company

INVOICES_BEFORE = 2
# Tryton asks a question about an invoice that is overdue when it is posted.
DUE = datetime.date(2999, 1, 1)


def main(year: int, logins: list[str]) -> None:
    config.set_trytond(f"postgresql:///{harness.DB_NAME}")
    create_company()
    company = get_company()
    first_day = datetime.date(year, 1, 1)
    fiscalyear = create_fiscalyear(company, today=first_day)
    fiscalyear.start_date, fiscalyear.end_date = first_day, datetime.date(year, 12, 31)
    set_fiscalyear_invoice_sequences(fiscalyear).click("create_period")
    create_chart(company)
    revenue = get_accounts(company)["revenue"]
    party = Model.get("party.party")(name="Customer")
    party.save()

    for _ in range(INVOICES_BEFORE):
        invoice = Model.get("account.invoice")(type="out", party=party, invoice_date=first_day, payment_term_date=DUE)
        invoice.lines.new(account=revenue, quantity=1, unit_price=Decimal(10))
        invoice.click("post")

    for login in logins:
        user = Model.get("res.user")(name=login, login=login, password=os.environ["PASSWORD"])
        user.groups.extend(Model.get("res.group").find([("name", "=", "Account")]))
        user.save()

    ids = {name: getattr(invoice, name).id for name in ("company", "party", "invoice_address", "currency", "journal", "account")}
    print(json.dumps({"invoice": ids, "revenue": revenue.id, "invoicesBefore": INVOICES_BEFORE}))


if __name__ == "__main__":
    main(int(sys.argv[1]), sys.argv[2:])
