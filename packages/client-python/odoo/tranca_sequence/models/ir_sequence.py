from __future__ import annotations

from typing import Any

from odoo import api, fields, models
from odoo.exceptions import UserError

from .. import copies, counters, drawing, handover, native, ordered, tills
from .counting import counted_by_odoo, show_next_numbers


class IrSequence(models.Model):
    _inherit = "ir.sequence"

    tranca_enabled = fields.Boolean(
        "Numbered by Tranca",
        compute="_compute_tranca",
        search="_search_tranca",
        readonly=False,
        copy=True,
        help="Users do not wait for each other, and the number of a failed document goes to the next one. "
        "So a newer document can have a smaller number.",
    )
    # A warning for sequences that the point of sale uses. It is a field, so that the list view can show it in a column: Odoo
    # saves a checkbox in that view without calling `onchange`, which would otherwise show the warning.
    tranca_warning = fields.Char("Warning", compute="_compute_tranca_warning")
    tranca_counter = fields.Char("Counter in Tranca", compute="_compute_tranca_details")
    tranca_report = fields.Text("Last Counter in Tranca", compute="_compute_tranca_details")

    @api.model_create_multi
    def create(self, vals_list: list[dict[str, Any]]) -> Any:
        sequences = super().create([_without(vals, "tranca_enabled") for vals in vals_list])
        for sequence, vals in zip(sequences, vals_list):
            # This writes the sequence's row, so that its first draws do not compete for that.
            counters.lock_shared(self.env.cr, sequence._tranca_key())
            if vals.get("tranca_enabled"):
                sequence._tranca_enable()
        return sequences

    def write(self, vals: dict[str, Any]) -> bool:
        self.check_access("write")
        rest = _without(vals, "tranca_enabled")
        for sequence in self:
            if vals.get("tranca_enabled"):
                sequence._tranca_enable()
            sequence._tranca_change_counting(vals)
        # Even an empty write would update the row, and so lose against the draws of a "No gap" sequence.
        if rest:
            with counted_by_odoo(self if "number_next" in vals else self.browse()):
                super().write(rest)
        if not vals.get("tranca_enabled", True):
            for sequence in self:
                sequence._tranca_disable()
        self.invalidate_recordset(["tranca_enabled", "tranca_counter", "tranca_report"])
        return True

    def unlink(self) -> bool:
        keys = [sequence._tranca_key() for sequence in self]
        super().unlink()
        for key in keys:
            counters.delete(self.env.cr, key)
        return True

    def _next_do(self) -> str:
        number = drawing.next_number(self)
        return super()._next_do() if number is None else self.get_next_char(number)

    def _get_number_next_actual(self) -> None:
        super()._get_number_next_actual()
        show_next_numbers(self)

    def _compute_tranca(self) -> None:
        enabled = counters.enabled_ids(self.env.cr)
        for sequence in self:
            sequence.tranca_enabled = sequence._origin.id in enabled

    def _search_tranca(self, operator: str, value: Any) -> Any:
        """Returns the search domain for the sequences that are enabled for Tranca, or for the others. `value` is not needed,
        because Odoo reduces each condition on a boolean field to `in [True]` or `not in [True]`."""
        return [("id", operator, counters.enabled_ids(self.env.cr))]

    @api.onchange("tranca_enabled")
    def _onchange_tranca_enabled(self) -> dict[str, Any] | None:
        if not self.tranca_enabled or not tills.is_used_by_till(self):
            return None
        message = self.env._(
            "The point of sale uses this sequence. While the Tranca cluster is down, a till shows an error and prints no receipt. "
            "Leave the sequence unticked if your tills must keep selling."
        )
        return {"warning": {"message": message}}

    def _compute_tranca_warning(self) -> None:
        for sequence in self:
            sequence.tranca_warning = tills.is_used_by_till(sequence) and self.env._("If ticked, an outage stops tills")

    def _compute_tranca_details(self) -> None:
        reports = counters.reports(self.env.cr)
        for sequence in self:
            counter = counters.find(self.env.cr, sequence._tranca_key())
            sequence.tranca_counter = counter and counter.name
            sequence.tranca_report = reports.get(sequence._origin.id)

    def _tranca_key(self) -> counters.Key:
        return counters.Key(self._origin.id or 0)

    def _tranca_sequence(self) -> IrSequence:
        return self

    def _tranca_enable(self) -> None:
        if counters.lock_shared(self.env.cr, self._tranca_key()):
            return
        user = ordered.find_user(self)
        if user is not None:
            raise UserError(
                self.env._(
                    "Tranca cannot number “%(name)s”. Its documents form a chain or rely on the order of their numbers (%(field)s), "
                    "and Tranca can issue a smaller number after a larger one.",
                    name=self.name,
                    field=user,
                )
            )
        # With this lock, an uninstallation sees each sequence that it must give back.
        self.env.cr.execute("SELECT state FROM ir_module_module WHERE name = 'tranca_sequence' FOR SHARE")
        if self.env.cr.fetchone()[0] in ("to remove", "uninstalled"):
            raise UserError(self.env._("The module Tranca is being uninstalled."))
        copies.require_known_origin(self.env)
        self.env["res.config.settings"]._tranca_check_connection()
        handover.lock(self)
        handover.to_tranca(handover.records_of(self))
        self.invalidate_recordset(["tranca_enabled"])

    def _tranca_disable(self) -> None:
        if counters.lock_shared(self.env.cr, self._tranca_key()):
            handover.lock(self)
            handover.to_odoo(handover.records_of(self))

    def _tranca_change_counting(self, vals: dict[str, Any]) -> None:
        """The step and the implementation apply to all counters of the sequence."""
        changes = {name: vals[name] for name in ("number_increment", "implementation") if vals.get(name, self[name]) != self[name]}
        if not changes:
            return
        # Also while Odoo counts, so that no hand-over works with the old values.
        handover.lock(self)
        records = [record for record in handover.records_of(self) if counters.find(self.env.cr, record._tranca_key())]
        if not records:
            return
        handover.to_odoo(records)
        super().write(changes)
        for record in records:
            # With a new implementation, Odoo starts each date range at the number of the sequence.
            native.resume(record, record.number_next)
        handover.to_tranca(records)


def _without(vals: dict[str, Any], field: str) -> dict[str, Any]:
    return {name: value for name, value in vals.items() if name != field}
