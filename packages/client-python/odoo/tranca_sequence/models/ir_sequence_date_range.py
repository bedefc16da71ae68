from __future__ import annotations

from typing import Any

from odoo import api, models

from .. import counters, drawing, handover
from .counting import counted_by_odoo, show_next_numbers


class IrSequenceDateRange(models.Model):
    _inherit = "ir.sequence.date_range"

    @api.model_create_multi
    def create(self, vals_list: list[dict[str, Any]]) -> Any:
        ranges = super().create(vals_list)
        for one in ranges:
            if counters.lock_shared(self.env.cr, one.sequence_id._tranca_key()):
                handover.to_tranca([one])
            else:
                counters.store(self.env.cr, one._tranca_key(), None)
        return ranges

    def write(self, vals: dict[str, Any]) -> bool:
        changed = self.filtered(lambda one: "number_next" in vals or vals.get("sequence_id", one.sequence_id.id) != one.sequence_id.id)
        with counted_by_odoo(changed):
            return super().write(vals)

    def unlink(self) -> bool:
        keys = [one._tranca_key() for one in self.exists()]
        super().unlink()
        for key in keys:
            counters.delete(self.env.cr, key)
        return True

    def _next(self) -> str:
        number = drawing.next_number(self)
        return super()._next() if number is None else self.sequence_id.get_next_char(number)

    def _get_number_next_actual(self) -> None:
        super()._get_number_next_actual()
        show_next_numbers(self)

    def _tranca_key(self) -> counters.Key:
        return counters.Key(self.sequence_id.id, self.id)

    def _tranca_sequence(self) -> models.Model:
        return self.sequence_id
