"""What a user or a thread of a program takes: locks, numbers, licenses, permits, codes.

Whatever can be held is a context manager: it is given back at the end of its block.
"""

from contextlib import contextmanager
from typing import Any, Optional

from .errors import Closed
from .sequence import Sequence

WAIT_FOREVER = -1


class Held:
    """Something that the cluster has granted. `token` is its fencing token, which only grows: give it to whatever is
    protected, and refuse smaller ones there."""

    def __init__(self, session, result):
        self._session = session
        self._is_released = False
        self.token = result.get("token")

    def __enter__(self):
        return self

    def __exit__(self, kind, *_):
        if kind is None:
            self.release()
            return
        try:
            self.release()
        except Exception:  # The error of the block says more.
            pass

    def release(self):
        """Gives it back. A second call does nothing, nor does one after the client was closed. SessionLost: it may have
        been somebody else's by now."""
        if not self._is_released:
            _give_back(self._session, *self._release(), self._on_released)

    def _on_released(self) -> None:
        self._is_released = True

    def _release(self):
        raise NotImplementedError


class Lock(Held):
    def __init__(self, session, owner, names, result):
        super().__init__(session, result)
        self.names = names
        self._fields = {"owner": owner, "names": names, "token": self.token}

    def downgrade(self):
        """Exclusive becomes shared: others read as well, and nobody gets in between."""
        self._session.request("lock.downgrade", self._fields)

    def _release(self):
        return "lock.release", self._fields


class Permits(Held):
    def __init__(self, session, owner, name, permits, result):
        super().__init__(session, result)
        self._fields = {"owner": owner, "name": name, "permits": permits}

    def _release(self):
        return "semaphore.release", self._fields


class Grant(Held):
    """A license. `product`: which one of a feature's list; `status`: `inUse` counts, `waived` shares a unit."""

    def __init__(self, session, owner, result):
        super().__init__(session, result)
        self.grant = result["grant"]
        self.product = result["product"]
        self.status = result["status"]
        self._fields = {"owner": owner, "grant": self.grant}

    def renew(self):
        """It is still in use: its idle time begins again."""
        self._session.request("license.renew", self._fields)

    def _release(self):
        return "license.checkin", self._fields


class Number:
    """A reserved number of a gapless sequence. `text` is what is printed. At the end of its block it is confirmed, or, after
    an error, rolled back: then it goes to the next one who asks. After `depart` an error leaves it in doubt."""

    def __init__(self, session, owner, name, scope, result):
        self.value = result["value"]
        self.text = result["prefix"] + result["value"]
        self.id = result["id"]
        self.period = result["period"]
        self.reissued = result.get("reissued", False)
        self.document = result.get("document", "")
        self.previous = result.get("previous")
        self._session = session
        scope = {**scope, "period": result["period"]}
        self._fields = {"owner": owner, "name": name, "scope": scope, "value": self.value, "id": self.id}
        self._is_settled = False
        self._has_departed = "document" in result

    def __enter__(self):
        return self

    def __exit__(self, kind, *_):
        if self._is_settled:
            return
        if kind is None:
            self.confirm()
            return
        if self._has_departed:
            return
        try:
            self.rollback()
        except Exception:  # The error of the block says more.
            pass

    def depart(self, document=""):
        """Call it before the document with the number is sent. From then on the number does not return by itself: confirm
        it, or roll it back with evidence. Refused `reservationLost`: do not send the document."""
        self._session.request("sequence.depart", {**self._fields, "document": document}, self._on_departed)

    def _on_departed(self) -> None:
        self._has_departed = True

    @property
    def has_departed(self) -> bool:
        """The cluster has recorded `depart`."""
        return self._has_departed

    def confirm(self):
        """It is used for good: after the COMMIT of whatever carries it."""
        self._settle("sequence.confirm")

    def link(self, hash):
        """Confirms a number of a chained sequence. `previous` is the hash of the document before; `hash` is that of this one."""
        self._settle("sequence.link", hash=hash)

    @property
    def is_settled(self):
        """Confirmed or rolled back by this program."""
        return self._is_settled

    def rollback(self, evidence=None):
        """It was not used. After `depart`, `evidence` says what proves it, such as the answer of the tax authority."""
        self._settle("sequence.rollback", evidence=evidence)

    def _settle(self, operation, **more):
        self._session.request(operation, {**self._fields, **more}, self._on_settled)

    def _on_settled(self) -> None:
        self._is_settled = True


