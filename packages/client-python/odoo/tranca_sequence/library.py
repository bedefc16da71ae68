"""Tranca's client. The release copies it into the folder `client`, so Odoo's Python needs no further package."""

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    import tranca
else:
    from . import client as tranca

__all__ = ["tranca"]
