"""The connections of this process to the cluster: one for each database and namespace."""

from __future__ import annotations

import os
import threading
from dataclasses import dataclass
from pathlib import Path
from ssl import SSLContext
from typing import Any

from .counters import Counter
from .library import tranca
from .pool import Pool
from .settings import Settings

# A user waits about this long for an error if no leader answers. The end of a session loses no number.
PATIENCE_MS = 10_000


@dataclass(frozen=True)
class Link:
    settings: Settings
    connector: tranca.Connector
    pool: Pool


@dataclass(frozen=True)
class State:
    # The largest value that is or may be on a document, also on one that a restore of the database has lost.
    last_taken: int
    unconfirmed: set[int]


_links: dict[tuple[int, str, str], Link] = {}


def link_to(database: str, settings: Settings, namespace: str) -> Link:
    key = (os.getpid(), database, namespace)
    link = _links.get(key)
    if link is not None and link.settings == settings:
        return link
    if link is not None and _links.pop(key, None) is not None:
        # Close the old connector later, because requests of other threads may still be using it.
        closer = threading.Timer(2 * PATIENCE_MS / 1000, link.connector.close)
        closer.daemon = True
        closer.start()
    connector = tranca.Connector(settings.addresses, namespace, **_options(settings))
    return _links.setdefault(key, Link(settings, connector, Pool(database, settings.database)))


def check(database: str, settings: Settings) -> None:
    """Raises a TrancaError unless these settings open a session."""
    try:
        tranca.connect(settings.addresses, settings.namespace or database, **_options(settings)).close()
    except ValueError as error:
        raise tranca.TrancaError("invalid", str(error)) from error


def state_of(database: str, settings: Settings, counter: Counter) -> State:
    connector = link_to(database, settings, counter.namespace).connector
    states: dict[int, str] = {}
    page: dict[str, Any] = {}
    while not page or page.get("next"):
        try:
            page = connector.request("sequence.numbers", name=counter.name, scope={"company": "", "branch": ""}, after=page.get("next"))
        except tranca.Refused as error:
            if error.code != "unknownSequence":
                raise
            break
        states.update((value, run["state"]) for run in page["runs"] for value in range(int(run["from"]), int(run["to"]) + 1))
    last = int(page.get("last") or -1)
    while states.get(last) in ("free", "stranded", "reserved"):
        last -= 1
    return State(last, {value for value, state in states.items() if state != "confirmed"})


def _options(settings: Settings) -> dict[str, Any]:
    if not settings.addresses:
        raise tranca.TrancaError("notConfigured", "the settings have no addresses, expected host:port")
    return {"patience_ms": PATIENCE_MS, "ttl_ms": PATIENCE_MS, "tls": _tls(Path(settings.folder)) if settings.folder else None}


def _tls(folder: Path) -> SSLContext:
    try:
        keys = [file for file in folder.iterdir() if file.suffix == ".key"]
        if len(keys) == 1:
            return tranca.tls(str(folder / "ca.crt"), str(keys[0].with_suffix(".crt")), str(keys[0]))
        problem = f"it has {len(keys)} keys"
    except OSError as error:
        problem = error.strerror or str(error)
    raise tranca.TrancaError("notConfigured", f"{folder}: {problem}, expected a folder with ca.crt, NAME.crt and NAME.key")
