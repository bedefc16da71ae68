from __future__ import annotations

from odoo import fields, models
from odoo.exceptions import UserError

from .. import cluster, copies, counters, settings
from ..library import tranca

RELOAD = {"type": "ir.actions.client", "tag": "reload"}


class ResConfigSettings(models.TransientModel):
    _inherit = "res.config.settings"

    tranca_addresses = fields.Char("Addresses", config_parameter=settings.ADDRESSES)
    tranca_folder = fields.Char("Certificate Folder", config_parameter=settings.FOLDER)
    tranca_namespace = fields.Char("Namespace", config_parameter=settings.NAMESPACE)
    tranca_is_elsewhere = fields.Boolean("Copied or Moved", readonly=True, default=lambda self: self._tranca_is_elsewhere())

    def set_values(self) -> None:
        if settings.read(self.env.cr.connection).is_copy:
            copies.detach(self.env)
        before = settings.read(self.env.cr.connection)
        super().set_values()
        self.env.flush_all()
        after = settings.read(self.env.cr.connection)
        if after != before and (after.addresses or counters.enabled_ids(self.env.cr)):
            self._tranca_check_connection()

    def action_tranca_copied(self) -> dict[str, str]:
        self.check_access("write")
        copies.detach(self.env)
        return RELOAD

    def action_tranca_moved(self) -> dict[str, str]:
        self.check_access("write")
        if self._tranca_is_elsewhere():
            copies.accept_location(self.env)
        return RELOAD

    def _tranca_is_elsewhere(self) -> bool:
        found = settings.read(self.env.cr.connection)
        return found.is_elsewhere and not found.is_copy

    def _tranca_check_connection(self) -> None:
        self.env["ir.config_parameter"].flush_model()
        found = settings.read(self.env.cr.connection)
        if not found.addresses:
            raise UserError(self.env._("To number a sequence, Tranca needs the addresses of its cluster in Settings, section Tranca."))
        try:
            cluster.check(self.env.cr.dbname, found)
        except tranca.TrancaError as error:
            raise UserError(self.env._("Odoo cannot connect to Tranca. Nothing was changed. The cause: %s", str(error))) from error
