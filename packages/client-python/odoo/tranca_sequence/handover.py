"""Moves the counting from Odoo to Tranca, and back. A record is a sequence or one of its date ranges.

A hand-over writes only to Odoo's database, so it commits or rolls back as a whole. Each one to Tranca names a new counter, which
the first draw creates. So the cluster never issues a free number of an earlier time, which Odoo may have used since.
"""

from __future__ import annotations

import logging
import re
import secrets

from odoo.api import Environment
from odoo.exceptions import ConcurrencyError, UserError
from odoo.models import Model
from psycopg2.errors import LockNotAvailable

from . import cluster, counters, native, settings, used_numbers
from .library import tranca
from .snapshot import newest_snapshot

# The limit for the label in a counter's name. With it, the whole name fits into the readable part of a key of `tranca_numbers`.
LABEL_LENGTH_MAX = 30
NUMBERS_SHOWN_MAX = 100

_logger = logging.getLogger(__name__)


def lock(sequence: Model) -> None:
    """Locks sequences for a hand-over. Afterwards no other transaction has an open draw, and this one sees all date ranges."""
    env, name = sequence.env, sequence.name
    try:
        with env.cr.savepoint(flush=False):
            counters.lock_exclusively(env.cr, sequence.id)
    except LockNotAvailable as error:
        raise UserError(env._("A long operation is using the sequence “%s”. Nothing was changed. Try again later.", name)) from error
    if counters.has_unseen_range(env.cr, sequence.id):
        raise ConcurrencyError(f"{sequence} has a new date range")


def records_of(sequence: Model) -> list[Model]:
    return [sequence, *sequence.date_range_ids]


def to_tranca(records: list[Model]) -> None:
    """Moves the counting to Tranca. The caller must have the `lock`, or have just created the records."""
    for record in records:
        env, sequence, key = record.env, record._tranca_sequence(), record._tranca_key()
        if sequence.number_increment < 1 or (number := native.stop(record)) < 0:
            raise UserError(env._("Tranca only counts upward. “%s” needs a positive step, and no negative number.", sequence.name))
        label = re.sub(r"[^A-Za-z0-9.]+", "-", sequence.code or sequence.name)[:LABEL_LENGTH_MAX].strip("-")
        parts = (label, sequence.id, key.range_id and record.date_from, secrets.token_hex(4))
        name = "-".join(str(part) for part in parts if part)
        namespace = settings.read(env.cr.connection).namespace or env.cr.dbname
        counters.store(env.cr, key, counters.Counter(namespace, name, number, sequence.number_increment))


def to_odoo(records: list[Model]) -> None:
    """Moves the counting back to Odoo. The caller must have the `lock` of the records' sequences. The table has each committed
    number, so this works without the cluster."""
    reports: dict[int, list[str]] = {}
    is_reachable = True
    for record in records:
        cr, key = record.env.cr, record._tranca_key()
        counter = counters.find(cr, key)
        if counter is None:
            continue
        found, state = settings.read(cr.connection), None
        try:
            if is_reachable and found.is_original:
                state = cluster.state_of(cr.dbname, found, counter)
        except tranca.TrancaError as error:
            _logger.warning("Odoo takes %s back without the cluster: %s", counter.name, error)
            is_reachable = False
        last, unused = _last_and_unused(record.env, counter, state)
        counters.store(cr, key, None)
        native.resume(record, counter.number_of(last + 1))
        if last >= counter.first_value:
            report = _report(record.env, counter, last, unused, found.is_original)
            _logger.log(logging.INFO if unused == [] else logging.WARNING, "%s", report)
            reports.setdefault(key.sequence_id, []).append(report)
            counters.store_report(cr, key.sequence_id, "\n".join(reports[key.sequence_id]))


def disable_all(env: Environment) -> None:
    sequences = env["ir.sequence"].sudo().browse(counters.enabled_ids(env.cr)).exists()
    for sequence in sequences:
        lock(sequence)
    to_odoo([record for sequence in sequences for record in records_of(sequence)])
    sequences.invalidate_recordset()


def _last_and_unused(env: Environment, counter: counters.Counter, state: cluster.State | None) -> tuple[int, list[int] | None]:
    """The last value that Odoo must not issue, and the free ones up to it. Only the cluster knows those."""
    # This transaction sees its own draws. Only a new one sees those for which the lock has waited.
    with newest_snapshot(env.cr) as newest:
        last = max(used_numbers.last(cr, counter) for cr in (env.cr, newest))
        if state is None:
            return last, None
        used = [used_numbers.among(cr, counter, state.unconfirmed) for cr in (env.cr, newest)]
    last = max(last, state.last_taken)
    return last, sorted(value for value in state.unconfirmed.difference(*used) if value <= last)


def _report(env: Environment, counter: counters.Counter, last: int, unused: list[int] | None, is_original: bool) -> str:
    end = env._("The counter %(name)s ended at number %(number)s.", name=counter.name, number=counter.number_of(last))
    if not is_original:
        rest = env._("This database was copied or moved, so the cluster was not asked.")
    elif unused is None:
        rest = env._("The cluster did not answer. Smaller numbers that were free stay unused.")
    elif unused:
        shown = [str(counter.number_of(value)) for value in unused[:NUMBERS_SHOWN_MAX]]
        more = f" (+{len(unused) - len(shown)})" if len(unused) > len(shown) else ""
        rest = env._("These numbers were free, and stay unused: %s.", ", ".join(shown) + more)
    else:
        rest = env._("It left no free number behind.")
    return f"{end} {rest}"
