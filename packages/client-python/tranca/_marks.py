"""The last mark that each cluster gave to this process. It proves later how far the cluster had come.

All sessions with the same addresses share a mark, so a new session shows what a lost one has seen.
"""

from collections.abc import Iterable

from . import _contract
from ._line import Line, frame

CLUSTERS_MAX = 64

# It has no lock, because a child process could inherit a held one. Each step below is atomic.
_marks: "dict[frozenset[str], bytes]" = {}


def keep_mark(addresses: "Iterable[str]", mark: bytes) -> None:
    _marks[frozenset(addresses)] = mark
    if len(_marks) > CLUSTERS_MAX:
        _marks.pop(next(iter(_marks.copy())), None)


def show_mark(addresses: "Iterable[str]", line: Line) -> None:
    """Nobody waits for the answer, so the request needs no number of its own."""
    mark = _marks.get(frozenset(addresses))
    if mark is not None:
        operation = _contract.OPERATIONS["mark.show"]
        line.send(frame([operation.code, 0, [], *operation.request.write({"mark": mark})]))
