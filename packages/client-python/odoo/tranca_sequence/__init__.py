"""Lets a Tranca cluster number chosen sequences of Odoo, inside Odoo's own transactions."""

from . import models
from .installation import install, uninstall

__all__ = ["install", "models", "uninstall"]
