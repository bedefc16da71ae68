"""Lets a request wait or fail after its sales order has got a number, as with a call to a tax authority."""

import time
from typing import Any

from odoo import api, models
from odoo.exceptions import UserError


class SaleOrder(models.Model):
    _inherit = "sale.order"

    @api.model_create_multi
    def create(self, vals_list: list[dict[str, Any]]) -> Any:
        orders = super().create(vals_list)
        time.sleep(self.env.context.get("workMs", 0) / 1000)
        if self.env.context.get("fails"):
            raise UserError("This order fails on purpose.")
        return orders
