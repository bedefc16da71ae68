from odoo import models

from .. import copies


class IrConfigParameter(models.Model):
    _inherit = "ir.config_parameter"

    def init(self, force: bool = False) -> None:
        """Odoo's database manager forces new values in a duplicate, and in a backup that it restores as a copy."""
        super().init(force=force)
        if force:
            self.flush_model()
            copies.detach(self.env)
