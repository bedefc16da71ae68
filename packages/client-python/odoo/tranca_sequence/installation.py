"""The hooks of the manifest."""

from odoo.api import Environment
from odoo.tools.sql import table_exists

from . import copies, counters, handover, settings
from .library import tranca


def install(env: Environment) -> None:
    if not table_exists(env.cr, "tranca_numbers"):
        for statement in tranca.table_statements():
            env.cr.execute(statement)
    counters.install(env.cr)
    # The first installation keeps the rows of the table: another addon may already draw with the client.
    if not env["ir.config_parameter"].get_param(settings.LOCATION):
        copies.record_identity(env)


def uninstall(env: Environment) -> None:
    """Gives all counters back to Odoo. The tables stay, because requests that have begun in other workers still read them."""
    # Drop the triggers first. That waits for all readers of sequences, and they must not be waiting for a hand-over.
    counters.drop_triggers(env.cr)
    handover.disable_all(env)
