"""`trytond` for the benchmark: each posting waits WAIT_MS after it has its number, as for the answer of a tax authority."""

import os
import runpy
import time
from typing import Any

import trytond.ir  # noqa: F401 - Tryton's modules expect it.
from trytond.modules.account_invoice.invoice import Invoice

_post = Invoice._post.__func__


def post_and_wait(cls: Any, invoices: list[Any]) -> None:
    _post(cls, invoices)
    time.sleep(int(os.environ["WAIT_MS"]) / 1000)


if __name__ == "__main__":
    Invoice._post = classmethod(post_and_wait)
    runpy.run_path("/usr/bin/trytond", run_name="__main__")
