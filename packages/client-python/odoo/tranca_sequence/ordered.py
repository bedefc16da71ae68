"""Finds sequences whose users rely on the order of the numbers. Tranca issues a returned number after larger ones."""

from __future__ import annotations

import re

from odoo.models import Model

# Odoo has no flag for this, so the name of the field that points to the sequence decides.
CHAINS = re.compile(r"(^|_)(chain|hash|secure|cert|closing)_")
# The fields whose modules calculate with the sequence's Next Number, and write it back.
PREDICTED = ("lot_sequence_id", "check_sequence_id", "l10n_ar_sequence_id")


def find_user(sequence: Model) -> str | None:
    """The model and the field that need this sequence in order."""
    env = sequence.sudo().with_context(active_test=False).env
    links = env["ir.model.fields"].search([("relation", "=", "ir.sequence"), ("ttype", "=", "many2one"), ("store", "=", True)])
    for link in links:
        model = env.get(link.model)
        if model is None or model._abstract or link.name not in model._fields:
            continue
        domain = [(link.name, "=", sequence.id)]
        if not CHAINS.search(link.name) and link.name not in PREDICTED:
            # A journal with this option chains its entries by their numbers.
            if "restrict_mode_hash_table" not in model._fields:
                continue
            domain.append(("restrict_mode_hash_table", "=", True))
        if model.search_count(domain, limit=1):
            return f"{link.model}.{link.name}"
    return None
