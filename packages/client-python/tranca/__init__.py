"""Tranca's client for Python: locks, licenses, numbers, permits, codes and events, with failover inside.

    from tranca import Connector

    with Connector("10.0.0.1:5555,10.0.0.2:5555", namespace="producao") as tranca:
        with tranca.lock("SA1000001") as lock:
            save(record, fence=lock.token)

Python 3.9 or newer, standard library only. Any number of threads may use one client. `tranca.aio` is the form for asyncio.
"""

from ._blocks import DrawnNumbers
from ._connector import Connector
from ._drawn_number import DrawnNumber
from ._held import Code, Grant, Number, Permits
from ._identity import table_statements
from ._lock import HeldLock, Lock
from ._lock_lease import LockLease
from ._numbers import Numbers, Transaction
from ._seat import Seat, SeatGrant, SeatInUse
from ._sequence import Sequence
from ._task_lock import TaskLock
from ._tls import tls
from ._user_lease import LeaseHolder, UserLease
from .client import Client, connect
from .cores import count_cores, processor_feature
from .errors import Closed, Refused, SessionLost, TrancaError, Unreachable
from .owner import Owner, spec
from .watch import Watch

__all__ = [
    "Client",
    "Closed",
    "Code",
    "Connector",
    "DrawnNumber",
    "DrawnNumbers",
    "Grant",
    "HeldLock",
    "LeaseHolder",
    "Lock",
    "LockLease",
    "Number",
    "Numbers",
    "Owner",
    "Permits",
    "Refused",
    "Seat",
    "SeatGrant",
    "SeatInUse",
    "Sequence",
    "SessionLost",
    "TaskLock",
    "TrancaError",
    "Transaction",
    "Unreachable",
    "UserLease",
    "Watch",
    "connect",
    "count_cores",
    "processor_feature",
    "spec",
    "table_statements",
    "tls",
]
