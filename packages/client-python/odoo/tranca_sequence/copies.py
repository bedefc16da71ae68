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
    if not settings.read(env.cr.connection).is_original:
        handover.disable_all(env)
        reset_identity(env)


def reset_identity(env: Environment) -> None:
    """No counter may be in use. Afterwards, the cluster would see a new database."""
    _, insert_id = tranca.table_statements()
    env.cr.execute("DELETE FROM tranca_numbers")
    env.cr.execute(insert_id)
    parameters = env["ir.config_parameter"].sudo()
    parameters.set_param(settings.ADDRESSES, False)
    parameters.set_param(settings.NAMESPACE, env.cr.dbname)
    parameters.set_param(settings.UUID, parameters.search([("key", "=", "database.uuid")]).value)
    accept_location(env)


def accept_location(env: Environment) -> None:
    env.cr.execute("DELETE FROM tranca_numbers WHERE counter IN ('#server', '#catalog', '#schema')")
    env["ir.config_parameter"].sudo().set_param(settings.LOCATION, settings.location_of(env.cr.connection))
    env.flush_all()
