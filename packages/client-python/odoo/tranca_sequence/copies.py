"""Keeps a copy of the database away from the counters of its original."""

from odoo.api import Environment
from odoo.exceptions import UserError

from . import handover, settings
from .library import tranca


def require_known_origin(env: Environment) -> settings.Settings:
    """Detaches a copy, and refuses a database that may be one. Returns the settings as it has found them."""
    found = settings.read(env.cr.connection)
    if found.is_copy:
        detach(env)
    elif found.is_elsewhere:
        raise UserError(
            env._(
                "This database has a new name or server, so Tranca gives it no numbers yet. "
                "An administrator must open Settings, section Tranca, and say whether it was copied or moved."
            )
        )
    return found


def detach(env: Environment) -> None:
    """Odoo numbers all sequences of this copy from now on. The cluster is not asked."""
    if settings.read(env.cr.connection).is_original:
        return
    handover.disable_all(env)
    _, insert_id = tranca.table_statements()
    env.cr.execute("DELETE FROM tranca_numbers")
    env.cr.execute(insert_id)
    env["ir.config_parameter"].sudo().set_param(settings.ADDRESSES, False)
    record_identity(env)


def accept_location(env: Environment) -> None:
    env.cr.execute("DELETE FROM tranca_numbers WHERE counter IN ('#server', '#catalog', '#schema')")
    _record_location(env)


def record_identity(env: Environment) -> None:
    parameters = env["ir.config_parameter"].sudo()
    parameters.set_param(settings.NAMESPACE, env.cr.dbname)
    # Delete the stored UUID first, so that it is written as a new row. `settings.read` compares the id of that row with the
    # id of Odoo's flag `database.is_neutralized` to tell which of the two is newer.
    parameters.set_param(settings.UUID, False)
    parameters.set_param(settings.UUID, parameters.search([("key", "=", "database.uuid")]).value)
    _record_location(env)


def _record_location(env: Environment) -> None:
    env["ir.config_parameter"].sudo().set_param(settings.LOCATION, settings.location_of(env.cr.connection))
    env.flush_all()
