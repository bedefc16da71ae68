"""TLS from files. They are read for each connection, so a renewed certificate needs no restart."""

from __future__ import annotations

import errno
import os
import ssl
from pathlib import Path

_SETTINGS = ("check_hostname", "verify_mode", "verify_flags", "options", "minimum_version", "maximum_version")


def tls(ca: str | Path | None = None, cert: str | Path | None = None, key: str | Path | None = None) -> ssl.SSLContext:
    """Returns the settings for TLS 1.3, from files in PEM format. Without `ca`, the system's certificate authorities are
    trusted."""
    for field, name in (("ca", ca), ("cert", cert), ("key", key)):
        if name is not None and not os.path.exists(name):
            raise FileNotFoundError(errno.ENOENT, f"tls: {field}: no such file", str(name))
    files = _Files(ca, cert, key)
    context = files.load()
    vars(context)["tranca_files"] = files
    return context


def current_context(context: ssl.SSLContext) -> tuple[ssl.SSLContext, str]:
    """Returns the context for a new connection. If that still uses older files, it also returns the reason."""
    files: _Files | None = getattr(context, "tranca_files", None)
    return (context, "") if files is None else files.current(context)


class _Files:
    def __init__(self, ca: str | Path | None, cert: str | Path | None, key: str | Path | None) -> None:
        self._ca, self._cert, self._key = (None if name is None else os.path.abspath(name) for name in (ca, cert, key))
        self._loaded: tuple[list[bytes], ssl.SSLContext | None] = (self._read(), None)

    def load(self, password: str | None = None) -> ssl.SSLContext:
        context = ssl.create_default_context(cafile=self._ca)
        context.minimum_version = ssl.TLSVersion.TLSv1_3
        if self._cert is not None:
            context.load_cert_chain(self._cert, self._key, password)
        return context

    def current(self, first: ssl.SSLContext) -> tuple[ssl.SSLContext, str]:
        """Files that are missing, or replaced only in part, leave the last good ones in use."""
        known, context = self._loaded
        try:
            contents = self._read()
            if contents != known:
                # With a password, OpenSSL never asks at the terminal.
                fresh = self.load(password="")
                for name in _SETTINGS:
                    setattr(fresh, name, getattr(first, name))
                self._loaded = (contents, fresh)
                return fresh, ""
        except OSError as error:
            return context or first, f"the TLS files cannot be read again: {error}"
        return context or first, ""

    def _read(self) -> list[bytes]:
        """A pipe can be read only once."""
        paths = [Path(name) for name in (self._ca, self._cert, self._key) if name is not None]
        return [path.read_bytes() if path.is_file() else b"" for path in paths]
