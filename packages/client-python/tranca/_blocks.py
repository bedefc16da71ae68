"""Many numbers in one transaction.

A block is a number with its companions. The table is asked about that one number, and the answer counts for all. That is right
for rows that one statement has written: no savepoint and no failover parts them.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import NamedTuple, overload

from . import _tuning
from ._dbapi import Connection
from ._drawn_number import DrawnNumber
from ._settler import Settler
from ._table import Table, groups_of
from .errors import TrancaError


class Entry(NamedTuple):
    """One of `DrawnNumbers`. `text` is what is printed."""

    value: str
    text: str
    period: str
    reissued: bool


class DrawnNumbers(Sequence[Entry]):
    """The numbers of one call of `draw_many`. Reissued numbers come first. The methods are those of `DrawnNumber`."""

    def __init__(self, settler: Settler, blocks: list[DrawnNumber]) -> None:
        self._settler = settler
        self._blocks = blocks
        self._entries = [Entry(one.value, one.text, one.period, one.reissued) for block in blocks for one in members_of(block)]

    def __len__(self) -> int:
        return len(self._entries)

    def __iter__(self) -> Iterator[Entry]:
        return iter(self._entries)

    @overload
    def __getitem__(self, at: int) -> Entry: ...
    @overload
    def __getitem__(self, at: slice) -> list[Entry]: ...
    def __getitem__(self, at: int | slice) -> Entry | list[Entry]:
        return self._entries[at]

    @property
    def committed(self) -> bool | None:
        answers = {block.committed for block in self._blocks}
        return answers.pop() if len(answers) == 1 else None

    def verify(self) -> None:
        errors = []
        for block in self._blocks:
            try:
                block.verify()
            except TrancaError as error:
                # Go on, because `verify` must also put the other blocks in doubt.
                errors.append(error)
        if errors:
            raise errors[0]

    def settle(self, committed: bool | None = None) -> bool | None:
        for block in self._blocks:
            block._note(committed)
        self._settler.settle(self._blocks)
        return self.committed

    def settle_later(self, committed: bool | None = None) -> None:
        for block in self._blocks:
            block.settle_later(committed)


def members_of(block: DrawnNumber) -> list[DrawnNumber]:
    return [*block._companions, block]


def gather_aborted(table: Table, connection: Connection, numbers: list[DrawnNumber]) -> list[DrawnNumber]:
    """Joins the single numbers of an ended transaction into blocks, if the table lacks their rows. Returns the numbers and blocks
    that must be settled."""
    undecided = [one for one in numbers if one._is_uncommitted and one.committed is None]
    # A block has one cause for all its numbers.
    singles = {one._row: one for one in undecided if not one._companions and not one._is_suspect()}
    gathered: set[DrawnNumber] = set()
    with suppress(Exception):  # The error comes again when a number is settled alone.
        for rows in groups_of(singles):
            unused = [singles[row] for row in table.unused_of(connection, rows)] if len(rows) >= _tuning.BLOCK_MIN else []
            if unused:
                unused[-1]._companions = unused[:-1]
                gathered.update(unused[:-1])
    for number in gathered:
        number.committed = False
    return [number for number in numbers if number not in gathered]
