"""What a sequence and a date range have in common: each has a counter."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from odoo.models import Model

from .. import counters, handover, used_numbers


def show_next_numbers(records: Model) -> None:
    for record in records.filtered("id"):
        counter = counters.find(record.env.cr, record._tranca_key())
        if counter is not None:
            record.number_next_actual = counter.number_of(used_numbers.last(record.env.cr, counter) + 1)


@contextmanager
def counted_by_odoo(records: Model) -> Iterator[None]:
    """Odoo changes its own counters in the block, and Tranca continues from the result."""
    records.check_access("write")
    taken = [record for record in records if counters.lock_shared(record.env.cr, record._tranca_key())]
    for record in taken:
        handover.lock(record._tranca_sequence())
    handover.to_odoo(taken)
    yield
    handover.to_tranca(taken)
