"""The client of a server: it starts without the cluster, and opens a new session whenever one is lost."""

from __future__ import annotations

import itertools
import math
import os
import threading
from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import partial
from typing import Any, overload

from ._databases import Databases
from ._durations import Duration
from ._gateway import EmergencyGateway, Endpoint
from ._lock import HeldLock
from ._lock_call import INHERITED, LockCall
from ._lock_lease import LockLease
from ._numbers import Numbers
from ._seat import Seat, SeatInUse, seats_in_use
from ._sessions import Sessions
from ._steps import BLOCKING, Block, Runner, Steps, call
from ._table import Table
from ._task_lock import TaskLock
from ._user_lease import NOT_GIVEN, UserLease
from .client import Client
from .errors import SessionLost
from .owner import WAIT_FOREVER, Owner, full_names

# The interval at which a call that waits for a session checks whether the gateway grants licenses.
LOOK_S = 0.05
USER_BYTES_MAX = 200


class BaseConnector(Block):
    """The calls that the blocking connector and the connector of `tranca.aio` share."""

    _runner: Runner

    def __init__(
        self, addresses: str | Iterable[str], namespace: str, *, emergency_gateway: str | None = None, fail_fast: bool = True, **options: Any
    ) -> None:
        """Takes the arguments of `connect`. While no session is open, a call waits for `patience_ms`, and then raises Unreachable.
        `on_lost` is called for each lost session.

        `emergency_gateway`: the URL of a gateway that grants licenses while no member answers (docs/emergency.md).

        `fail_fast`: after one call has waited for `patience_ms` without reaching a leader, calls raise Unreachable at once until the
        cluster answers again. An outage then does not fill the application's workers. A failover, a busy lock and a stall
        of this process are no outage. With False, each call waits for `patience_ms`, which suits a batch job.
        """
        self.namespace = namespace
        self._addresses = addresses if isinstance(addresses, str) else list(addresses)
        self._gateway_url = emergency_gateway
        self._fail_fast = fail_fast
        self._on_lost = options.pop("on_lost", None)
        self._options = options
        self._processes: dict[int, _Process] = {}

    @property
    def is_connected(self) -> bool:
        """True if this process has an open session."""
        return self._link().sessions.is_connected

    def owner(self, name: str) -> Owner:
        """Returns an owner, which stands for a user or thread. Each of its calls uses the connector's current session, also after
        a fork."""
        return _ConnectorOwner(self, name)

    def lock(
        self,
        names: str | Iterable[str],
        *,
        user: str = "",
        mode: str = "exclusive",
        wait_ms: Duration = WAIT_FOREVER,
        priority: int = 0,
        company: str | None = None,
        branch: str | None = None,
        within: HeldLock | None = INHERITED,
        guards_rows: bool = True,
    ) -> TaskLock:
        """Returns a lock for use in `with` or `async with`. Nothing is locked until the block is entered.

        The block excludes every other thread and task, also in this process. A nested block on the same thread and task gets
        its names again. Another thread or task gets them only if it passes the lock as `within`. `within=None` says that the
        call has nothing to do with the locks inside which its thread or task was started.

        Inside a transaction the block raises `lockInTransaction`, because it would end before the COMMIT. Pass
        `guards_rows=False` if it guards something else, such as a file.

        `user` is shown as the holder in the monitor. The other arguments are those of `Owner.lock`."""
        if not isinstance(user, str) or len(user.encode()) > USER_BYTES_MAX:
            raise ValueError(f"user: {user!r}, expected a text of at most {USER_BYTES_MAX} bytes")
        names = full_names(names, company, branch)
        call = LockCall(self.owner(user), names, mode, wait_ms, priority, within, guards_rows, is_block=True, is_single_use=True)
        return TaskLock(call, lambda: self.owner(f"{user} (task {next(self._process().tasks)})".lstrip()))

    def seat(
        self,
        what: int | str | None = None,
        *,
        user: str,
        group: str = "",
        company: str = "",
        host: str = "",
        module: int | None = None,
        about: dict[str, Any] | None = None,
    ) -> Seat:
        """Returns a handle for a user's license seat of a product (given by its number), a feature (by its name) or a
        `module`. Creating the handle acquires nothing.

        All arguments but `about` identify the seat, so the handle that releases a seat needs the same values as the handle
        that acquired it."""
        wanted = {"product" if isinstance(what, int) else "feature": what, "module": module}
        identity = {name: value for name, value in wanted.items() if value is not None}
        return Seat(self._ask_granter, self._runner, {**identity, "user": user, "group": group, "company": company, "host": host}, about)

    @call
    def seats(self, product: int | None = None) -> Steps[list[SeatInUse]]:
        """Returns the seats that users have now in this namespace, oldest first, each with the time at which it ends."""
        return (yield from seats_in_use((yield from self._client())._session, product))

    @call
    def free_units(self, product: int) -> Steps[float]:
        """Returns how many units of a product further users could take now, or `math.inf` if the product counts no units. Units
        that rules reserve are not free. Refused `unknownProduct`, or `notLicensed` if the cluster has no key."""
        session = (yield from self._client())._session
        return (yield from session.ask("seat.free", {"session": session.number, "product": product})).get("units", math.inf)

    @overload
    def lock_lease(self, names: str | Iterable[str], key: str | None = None) -> LockLease: ...

    @overload
    def lock_lease(self, names: str | Iterable[str], *, application: str, user: str) -> UserLease: ...

    def lock_lease(
        self, names: str | Iterable[str], key: str | None = None, *, application: Any = NOT_GIVEN, user: Any = NOT_GIVEN
    ) -> LockLease | UserLease:
        """As `Client.lock_lease`."""
        if application is not NOT_GIVEN or user is not NOT_GIVEN:
            return UserLease(self.owner, names, key, application, user)
        return LockLease(self.owner("")._live, self._runner, self.namespace, names, key)

    def numbers(self, connect: Any) -> Numbers:
        """As `Client.numbers`. It needs no cluster to open, and settles numbers until the connector is closed. The result belongs
        to this process, so ask for it after a fork."""
        return self._link().databases.open(connect)

    @call
    def request(self, operation: str, **fields: Any) -> Steps[dict[str, Any]]:
        """As `Client.request`."""
        client = yield from self._client()
        return (yield from client._session.ask(operation, fields))

    def _ask_granter(self, operation: str, fields: dict[str, Any]) -> Steps[Any]:
        return (yield from self._listening().with_granter(lambda session: session.ask(operation, fields)))

    def _client(self) -> Steps[Client]:
        return (yield from self._listening().sessions.live())

    def _exit(self, has_failed: bool) -> Steps[None]:
        process = self._process()
        with process.lock:
            link, process.link = process.link, None
        if link is not None:
            yield from link.close()

    def _listening(self) -> _Link:
        """Returns the link of this process. With `tranca.aio`, it also makes `on_lost` run in the event loop of this call."""
        link = self._link()
        if self._on_lost is not None and self._runner.is_async:
            link.sessions.on_lost = self._runner.listener(self._on_lost)
        return link

    def _link(self) -> _Link:
        process = self._process()
        link = process.link
        if link is not None:
            return link
        with process.lock:
            if process.link is None:
                options = {**self._options, "_runner": self._runner, "_tables": process.tables, "_is_kept": True}
                sessions = Sessions(lambda before: Client(self._addresses, self.namespace, _before=before, **options), self._fail_fast)
                sessions.on_lost = None if self._runner.is_async else self._on_lost
                process.link = _Link(sessions, process.tables, self._open_gateway(sessions))
            return process.link

    def _open_gateway(self, sessions: Sessions) -> EmergencyGateway | None:
        if self._gateway_url is None:
            return None
        dialing = sessions.current()._dialing
        try:
            endpoint = Endpoint(self._gateway_url, dialing)
        except ValueError:
            next(sessions.close(), None)
            raise
        terms = {"namespace": self.namespace, "client": dialing.client, "type": self._options.get("installation", "production")}
        return EmergencyGateway(endpoint, terms, lambda: sessions.is_connected, lambda: sessions.unended)

    def _process(self) -> _Process:
        # A child must not use the parent's connection, nor a lock that a thread of the parent held during the fork.
        return self._processes.get(os.getpid()) or self._processes.setdefault(os.getpid(), _Process())


