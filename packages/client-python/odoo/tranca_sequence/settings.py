"""The module's system parameters. They are read by SQL, because Odoo's cache in another worker may be behind."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any
from weakref import WeakKeyDictionary

ADDRESSES = "tranca_sequence.addresses"
FOLDER = "tranca_sequence.certificate_folder"
NAMESPACE = "tranca_sequence.namespace"
# What the database was called, and where it was, when it got its identity.
UUID = "tranca_sequence.database_uuid"
LOCATION = "tranca_sequence.database_location"
# The parameter that Odoo inserts in each database that it neutralizes (turns into a harmless test copy). Odoo inserts it even
# if it does not find this module's `neutralize.sql`.
_NEUTRALIZED = "database.is_neutralized"

_locations: WeakKeyDictionary[Any, str] = WeakKeyDictionary()


@dataclass(frozen=True)
class Settings:
    addresses: str
    folder: str
    namespace: str
    # The id by which the cluster knows the table `tranca_numbers`.
    database: str
    # True if Odoo has declared this database a copy: it has a new UUID, or was neutralized.
    is_copy: bool
    # True if the database has another name or server. Only a person knows whether it was copied or moved.
    is_elsewhere: bool

    @property
    def is_original(self) -> bool:
        return not self.is_copy and not self.is_elsewhere


def read(connection: Any) -> Settings:
    with connection.cursor() as cursor:
        cursor.execute(
            """SELECT key, value, id FROM ir_config_parameter WHERE key IN %s
               UNION ALL SELECT counter, reservation::text, 0 FROM tranca_numbers WHERE counter = '#database'""",
            [(ADDRESSES, FOLDER, NAMESPACE, UUID, LOCATION, _NEUTRALIZED, "database.uuid")],
        )
        rows = cursor.fetchall()
    values = {key: value for key, value, _ in rows}
    row_ids = {key: row_id for key, _, row_id in rows}
    # Odoo sets a flag when it neutralizes a database (turns it into a test copy). The flag counts only if its row is newer, and
    # so has a larger id, than the row in which this module has recorded the database's UUID. A test copy can thus get Tranca
    # counters of its own by recording its UUID again.
    is_newly_neutralized = row_ids.get(_NEUTRALIZED, 0) > row_ids.get(UUID, 0)
    return Settings(
        addresses=values.get(ADDRESSES, ""),
        folder=values.get(FOLDER, ""),
        namespace=values.get(NAMESPACE, ""),
        database=values.get("#database", ""),
        is_copy=is_newly_neutralized or values.get(UUID) != values.get("database.uuid"),
        is_elsewhere=values.get(LOCATION) != location_of(connection),
    )


def location_of(connection: Any) -> str:
    """The name of the database, and the id that its server shares with its standbys. Some hosted servers hide that id."""
    if connection not in _locations:
        with connection.cursor() as cursor:
            cursor.execute("SELECT current_database(), has_function_privilege('pg_control_system()', 'execute')")
            name, shows_id = cursor.fetchone()
            cursor.execute("SELECT system_identifier FROM pg_control_system()" if shows_id else "SELECT '-'")
            _locations[connection] = f"{name}@{cursor.fetchone()[0]}"
    return _locations[connection]
