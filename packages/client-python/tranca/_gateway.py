"""Licenses from a gateway that has today's emergency key, while no member answers (docs/emergency.md).

The gateway alone decides when an emergency begins. It serves only programs that it knew before, so this keeps a session there
all the time. When the cluster is back, the gateway takes the licenses anew for that session.
"""

from __future__ import annotations

import http.client
import json
import uuid
from collections.abc import Callable
from contextlib import suppress
from typing import Any
from urllib.parse import quote, urlsplit

from ._farewell import LostSession
from ._holdings import Holding
from ._line import DialOptions, is_loopback
from ._real_time import time
from ._steps import Future, Steps
from ._threads import call_back, cannot_wait, log
from ._tls import current_context
from .errors import Closed, Refused, SessionLost, TrancaError, Unreachable

TTL_S = 60.0
RENEW_S = 10.0
# While the cluster is away, the gateway is asked this often whether its emergency has begun.
LOOK_S = 0.5
ANSWER_S = 2.0
# How many times a command without an answer is sent, always with the same key.
ATTEMPTS = 3
ANSWER_SIZE_MAX = 1_048_576
CHECK_SIZE_MAX = 1_000
# session.close as the body of a frame, for session.call.
CLOSE_COMMAND = bytes([0x93, 18, 0, 0x90])

Fields = dict[str, Any]


class Endpoint:
    """The address of a gateway, with the credentials of the client."""

    def __init__(self, url: str, dialing: DialOptions) -> None:
        parts = urlsplit(url)
        if parts.scheme not in ("http", "https") or not parts.hostname or parts.username or parts.path not in ("", "/"):
            raise ValueError("emergency_gateway: expected http://host:port or https://host:port")
        if parts.scheme == "http" and dialing.token is not None and not is_loopback(parts.netloc):
            raise ValueError(f"emergency_gateway: a token for {url} is not sent without TLS, expected https://")
        self.url = url
        self._place = (parts.hostname, parts.port)
        self._is_plain = parts.scheme == "http"
        self._dialing = dialing

    def call(self, method: str, path: str, body: Fields | None, headers: dict[str, str]) -> tuple[Fields, bool]:
        """Sends a request. Returns the answer, and whether the gateway works without the cluster."""
        tls, token = self._dialing.tls, self._dialing.token
        context = None if tls is None else current_context(tls)[0]
        connection = (
            http.client.HTTPConnection(*self._place, timeout=ANSWER_S)
            if self._is_plain
            else http.client.HTTPSConnection(*self._place, timeout=ANSWER_S, context=context)
        )
        headers = {**headers, "Content-Type": "application/json", **({} if token is None else {"Authorization": f"Bearer {token}"})}
        try:
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            answer = connection.getresponse()
            said = json.loads(answer.read(ANSWER_SIZE_MAX) or "{}")
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise self._unreachable(str(error) or type(error).__name__) from error
        finally:
            connection.close()
        if not isinstance(said, dict) or answer.status >= 500:
            raise self._unreachable(f"it answered {answer.status}")
        if answer.status == 410:
            raise SessionLost("the cluster does not know the session of the emergency gateway")
        if answer.status >= 300:
            raise Refused(path.removeprefix("/v1/ops/"), said.get("type", "unknown"), said)
        return said, answer.getheader("Tranca-Safe-Ms") == "0"

    def _unreachable(self, said: str) -> Unreachable:
        return Unreachable(f"the emergency gateway has not answered ({self.url}: {said})", {self.url: said})