class Connector(BaseConnector):
    """The client for a server. Its owners and numbers stay valid through an outage. A lock or a license ends with the session
    that took it, and reports that loss.

    It begins to connect at its first use in each process, so it may be created before a fork.
    """

    _runner = BLOCKING

    def client(self) -> Client:
        """Returns the client of the current session, for example for `watch`. After a lost session it is a new one."""
        return BLOCKING.run(self._client())

    def close(self) -> None:
        """Ends the session and the `Numbers` of this process. The next use connects again."""
        BLOCKING.run(self._exit(False))


class _Process:
    def __init__(self) -> None:
        # The lock that guards `link`. No thread may wait for the cluster while it holds the lock. The lock is re-entrant because
        # a finalizer may ask for the client.
        self.lock = threading.RLock()
        self.link: _Link | None = None
        self.tables: dict[Any, Table] = {}
        # The counter that gives a unique name to the owner that is created for each block of `Connector.lock`.
        self.tasks = itertools.count(1)


class _Link:
    """The sessions, databases and gateway of a connector in one process, from its first use until it is closed."""

    def __init__(self, sessions: Sessions, tables: dict[Any, Table], gateway: EmergencyGateway | None) -> None:
        self.sessions = sessions
        self.databases = Databases(sessions, tables)
        self.gateway = gateway

    def with_granter(self, ask: Callable[[Any], Steps[Any]]) -> Steps[Any]:
        """Calls `ask` with the session from which licenses must be requested now. That is normally the session with the
        cluster. While the cluster is down, it is the session with the emergency gateway, if one is configured."""
        sessions, gateway = self.sessions, self.gateway
        if gateway is None:
            return (yield from ask((yield from sessions.live())._session))
        if sessions.is_connected:
            # If the session with the cluster is lost, the last line of this method sends the license request again. That is
            # safe: a license from the first attempt has ended with the session, and a repeated request for a seat never takes a
            # second seat.
            with suppress(SessionLost):
                yield from gateway.end_abandoned(sessions.current()._session)
                return (yield from ask((yield from sessions.live())._session))
        return (yield from ask((yield from _granter(sessions, gateway))))

    def close(self) -> Steps[None]:
        gateway = self.gateway
        steps = [self.sessions.close(), *([] if gateway is None else [gateway.close()])]
        try:
            if self.sessions.is_connected:
                yield from self.databases.finish()
            while steps:
                yield from steps.pop(0)
        finally:
            # If the caller is interrupted, start the remaining steps without waiting for them.
            for rest in steps:
                next(rest, None)


