"""Loads Odoo with a database that has the module. `npm run drill -- odoo tests` sets the variables."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from odoo import api
from odoo.modules.registry import Registry
from odoo.tools import config

DATABASE = os.environ["PGDATABASE"]
SETTINGS = json.loads(os.environ["TRANCA_SETTINGS"])


@contextmanager
def transaction(database: str = DATABASE) -> Iterator[api.Environment]:
    """It has its snapshot at once, and commits at the end of the block."""
    with Registry(database).cursor() as cr:
        cr.execute("SELECT 1")
        yield api.Environment(cr, api.SUPERUSER_ID, {"lang": "en_US"})


def configure(database: str = DATABASE, **changes: Any) -> None:
    with transaction(database) as env:
        env["res.config.settings"].create({**SETTINGS, **changes}).set_values()


class Sequence:
    """Each call is a transaction."""

    def __init__(self, database: str = DATABASE, **values: Any) -> None:
        self.database = database
        with transaction(database) as env:
            self.id = env["ir.sequence"].create({"name": "Test", "tranca_enabled": True, **values}).id

    def of(self, env: api.Environment) -> Any:
        return env["ir.sequence"].browse(self.id)

    def draw(self, count: int = 1, date: str | None = None) -> str:
        with transaction(self.database) as env:
            return " ".join(self.of(env).next_by_id(date) for _ in range(count))

    def write(self, **values: Any) -> None:
        with transaction(self.database) as env:
            self.of(env).write(values)

    def read(self, field: str) -> Any:
        with transaction(self.database) as env:
            return self.of(env)[field]


config.parse_config(["-d", DATABASE, "--log-level=critical"], setup_logging=True)
configure()
