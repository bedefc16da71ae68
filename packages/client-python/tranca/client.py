"""The client: one session of one program, for all of its threads."""

import math
import os
import socket
from collections.abc import Iterable
from typing import Any, Optional, Union, overload

from ._databases import Databases
from ._line import DialOptions, host_and_port
from ._lock_lease import LockLease
from ._numbers import Numbers
from ._session import Session
from ._steps import BLOCKING, Block, Future, Steps, call
from ._threads import warn_of_green_threads
from ._user_lease import NOT_GIVEN, UserLease
from .owner import Owner
from .watch import Feed, Watch

# The package `tranca` exports the public names of this module.
__all__: "list[str]" = []


def connect(addresses, namespace, **options):
    """Opens a session: see Client. `with connect(...) as tranca:` closes it."""
    return Client(addresses, namespace, **options)


class Client(Block):
    """A session at the cluster. All threads of a program share one; what is held belongs to its owners."""

    def __init__(
        self,
        addresses,
        namespace,
        client=None,
        installation="production",
        ttl_ms=30_000,
        lock_delay_ms=0,
        codes_max=20,
        patience_ms=30_000,
        tls=None,
        server_name=None,
        token=None,
        on_lost=None,
        *,
        standby=None,
        _runner=None,
        _tables=None,
        _is_kept=False,
        _before=None,
    ):
        """Waits until a leader has opened the session, for `patience_ms` at most: then Unreachable.

        `addresses`: one or several of `host:port`, as a list or with commas. `ttl_ms`: how long the session lives without
        a sign of life. `tls`: an ssl.SSLContext, such as `tranca.tls(ca=...)` gives. `server_name`: the name that the nodes'
        certificates have, if it is not the address. `token`: never leaves this machine without TLS. `on_lost(error)` is
        called from a thread of its own when the session is lost: end what rests on its locks. `standby`: a connection to
        each other member stays open, so that the next leader is there at once. Default: with `tls`.
        """
        addresses = addresses.split(",") if isinstance(addresses, str) else addresses
        addresses = [address.strip() for address in addresses if address.strip()]
        if not addresses:
            raise ValueError("addresses: none is given, expected host:port")
        client = client or f"{socket.gethostname()}:{os.getpid()}"
        self._dialing = DialOptions(client, tls, server_name, token)
        for address in addresses:
            host_and_port(address)
            self._dialing.must_not_expose(address)
        self.namespace = namespace
        terms = {"namespace": namespace, "client": client, "installation": installation, "ttlMs": ttl_ms}
        terms.update(lockDelayMs=lock_delay_ms, codesMax=codes_max)
        warn_of_green_threads()
        self._patience_s = patience_ms / 1000
        self._runner = _runner or BLOCKING
        on_lost = None if on_lost is None else self._runner.listener(on_lost)
        standby = tls is not None if standby is None else standby
        # The session of a connector looks for the leader until it has found one.
        patience_s = math.inf if _is_kept else self._patience_s
        self._session = Session(addresses, self._dialing, terms, patience_s, on_lost, standby, _before)
        self._databases = Databases(self._session, {} if _tables is None else _tables)
        # A connector and `tranca.aio` name their runner, and wait for the session themselves.
        if _runner is None:
            BLOCKING.run(self._session.open())

    @property
    def session(self):
        """The session's number at the cluster."""
        return self._session.number

    @property
    def remaining_ms(self):
        """For how long all that is held is guaranteed if nothing more is heard of the cluster."""
        return self._session.remaining * 1000

    @property
    def is_lost(self):
        return self._session.is_lost

    def owner(self, name):
        """A user or thread: locks, numbers and licenses are taken through it."""
        return Owner(self._session, name, self._runner)

    @overload
    def lock_lease(self, names: Union[str, Iterable[str]], key: Optional[str] = None) -> LockLease: ...

    @overload
    def lock_lease(self, names: Union[str, Iterable[str]], *, application: str, user: str) -> UserLease: ...

    def lock_lease(
        self, names: Union[str, Iterable[str]], key: Optional[str] = None, *, application: Any = NOT_GIVEN, user: Any = NOT_GIVEN
    ) -> Union[LockLease, UserLease]:
        """A lock that is held for a time, also beyond this session. The object alone takes nothing. `key` is any text. Without
        it, each `acquire` is a new holder. With `application` and `user`, it is an edit lock, which belongs to that user."""
        if application is not NOT_GIVEN or user is not NOT_GIVEN:
            return UserLease(self.owner, names, key, application, user)
        return LockLease(self.owner("")._live, self._runner, self.namespace, names, key)

    def numbers(self, connect: Any) -> Numbers:
        """Numbers inside the transactions of the application's database. The same argument gives the same object again.

        `connect` is the driver's pool, SQLAlchemy's engine, or a function that opens a DB-API connection. The first call creates
        the table `tranca_numbers` if it is missing, and starts to settle the numbers of processes that died."""
        return self._databases.open(connect)

    @call
    def request(self, operation, **fields):
        """Any command or read of docs/protocol.md, with its fields as they are called there. Gives the result's fields.
        The namespace is the session's, if no other is named."""
        return self._session.ask(operation, fields)

    @call
    def watch(self, kinds=(), prefix="", from_revision=None, namespace=None):
        """All events after this call, or from a revision on: `for event in tranca.watch(["lock.granted"])`."""
        namespace = self.namespace if namespace is None else namespace
        filters = {"namespace": namespace, "kinds": list(kinds), "prefix": prefix, "fromRevision": from_revision}
        feed = Feed(self._session.members, self._session.cluster, self._dialing, filters, self._patience_s)
        yield from feed.start()
        return Watch(self._runner, feed)

    @call
    def close(self):
        """Ends the session and gives back all that it holds."""
        return self._exit(False)

    def _exit(self, has_failed: bool) -> Steps[None]:
        try:
            yield from self._databases.finish()
        except BaseException:
            # The session ends without its caller.
            next(self._session.close(), None)
            raise
        yield from self._session.close()
