from odoo import api, fields, models


class BaseModuleUninstall(models.TransientModel):
    _inherit = "base.module.uninstall"

    tranca_is_removed = fields.Boolean("Removes Tranca", compute="_compute_tranca_is_removed")

    @api.depends("impacted_module_ids")
    def _compute_tranca_is_removed(self) -> None:
        for wizard in self:
            wizard.tranca_is_removed = "tranca_sequence" in wizard.impacted_module_ids.mapped("name")
