"""Draws a number in Odoo's transaction, and tells the client how that transaction has ended."""

from __future__ import annotations

import logging
from dataclasses import replace
from functools import partial

from odoo.exceptions import UserError
from odoo.models import Model
from odoo.sql_db import Cursor

from . import cluster, copies, counters, used_numbers
from .library import tranca

_logger = logging.getLogger(__name__)


def next_number(record: Model) -> int | None:
    """Draws the next number of a sequence or a date range. Returns None if Odoo numbers it."""
    env = record.env
    counter = counters.lock_shared(env.cr, record._tranca_key()) if record else None
    if counter is None:
        return None
    found = copies.require_known_origin(env)
    if found.is_copy:
        return None
    try:
        number = _draw(env.cr, cluster.link_to(env.cr.dbname, found, counter.namespace), counter)
    except tranca.TrancaError as error:
        _logger.warning("no number of %s: %s", counter.name, error)
        raise UserError(_explain(record._tranca_sequence().sudo(), error)) from error
    _settle_at_end(env.cr, number)
    record.invalidate_recordset(["number_next_actual"], flush=False)
    return counter.number_of(int(number.value))


def _draw(cr: Cursor, link: cluster.Link, counter: counters.Counter) -> tranca.DrawnNumber:
    numbers, sequence = link.connector.numbers(link.pool), link.connector.owner("odoo").sequence(counter.name)
    try:
        return numbers.draw(cr.connection, sequence)
    except tranca.Refused as error:
        if error.code != "unknownSequence":
            raise
    # It is the first draw of this counter, or the cluster is a new one.
    spec = tranca.spec(width=counters.WIDTH, start=counters.digits_of(counter.first_value))
    last = used_numbers.last(cr, counter)
    seed = counters.digits_of(last) if last >= counter.first_value else None
    return numbers.draw(cr.connection, replace(sequence, spec=spec, seed=seed))


def _settle_at_end(cr: Cursor, number: tranca.DrawnNumber) -> None:
    drawn = cr.postcommit.data.setdefault(__name__, [])
    if not drawn:
        cr.postcommit.add(partial(_settle, drawn, committed=True))
        cr.postrollback.add(partial(_settle, drawn, committed=False))
    drawn.append(number)


def _settle(drawn: list[tranca.DrawnNumber], committed: bool) -> None:
    *others, last = drawn
    for number in others:
        number.settle_later(committed=committed)
    if committed and not others:
        last.settle_later(committed=True)
    else:
        # The user's next request should find the unused numbers free, such as "Import" after "Test".
        last.settle(committed=committed)


def _explain(sequence: Model, error: tranca.TrancaError) -> str:
    if isinstance(error, (tranca.Unreachable, tranca.SessionLost)):
        return sequence.env._(
            "The numbering service Tranca does not answer, so “%s” has no number to give. Nothing was saved. "
            "Try again in a moment, or tell your administrator.",
            sequence.name,
        )
    return sequence.env._(
        "The numbering service Tranca gave no number for “%(name)s”. Nothing was saved. Show this to your administrator: %(cause)s",
        name=sequence.name,
        cause=str(error),
    )
