"""Finds the sequences that Odoo's point of sale draws from."""

from odoo.models import Model


def is_used_by_till(sequence: Model) -> bool:
    """Returns True if Odoo's point of sale uses this sequence: for sessions, orders, order lines, devices or stock
    transfers."""
    if (sequence.code or "").startswith("pos."):
        return True
    tills = sequence.sudo().env.get("pos.config")
    if tills is None or not sequence._origin:
        return False
    return bool(tills.search_count([("picking_type_id.sequence_id", "=", sequence._origin.id)], limit=1))
