"""The client: one session of one program, for all of its threads."""

import os
import socket
import ssl
import threading

from ._dbapi import Connect
from ._line import DialOptions, host_and_port
from ._session import Session
from .database import Numbers
from .owner import Owner
from .watch import Watch

DATABASES_MAX = 64


def tls(ca=None, cert=None, key=None):
    """How to meet a cluster with TLS 1.3: files in PEM. Without `ca`, the authorities of the system are believed."""
    context = ssl.create_default_context(cafile=ca)
    context.minimum_version = ssl.TLSVersion.TLSv1_3
    if cert is not None:
        context.load_cert_chain(cert, key)
    return context


def connect(addresses, namespace, **options):
    """Opens a session: see Client. `with connect(...) as tranca:` closes it."""
    return Client(addresses, namespace, **options)


class Client:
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
    ):
        """Waits until a leader has opened the session, for `patience_ms` at most: then Unreachable.

        `addresses`: one or several of `host:port`, as a list or with commas. `ttl_ms`: how long the session lives without
        a sign of life. `tls`: an ssl.SSLContext, such as `tranca.tls(ca=...)` gives. `server_name`: the name that the nodes'
        certificates have, if it is not the address. `token`: never leaves this machine without TLS. `on_lost(error)` is
        called from a thread of its own when the session is lost: end what rests on its locks.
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
        self._session = Session(addresses, self._dialing, terms, patience_ms / 1000, on_lost)
        self._numbers: dict[Connect, Numbers] = {}
        self._numbers_lock = threading.Lock()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    @property
    def session(self):
        """The session's number at the cluster."""
        return self._session.number

    @property
    def leader(self):
        """Address of the leader that was met last."""
        return self._session.leader

    @property
    def remaining_ms(self):
        """For how long all that is held is guaranteed if nothing more is heard of the cluster."""
        return self._session.remaining * 1000

    @property
    def is_lost(self):
        return self._session.is_lost

    def owner(self, name):
        """A user or thread: locks, numbers and licenses are taken through it."""
        return Owner(self._session, name)

    def numbers(self, connect: Connect) -> Numbers:
        """Numbers inside the transactions of the application's database. The same function gives the same object again.

        `connect()` opens a DB-API connection to that database, or takes one from a pool; the client closes it after each use.
        The first call creates the table `tranca_numbers` if it is missing, and starts a thread that settles the numbers of
        processes that died."""
        with self._numbers_lock:
            if connect not in self._numbers:
                if len(self._numbers) >= DATABASES_MAX:
                    raise ValueError(f"connect: more than {DATABASES_MAX} functions, expected the same one for each database")
                self._numbers[connect] = Numbers(self._session, connect)
            return self._numbers[connect]

    def request(self, operation, **fields):
        """Any command or read of docs/protocol.md, with its fields as they are called there. Gives the result's fields.
        The namespace is the session's, if no other is named."""
        return self._session.request(operation, fields)

    def watch(self, kinds=(), prefix="", from_revision=None, namespace=None):
        """Events, as they happen or from a revision on: `for event in tranca.watch(["lock.granted"])`."""
        namespace = self.namespace if namespace is None else namespace
        filters = {"namespace": namespace, "kinds": list(kinds), "prefix": prefix}
        return Watch(self._session.members, self._session.cluster, self._dialing, filters, from_revision)

    def close(self):
        """Ends the session and gives back all that it holds."""
        self._session.close()
