"""The last mark that each cluster gave to this process. It proves later how far the cluster had come.

All sessions with the same addresses share a mark, so a new session shows what a lost one has seen.
"""

from collections.abc import Iterable

from . import _contract
from ._line import Line, frame

CLUSTERS_MAX = 64

# The mark for each set of addresses. No lock guards it, because a child process could inherit a held one. Each access below is
# atomic.
_marks: "dict[frozenset[str], bytes]" = {}


def keep_mark(addresses: "Iterable[str]", mark: bytes) -> None:
    _marks[frozenset(addresses)] = mark
    if len(_marks) > CLUSTERS_MAX:
        _marks.pop(next(iter(_marks.copy())), None)


def show_mark(addresses: "Iterable[str]", line: Line) -> None:
    """Sends the cluster's last mark to a member. Nobody waits for the answer, so the request has the id 0."""
    mark = _marks.get(frozenset(addresses))
    if mark is not None:
        operation = _contract.OPERATIONS["mark.show"]
        line.send(frame([operation.code, 0, [], *operation.request.write({"mark": mark})]))