class Owner:
    """All that one user or thread holds. At the end of its block everything is given back in one step."""

    def __init__(self, session, name):
        self.name = name
        self._session = session

    def __enter__(self):
        return self

    def __exit__(self, kind, *_):
        try:
            self.release()
        except Exception:
            # The error of the block says more.
            if kind is None:
                raise

    def release(self):
        """Gives back all that the owner holds, and ends what it waits for."""
        _give_back(self._session, "owner.release", {"owner": self.name})

    # -- locks and codes -------------------------------------------------------------------------------------

    def lock(self, names, mode="exclusive", wait_ms=WAIT_FOREVER, priority=0, company=None, branch=None):
        """One lock or several, all or none. Refused `held` with `wait_ms=0`, `timeout` when the wait is over. With `company`
        and `branch`, it is a lock of that company or branch."""
        names = [names] if isinstance(names, str) else list(names)
        if company is not None or branch is not None:
            names = [f"{name}@{(company or '').strip(' ')}/{(branch or '').strip(' ')}" for name in names]
        locks = [{"name": name, "mode": mode} for name in names]
        fields = {"owner": self.name, "locks": locks, "waitMs": wait_ms, "priority": priority}
        return Lock(self._session, self.name, names, self._session.request("lock.acquire", fields))

    def reserve_code(self, code):
        """MayIUseCode. Refused `codeHeld` if another owner has it, `codesExceeded` beyond the cap of the session."""
        self._session.request("code.reserve", {"owner": self.name, "code": code})

    def release_code(self, code):
        """Leave1Code. False if it was not reserved: never an error."""
        return self._session.request("code.release", {"owner": self.name, "code": code})["released"]

    def release_codes(self):
        """FreeUsedCode. Gives how many there were."""
        return self._session.request("code.releaseAll", {"owner": self.name})["released"]

    # -- semaphores and licenses -----------------------------------------------------------------------------

    def permits(self, name, permits=1, total=None, wait_ms=WAIT_FOREVER):
        """Permits of a semaphore, all or none; `total` makes the semaphore if there is none."""
        fields = {"owner": self.name, "name": name, "permits": permits, "total": total, "waitMs": wait_ms}
        return Permits(self._session, self.name, name, permits, self._session.request("semaphore.acquire", fields))

    def license(self, what=None, user="", group="", company="", host="", wait_ms=0, **more):
        """A unit for a feature (text) or a product (its number). A refusal says why, and who has the units.

        `more`: other fields of license.checkout, such as `units`, `mode`, `priority`, `idleMs`, `about`. For a module of the
        ERP: `license(module=7, user="ana")`."""
        wanted = {} if what is None else {"product": what} if isinstance(what, int) else {"feature": what}
        subject = {"user": user, "group": group, "company": company, "host": host}
        fields = {"owner": self.name, **wanted, **subject, "waitMs": wait_ms, **more}
        return Grant(self._session, self.name, self._session.request("license.checkout", fields))

    # -- numbers ---------------------------------------------------------------------------------------------

    def sequence(
        self,
        name: str,
        company: str = "",
        branch: str = "",
        spec: Optional[dict[str, Any]] = None,
        seed: Optional[str] = None,
        period: Optional[str] = None,
    ) -> Sequence:
        """Names a counter for `Numbers`, which draws inside a transaction. The arguments are those of `reserve`."""
        return Sequence(self.name, name, company, branch, period, spec, seed)

    def reserve(self, name, company="", branch="", spec=None, seed=None, ttl_ms=None, period=None):
        """A number of a gapless sequence. `spec` defines the sequence if there is none; `seed` is the largest number in use,
        after which a new counter starts. `period`, such as "2026", is for a document of another period than the current one."""
        scope = {"company": company, "branch": branch, "period": period}
        fields = {"owner": self.name, "name": name, "scope": scope, "ttlMs": ttl_ms}
        fields.update(spec=spec, seedIfAbsent=seed)
        return Number(self._session, self.name, name, scope, self._session.request("sequence.reserve", fields))

    @contextmanager
    def chain(self, name, company="", branch="", spec=None, seed=None, ttl_ms=None, wait_ms=WAIT_FOREVER, period=None):
        """The next number of a chained sequence, where each document has the hash of the one before. Others wait in a queue,
        also programs in other languages, until the block ends. The block makes the document and calls `number.link(hash)`:

            with owner.chain("ft", company="01") as number:
                document = sign(invoice, number.text, number.previous)
                store(document)
                number.link(document.hash)

        After an error the number goes to the next one, unless the document was sent (`depart`): then somebody has
        to settle it first, and the next ones are refused `chainOpen`. Refused `timeout` when the wait is over."""
        with self.lock(f"sequence {name}", wait_ms=wait_ms, company=company, branch=branch):
            with self.reserve(name, company, branch, spec, seed, ttl_ms, period) as number:
                yield number
                if not number.is_settled:
                    raise ValueError(f"number {number.text} has no hash: call link(hash) before the block ends")

    def in_doubt(self, name, company="", branch="", period=None):
        """Numbers whose documents were sent, also those of processes that are gone: ask the receiver of each
        `document`, then `confirm()` or `rollback(evidence)`. Without a `period`, it finds those of all periods."""
        found, after, sequence = [], None, self.sequence(name, company, branch, period=period)
        while True:
            page = self._session.request("sequence.inDoubt", {"prefix": name, "limit": 1000, "after": after})
            for one in page["numbers"]:
                scope = one["scope"]
                if sequence.includes(one):
                    result = {**one, "period": scope["period"]}
                    found.append(Number(self._session, self.name, name, scope, result))
            after = page.get("next")
            if after is None:
                return found

    def next(self, name, company="", branch="", spec=None, seed=None, period=None):
        """The next number of a fast sequence, with its prefix, for good."""
        number = self.block(name, 1, company, branch, spec, seed, period)
        return number["prefix"] + number["first"]

    def block(self, name, count, company="", branch="", spec=None, seed=None, period=None):
        """Several numbers in one step: {first, last, count, prefix, period}."""
        fields = {"owner": self.name, "name": name, "scope": {"company": company, "branch": branch, "period": period}}
        fields.update(count=count, spec=spec, seedIfAbsent=seed)
        return self._session.request("sequence.next", fields)


def _give_back(session, operation, fields, on_done=None):
    try:
        session.request(operation, fields, on_done)
    except Closed:
        pass  # That has given back everything.


def spec(kind="gapless", digits="decimal", width=9, start=None, **more):
    """The definition of a sequence. `more`: `prefix`, `reset`, `reservationTtlMs` and others of the protocol."""
    return {"kind": kind, "digits": digits, "width": width, "start": start or "1".rjust(width, "0"), **more}