class GatewaySession:
    """One session at the gateway. It has what a `Grant` needs of a session."""

    def __init__(self, endpoint: Endpoint, name: str) -> None:
        self._endpoint = endpoint
        self.name = name
        # True if the client has ended the session with licenses, which the cluster may still count.
        self.is_abandoned = False
        self._ended = Future()
        self._heard = time.monotonic()
        # The owner and the number of each grant.
        self._grants: dict[Holding, tuple[str, int]] = {}

    @property
    def remaining(self) -> float:
        return 0.0 if self.has_ended else max(0.0, self._heard + TTL_S - time.monotonic())

    @property
    def has_ended(self) -> bool:
        return self._ended.is_done

    def must_be_alive(self) -> None:
        self._ended.outcome()

    def forget(self, holding: Holding) -> None:
        self._grants.pop(holding, None)

    def ask(
        self,
        operation: str,
        fields: Fields,
        on_done: Callable[[], None] | None = None,
        holding: Holding | None = None,
    ) -> Steps[Fields]:
        """Runs a command on a separate thread, where it goes on if its caller is interrupted."""
        answer = Future()
        call_back(self._run, operation, fields, holding, answer)
        try:
            if not cannot_wait():
                yield answer, None
        except BaseException:
            if operation == "license.checkout":
                answer.listen(lambda: self._undo(fields["owner"], holding, answer))
            raise
        result: Fields = answer.outcome()
        if on_done is not None:
            on_done()
        return result

    def release(self, owner: str) -> Steps[None]:
        """Gives back the licenses of an owner."""
        holdings = [holding for holding, (name, _) in self._grants.copy().items() if name == owner]
        for holding in holdings:
            self._lose(holding, "ownerReleased")
        if holdings:
            yield from self.ask("owner.release", {"owner": owner})

    def renew(self) -> bool:
        """Returns whether the gateway works without the cluster. If it does not, the cluster says which licenses are lost."""
        asked = time.monotonic()
        try:
            _, is_alone = self._call("PUT", f"/v1/sessions/{self.name}/alive", None)
        except TrancaError as error:
            if self._grants and self.remaining == 0:
                self.is_abandoned = True
                self._end(SessionLost(str(error)))
            raise
        self._heard = asked
        grants = [] if is_alone else list(self._grants.copy().items())
        for at in range(0, len(grants), CHECK_SIZE_MAX):
            page = grants[at : at + CHECK_SIZE_MAX]
            holdings = [{"kind": "license", "owner": owner, "grant": grant} for _, (owner, grant) in page]
            for lost in self._call("POST", "/v1/holdings/check", {"holdings": holdings})[0]["lost"]:
                self._lose(page[lost["index"]][0], lost.get("reason", "unknown"))
        return is_alone

    def close(self) -> None:
        self._end(Closed())
        with suppress(TrancaError):  # Then the session ends with its time to live.
            self._endpoint.call("DELETE", f"/v1/sessions/{self.name}", None, {})

    def _run(self, operation: str, fields: Fields, holding: Holding | None, answer: Future) -> None:
        try:
            result = self._command(operation, fields)
        except Exception as error:  # The caller raises it.
            answer.settle(error=error)
            return
        if holding is not None and operation == "license.checkout":
            self._grants[holding] = (fields["owner"], result["grant"])
            # The gateway's answer may grant a license after this session has already ended, together with all its other
            # licenses. Mark the late license as ended too.
            if isinstance(end := self._ended.error, TrancaError):
                self._end(end)
        elif holding is not None:
            self.forget(holding)
        answer.settle(result)

    def _command(self, operation: str, fields: Fields) -> Fields:
        headers = {"Idempotency-Key": str(uuid.uuid4())}
        if "owner" in fields:
            headers["Tranca-Owner"] = quote(fields["owner"], safe="")
        # In an emergency nobody waits in a queue.
        body = {name: value for name, value in fields.items() if name not in ("owner", "waitMs")}
        for _ in range(ATTEMPTS - 1):
            with suppress(Unreachable):
                return self._call("POST", f"/v1/ops/{operation}", body, headers)[0]
        return self._call("POST", f"/v1/ops/{operation}", body, headers)[0]

    def _call(self, method: str, path: str, body: Fields | None, headers: dict[str, str] | None = None) -> tuple[Fields, bool]:
        self.must_be_alive()
        try:
            return self._endpoint.call(method, path, body, {**(headers or {}), "Tranca-Session": self.name})
        except SessionLost as error:
            self._end(error)
            raise

    def _undo(self, owner: str, holding: Holding | None, answer: Future) -> None:
        if answer.error is None:
            call_back(self._run, "license.checkin", {"owner": owner, "grant": answer.result["grant"]}, holding, Future())

    def _lose(self, holding: Holding, reason: str) -> None:
        holding.end.settle(reason)
        self.forget(holding)

    def _end(self, error: TrancaError) -> None:
        self._ended.settle(error=error)
        for holding in self._grants.copy():
            self._lose(holding, "closed" if isinstance(error, Closed) else "sessionLost")


