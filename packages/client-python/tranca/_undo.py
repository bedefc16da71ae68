"""What gives back the fruit of a request whose caller has gone: the grant crossed the cancelation."""


def undo_of(operation, fields, result):
    """Requests as (operation, fields). Nothing that the caller may also hold by an earlier request is given back."""
    owner = fields.get("owner")
    if operation == "bundle":
        parts = zip(fields["parts"], result["results"])
        return [undo for part, one in parts for undo in undo_of(part["op"], {**part, "owner": owner}, one)]
    if operation in ("license.checkout", "license.lease"):
        return [("license.checkin", {"owner": owner, "grant": result["grant"]})]
    if operation == "license.borrow":
        return [("license.returnBorrowed", {"borrow": result["borrow"]})]
    if operation == "lock.acquire":
        names = [lock["name"] for lock in fields["locks"]]
        modes = {lock.get("mode") or "exclusive" for lock in fields["locks"]}
        mode = modes.pop() if len(modes) == 1 else None
        return [("lock.release", {"owner": owner, "names": names, "token": result.get("token"), "mode": mode})]
    if operation == "semaphore.acquire":
        permits = fields.get("permits", 1)
        return [("semaphore.release", {"owner": owner, "name": fields["name"], "permits": permits})]
    if operation == "sequence.reserve":
        scope = {**fields["scope"], "period": result["period"]}
        counter = {"owner": owner, "name": fields["name"], "scope": scope, "database": fields.get("database")}
        return [("sequence.rollback", {**counter, "value": one["value"], "id": one["id"]}) for one in [result, *result.get("more", ())]]
    return []


# These give something back, or keep the session alive. A full table must not refuse them.
ALWAYS_FIT = frozenset(
    (
        "code.release",
        "code.releaseAll",
        "license.checkin",
        "license.returnBorrowed",
        "lock.release",
        "owner.release",
        "request.cancel",
        "seat.release",
        "semaphore.release",
        "sequence.confirm",
        "sequence.link",
        "sequence.rollback",
        "sequence.settle",
        "session.close",
        "session.get",
    )
)

# Nothing takes these back, so their caller must hear the answer.
FINAL = frozenset(
    (
        "license.leaseTake",
        "lock.downgrade",
        "sequence.confirm",
        "sequence.depart",
        "sequence.ensureAtLeast",
        "sequence.gap",
        "sequence.link",
        "sequence.next",
        "sequence.rollback",
        "sequence.set",
        "sequence.settle",
    )
)


def needs_answer(operation: str) -> bool:
    """Whether the caller of a sent request must wait for its answer."""
    # A code has no count: a release that came after the caller's next reservation would take that one away.
    return operation in FINAL or operation == "code.reserve"


def may_wait(operation, fields):
    """Whether the request may stay in a queue of the cluster, so that leaving it needs a word."""
    return operation in ("lock.acquire", "semaphore.acquire", "license.checkout") and fields.get("waitMs", 0) != 0
