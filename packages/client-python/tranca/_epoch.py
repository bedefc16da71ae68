"""A row that is missing after a COMMIT was undone by a savepoint, or the database has lost it. The epoch tells the two apart."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

# The index of the epoch's column, which follows the four columns of the place.
EPOCH_COLUMN = 4


class IntactEpoch(NamedTuple):
    """The table has every COMMIT that this server has taken after `recovered_us`."""

    server: str
    recovered_us: int


class Epoch(NamedTuple):
    """What a draw learns of its server and its transaction. `epoch` in the TypeScript client's dialects.ts explains each part."""

    server: str
    clock_us: int
    rollbacks: str
    # True if no savepoint can undo the row, so that it commits if its transaction does.
    is_outermost: bool

    def has_lost_nothing(self, now: IntactEpoch | None) -> bool:
        """Whether the database cannot have lost a COMMIT since the draw."""
        return now is not None and now.server == self.server and now.recovered_us <= self.clock_us


def epoch_of(columns: Sequence[str]) -> Epoch | None:
    """Parses a row of `dialect.epoch`. Returns None if the server has left a part out."""
    words = columns[EPOCH_COLUMN].split(" ")
    return Epoch(words[0], int(words[1]), words[2], words[3] == "1") if len(words) == 4 else None
