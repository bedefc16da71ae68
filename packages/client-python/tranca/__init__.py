"""Tranca's client for Python: locks, licenses, numbers, permits, codes and events, with failover inside.

    from tranca import connect

    with connect("10.0.0.1:5555,10.0.0.2:5555", namespace="producao") as tranca:
        with tranca.owner("maria").lock("SA1000001") as lock:
            save(record, fence=lock.token)

Python 3.9 or newer, standard library only. Any number of threads may use one client.
"""

from ._settler import DrawnNumber
from ._table import table_statements
from .client import Client, connect, tls
from .connector import Connector
from .cores import count_cores, processor_feature
from .database import Numbers
from .errors import Closed, Refused, SessionLost, TrancaError, Unreachable
from .owner import Grant, Lock, Number, Owner, Permits, spec
from .sequence import Sequence
from .watch import Watch

__all__ = [
    "Client",
    "Closed",
    "Connector",
    "DrawnNumber",
    "Grant",
    "Lock",
    "Number",
    "Numbers",
    "Owner",
    "Permits",
    "Refused",
    "Sequence",
    "SessionLost",
    "TrancaError",
    "Unreachable",
    "Watch",
    "connect",
    "count_cores",
    "processor_feature",
    "spec",
    "table_statements",
    "tls",
]