class _ConnectorOwner(Owner):
    def __init__(self, connector: BaseConnector, name: str) -> None:
        super().__init__(connector, name, connector._runner)
        self._connector = connector

    def _live(self) -> Steps[Any]:
        return (yield from self._connector._client())._session

    def _hold(self, operation: str, fields: dict[str, Any], session: Any = None) -> Steps[Any]:
        hold = partial(super()._hold, operation, fields)
        return (yield from self._connector._listening().with_granter(hold) if operation == "license.checkout" else hold(session))

    def _exit(self, has_failed: bool) -> Steps[None]:
        """Releases what the owner holds. It waits for no new session, so a user can sign out during an outage."""
        link = self._connector._process().link
        if link is not None and link.sessions.is_connected:
            yield from super()._exit(has_failed)
        if link is not None and link.gateway is not None and link.gateway.session is not None:
            yield from link.gateway.session.release(self.name)


def _granter(sessions: Sessions, gateway: EmergencyGateway) -> Steps[Any]:
    """Waits until the cluster or the gateway grants licenses, and gives that session."""
    client = sessions.current()
    opened, patience = client._session.opened, sessions.begin_wait(client)
    while not opened.is_done:
        if gateway.grants_licenses:
            return gateway.session
        if patience.left_s() == 0 and not opened.is_done:
            raise sessions.unreachable({gateway.url: gateway.problem})
        yield opened, LOOK_S
    opened.outcome()
    yield from gateway.end_abandoned(client._session)
    return client._session
