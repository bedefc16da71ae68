"""One transaction that the library begins and ends. It commits only if it is still the transaction of its draws."""

from __future__ import annotations

from contextlib import suppress

from ._dbapi import Connection, discard, has_begun, has_transaction_blocks, query, short_transaction
from ._enclosing import must_hold_locks
from ._mistakes import transaction_failed, transaction_lost
from ._table import Outcome, Row, Table, groups_of


class Attempt:
    """One run of a block of `Numbers.transaction`. `is_borrowed` says that the connection is the application's. Its transaction
    may then have begun already, and may commit before the block ends."""

    def __init__(self, table: Table, connection: Connection, is_borrowed: bool) -> None:
        self.connection = connection
        # True if a COMMIT or ROLLBACK has succeeded.
        self.has_ended = False
        # True if the block may commit by itself, or COMMIT was sent.
        self.may_have_committed = is_borrowed
        # The rows whose numbers a document may have without them, because the transaction ended early or its rollback was
        # incomplete.
        self.lost: set[Row] = set()
        # After a COMMIT that succeeded: the rows that it has stored.
        self.committed: set[Row] = set()
        self._table = table
        self._is_borrowed = is_borrowed
        self._is_sqlite = table.dialect.name == "sqlite"
        self._is_marked = False
        self._has_looked = False
        self._used: dict[Row, str] = {}
        # The rows that no savepoint can take back.
        self._outermost: set[Row] = set()
        # The result of `keeps_row` for the rows that the check before the COMMIT has covered.
        self._kept: dict[Row, bool | None] = {}
        # The rows that a COMMIT which succeeded may have stored. A connection of the application may commit at any time.
        self._exposed: set[Row] = set()

    def begin(self) -> None:
        # In SQLite, an early BEGIN would turn the application's reads into locks that its writes cannot upgrade.
        if not (self._is_sqlite and self._is_borrowed and not has_begun(self.connection)):
            self._mark()
        if has_transaction_blocks(self.connection) and not has_begun(self.connection):
            # Begin the transaction. SHOW takes no snapshot, so the application can still set the isolation level.
            query(self.connection, "SHOW transaction_isolation")

    def use(self, row: Row) -> str | None:
        return self.use_many([row])[0]

    def use_many(self, rows: list[Row]) -> tuple[str | None, list[Row]]:
        """Writes rows of one counter. Returns the transaction's id and the written rows. Later checks look only at the last of
        them."""
        if self._is_sqlite and not self._is_marked and not has_begun(self.connection):
            self._mark()
        if len(rows) == 1:
            transaction, is_outermost = self._table.use_quickly(self.connection, rows[0])
            written = [] if transaction is None else rows
            if is_outermost:
                self._outermost.add(rows[0])
        else:
            transaction, written = self._table.use_many(self.connection, rows)
        if transaction is not None:
            self._used[written[-1]] = transaction
            if self._is_borrowed:
                self._exposed.add(written[-1])
        return transaction, written

    def commit(self) -> None:
        suspects = self._suspects()
        if suspects and not (self._is_borrowed and all(self._table.has_row(self.connection, row) for row in suspects)):
            self.lost = set(self._used)
            raise transaction_lost()
        kept = {row: self._kept[row] if row in self._kept else self._table.keeps_row(self.connection, row) for row in self._used}
        must_hold_locks()
        self.may_have_committed = True
        self._exposed = set(suspects)
        self.connection.commit()
        self._exposed = {row for row in kept if kept[row] is not False}
        self.has_ended = True
        self.committed = {row for row in kept if self._table.has_committed(self.connection, row, kept[row])}

    def roll_back(self) -> None:
        # A migration that waits for this transaction may drop the table right after the ROLLBACK. So look before it.
        with suppress(Exception):  # A transaction that has failed does not answer.
            if self._exposed and not self._has_looked:
                self._exposed &= set(self._suspects())
        with suppress(Exception):  # The first error says more.
            self.connection.rollback()
            self.has_ended = True
            if self._used and self._table.was_rollback_incomplete(self.connection):
                self.lost = set(self._used)
            # The connection has lasted, so its server still has whatever the block has committed.
            if self._exposed:
                with short_transaction(self.connection):
                    self._exposed = {row for rows in groups_of(self._exposed) for row in self._table.present_of(self.connection, rows)}
        if not self.has_ended:
            discard(self.connection)

    def is_uncommitted(self, row: Row) -> bool:
        """Returns True if it is known without the table that no COMMIT of this row has succeeded. Call it after the transaction's
        end."""
        return row not in self._exposed and row not in self.lost

    def outcome(self, connection: Connection, row: Row) -> Outcome | None:
        """Asks the table about a row that is not known as committed, after the transaction's end. Returns None if the number must
        stay in doubt."""
        with short_transaction(connection):
            if self._table.has_row(connection, row):
                return "used"
        if row in self.lost:
            return None
        outcome = self._table.decide(connection, row, has_ended=True)
        if outcome == "aborted" and not self._is_sqlite:
            # The tombstone can go, because this is the holder, and so no late row can come.
            with short_transaction(connection):
                self._table.delete_row(connection, row)
        return outcome

    def _mark(self) -> None:
        dialect = self._table.dialect
        # SQLite would take the savepoint for the transaction, and commit at its release.
        if self._is_sqlite and not has_begun(self.connection):
            query(self.connection, dialect.begin)
        if dialect.mark:
            query(self.connection, dialect.mark)
            self._is_marked = True

    def _suspects(self) -> list[Row]:
        """The rows that were written in another transaction than the present one."""
        self._has_looked = True
        if not self._used:
            return []
        if self._is_marked:
            with suppress(Exception):  # Each driver has its own errors.
                query(self.connection, self._table.dialect.verify)
                return []
        # A connection that broke has lost its savepoint too, but that is no mistake of the program.
        first = next(iter(self._used))
        try:
            now, self._kept = self._table.look_before_commit(self.connection, first, first in self._outermost)
        except Exception as error:  # Each driver has its own errors.
            raise transaction_failed(error) from error
        self._kept.update(dict.fromkeys(self._outermost, True))
        return [row for row, transaction in self._used.items() if self._is_marked or transaction != now]