class EmergencyGateway:
    """Keeps a session at the gateway alive, on a separate thread."""

    def __init__(self, endpoint: Endpoint, terms: Fields, is_connected: Callable[[], bool], unended: Callable[[], LostSession | None]) -> None:
        """`terms`: `namespace`, `client` and `type` of the session. `unended` gives the connector's lost session at the cluster."""
        self.session: GatewaySession | None = None
        # True if the gateway's last answer said that it works without the cluster.
        self.is_active = False
        # The reason why the gateway could not grant licenses the last time.
        self.problem = "no answer yet"
        self.url = endpoint.url
        self._endpoint = endpoint
        self._terms = {**terms, "ttlMs": int(TTL_S * 1000)}
        self._is_connected = is_connected
        self._unended = unended
        # The lost session at the cluster that the gateway knows of.
        self._reported: LostSession | None = None
        # An earlier session at the gateway, until the cluster has ended it.
        self._abandoned: GatewaySession | None = None
        self._key = str(uuid.uuid4())
        self._closed = Future()
        call_back(self._keep)

    @property
    def grants_licenses(self) -> bool:
        """True if licenses may be taken from the gateway now. The gateway must first know of the lost session, which would
        otherwise keep its units when the cluster is back."""
        return self.is_active and self._unended() in (None, self._reported)

    def close(self) -> Steps[None]:
        self._closed.settle()
        session, done = self.session, Future()

        def close_session() -> None:
            if session is not None:
                session.close()
            done.settle()

        call_back(close_session)
        if not cannot_wait():
            yield done, 2 * ANSWER_S

    def end_abandoned(self, session: Any) -> Steps[None]:
        """Frees the licenses of a lost gateway session. The request goes to the cluster, because the gateway may be down."""
        for lost in {self._abandoned, self.session}:
            if lost is None or not lost.is_abandoned:
                continue
            number, _, key = lost.name.split("-")
            with suppress(Refused):  # It has ended already.
                yield from session.ask("session.call", {"session": int(number), "key": bytes.fromhex(key), "command": CLOSE_COMMAND})
            lost.is_abandoned = False

    def _end_at_gateway(self, name: str) -> bool:
        """False: the gateway ends the session when the cluster is back, before it takes licenses anew."""
        with suppress(Refused, SessionLost):
            return not self._endpoint.call("DELETE", f"/v1/sessions/{name}", None, {})[1]
        return True

    def _open(self) -> GatewaySession:
        # While an earlier one is not ended, the cluster has not known a later one.
        if self._abandoned is None or not self._abandoned.is_abandoned:
            self._abandoned = self.session
        if self._abandoned is not None and self._abandoned.is_abandoned and self._end_at_gateway(self._abandoned.name):
            self._abandoned.is_abandoned = False
        opened, _ = self._endpoint.call("POST", "/v1/sessions", {**self._terms, "key": self._key}, {})
        self._key = str(uuid.uuid4())
        return GatewaySession(self._endpoint, opened["session"])

    def _report_lost(self) -> None:
        lost = self._unended()
        if lost is not None and lost is not self._reported and time.monotonic() >= lost.close_at:
            self._end_at_gateway(lost.name)
            self._reported = lost

    def _keep(self) -> None:
        due = 0.0
        while True:
            if time.monotonic() >= due or self.is_active or not self._is_connected():
                due = time.monotonic() + (RENEW_S if self._renew() else 0)
            if self._closed.wait(LOOK_S):
                return

    def _renew(self) -> bool:
        """Renews the session at the gateway. Returns False if that has failed."""
        try:
            if self.session is None or self.session.has_ended:
                self.session = self._open()
            is_active = self.session.renew()
            if is_active:
                self._report_lost()
            self.is_active, self.problem = is_active, "it is not in an emergency"
        except (TrancaError, LookupError, TypeError) as error:  # The last two come from an answer of another program.
            problem = error.detail["addresses"][self.url] if isinstance(error, Unreachable) else str(error)
            if problem != self.problem and self._is_connected():
                log.warning("the emergency gateway %s is not ready: %s", self.url, problem)
            self.is_active, self.problem = False, problem
            return False
        return True
