"""A test of an application that has its own products and dates. It needs the command `tranca` on the PATH."""

import datetime
import unittest

from tranca import Connector, Refused, TrancaError, spec
from tranca.testing import empty_namespace

case = unittest.TestCase()
yearly = spec(width=3, reset="year", utcOffsetMinutes=0, prefix="{year}/")

with empty_namespace(products={4010: 1}, date="2030-12-31") as test, Connector(*test) as tranca:
    maria = tranca.owner("maria")
    maria.license(4010, user="maria")
    case.assertRaisesRegex(Refused, "exhausted", tranca.owner("ana").license, 4010, user="ana")
    case.assertEqual(maria.reserve("nf", spec=yearly).text, "2030/001")
    case.assertRaisesRegex(TrancaError, "^date: ", test.set_date, "tomorrow")
    test.set_date(datetime.date(2031, 1, 1))
    case.assertEqual(maria.reserve("nf", spec=yearly).text, "2031/001")
case.assertRaisesRegex(TrancaError, "has ended", test.set_date, "2032-01-01")
test.close()
print("done")
