using System;
using System.Collections.Generic;
using System.Data;
using System.Data.Common;
using System.Globalization;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>The outcome of a reservation, according to the table <c>tranca_numbers</c>.</summary>
    internal enum Outcome
    {
        /// <summary>The reservation's own transaction has committed the number.</summary>
        Used,
        /// <summary>Another transaction has committed the number: in emergency mode, before a restore, or after it was returned.</summary>
        UsedByAnother,
        Aborted,
    }

    /// <summary>
    /// The table <c>tranca_numbers</c> in the application's database, which records the committed numbers. A used number has a
    /// row with <c>aborted = 0</c>, written in its document's transaction. An uncommitted reservation gets a tombstone: a row
    /// with <c>aborted = reservation</c>. Both have the same primary key. So the database refuses a tombstone while the
    /// transaction is open, and refuses the transaction's row after a tombstone.
    /// </summary>
    internal sealed class NumberTable
    {
        /// <summary>
        /// The time limit for a statement that settles a number. Without it, Oracle and MySQL would wait for an open
        /// transaction.
        /// </summary>
        private const int DecideTimeoutS = 1;
        private const int StatementTimeoutS = 60;

        private readonly Func<DbConnection> connect;
        private volatile Identity identity;
        /// <summary>
        /// True while the INSERT of a draw returns its row. It becomes false once an INSERT has written a row without returning
        /// it.
        /// </summary>
        private volatile bool givesRows = true;
        private volatile bool hasMoved;
        private bool hasEpoch;
        /// <summary>True if the INSERT of a draw can also return the <see cref="Epoch"/>.</summary>
        private volatile bool returnsEpoch;
        /// <summary>
        /// The database id that the last check has found in the table. A migration may have changed or removed it.
        /// </summary>
        private long presentId;

        internal Dialect Dialect { get; private set; }

        /// <summary>The id that distinguishes this database from others that use the same sequences.</summary>
        internal long Id { get; private set; }

        internal Place Place => identity.Place;

        /// <summary>
        /// True if a connection has reached this table on another server, and the table has not been checked since.
        /// </summary>
        internal bool HasMoved => hasMoved;

        private NumberTable(Func<DbConnection> connect)
        {
            this.connect = connect ?? throw new ArgumentNullException(nameof(connect));
        }

        /// <summary>Returns a function that makes connections with the provider's factory.</summary>
        internal static Func<DbConnection> Connector(DbProviderFactory provider, string connectionString)
        {
            if (provider == null) throw new ArgumentNullException(nameof(provider));
            return () =>
            {
                var connection = provider.CreateConnection();
                connection.ConnectionString = connectionString;
                return connection;
            };
        }

        /// <summary>
        /// Runs the work on the thread pool, without the caller's async context. A new connection would otherwise join the
        /// caller's <c>TransactionScope</c>.
        /// </summary>
        internal static Task<T> WithoutContext<T>(Func<Task<T>> work)
        {
            if (ExecutionContext.IsFlowSuppressed()) return Task.Run(work);
            using (ExecutionContext.SuppressFlow()) return Task.Run(work);
        }

        /// <summary>
        /// Detects the dialect, and creates the table if it is missing. Many processes may do that at once. With a
        /// <paramref name="check"/>, the cluster decides whether this is the original database or a copy.
        /// </summary>
        internal static Task<NumberTable> OpenAsync(Func<DbConnection> connect, TableCheck check = null)
        {
            var table = new NumberTable(connect);
            return WithoutContext(async () =>
            {
                await table.BorrowAsync((connection, wasOpen) => table.OpenAsync(connection, check), sql => Task.CompletedTask);
                return table;
            });
        }

        internal async Task<DbConnection> ConnectAsync()
        {
            return await OpenedAsync(connect()).ConfigureAwait(false);
        }

        /// <summary>
        /// Runs the work on a new connection. Call it without the application's async context. Work that
        /// <paramref name="onlyLooks"/> for committed rows skips the checks of a newly opened connection, because a row proves
        /// its COMMIT in any database.
        /// </summary>
        internal Task WithConnectionAsync(Func<Sql, Task> work, bool onlyLooks)
        {
            return BorrowAsync((connection, wasOpen) => onlyLooks && !wasOpen && Dialect.Detect != ""
                ? Task.FromResult(new Sql(connection) { TimeoutS = DecideTimeoutS })
                : GuardAsync(connection, true), work);
        }

        /// <summary>Checks that a connection has no open transaction, and has reached this database.</summary>
        internal Task<Sql> GuardAsync(DbConnection connection, bool mayMove = false)
        {
            return GuardAsync(new Sql(connection) { TimeoutS = StatementTimeoutS }, mayMove);
        }

        internal async Task<Sql> GuardAsync(Sql sql, bool mayMove = false)
        {
            var place = await MustBeOutsideAsync(sql).ConfigureAwait(false);
            var known = identity;
            if (!known.Accepts(place))
            {
                var follows = await HasFailedOverAsync(sql, known, place).ConfigureAwait(false) || mayMove;
                var moved = follows ? await Identity.ReadAsync(sql, Dialect, id => Task.FromResult(IsOwn(id))).ConfigureAwait(false) : null;
                identity = moved != null && IsOwn(moved.Id) ? moved : throw Elsewhere(place);
            }
            sql.TimeoutS = DecideTimeoutS;
            return sql;
        }

        /// <summary>
        /// Lets the cluster check whether the table has gone back in time. The connection must have passed <c>GuardAsync</c>.
        /// </summary>
        internal async Task CheckAsync(TableCheck check, Sql sql)
        {
            sql.TimeoutS = StatementTimeoutS;
            var id = await Identity.ReadIdAsync(sql, Dialect).ConfigureAwait(false);
            Interlocked.Exchange(ref presentId, id);
            await check.RunAsync(Id, Dialect, sql).ConfigureAwait(false);
            hasMoved = false;
        }

        /// <summary>
        /// Records the number as used, in its document's transaction, and returns the id of that transaction. Returns null if
        /// another document has the number, or if the reservation has a tombstone.
        /// </summary>
        internal async Task<string> UseAsync(Sql sql, Row row)
        {
            // Combine the INSERT with the check of the transaction only if the engine reports "open", because ADO.NET cannot
            // say whether a transaction is still open.
            if (givesRows && Dialect.UseAndPlace != "" && Dialect.Verify != "")
            {
                var given = (await sql.QueryAsync(Dialect.UseAndPlace, row).ConfigureAwait(false)).Select(one => new Place(one)).FirstOrDefault();
                if (given?.Transaction == "open" && identity.Accepts(given)) return given.Transaction;
                if (given == null && !await HasRowAsync(sql, row).ConfigureAwait(false)) return null;
                if (given == null) givesRows = false;
            }
            else
            {
                var count = await sql.ExecuteAsync(Dialect.Use, row).ConfigureAwait(false);
                if (count != 1 && !await HasRowAsync(sql, row).ConfigureAwait(false)) return null;
            }
            return await CheckUseAsync(sql, new List<Row> { row }).ConfigureAwait(false);
        }

        /// <summary>
        /// Records many numbers as used, in one statement. It removes from the list the rows that it could not write.
        /// </summary>
        internal async Task<string> UseManyAsync(Sql sql, List<Row> rows)
        {
            if (rows.Count == 1) return await UseAsync(sql, rows[0]).ConfigureAwait(false);
            if (await sql.ExecuteAsync(Sql.WithRows(Dialect.UseMany, rows)).ConfigureAwait(false) != rows.Count)
            {
                await KeepPresentAsync(sql, rows).ConfigureAwait(false);
            }
            return rows.Count == 0 ? null : await CheckUseAsync(sql, rows).ConfigureAwait(false);
        }

        /// <summary>
        /// Records numbers as used in a transaction that the application has begun. Returns the transaction's id, and the epoch
        /// or null. On most servers, that takes one statement.
        /// </summary>
        internal async Task<Tuple<string, Epoch>> UseInEpochAsync(Sql sql, List<Row> rows)
        {
            if (!hasEpoch) return Tuple.Create(await UseManyAsync(sql, rows).ConfigureAwait(false), (Epoch)null);
            // MariaDB's ODBC driver crashes the process if an INSERT without parameters gives rows.
            var insert = rows.Count == 1 ? Dialect.Use : Sql.WithRows(Dialect.UseMany, rows, bindsFirst: true);
            var given = returnsEpoch ? await sql.QueryAsync(insert + " " + Dialect.ReturningEpoch, rows[0]).ConfigureAwait(false) : null;
            var count = given?.Count ?? await sql.ExecuteAsync(insert, rows[0]).ConfigureAwait(false);
            if (count != rows.Count) await KeepPresentAsync(sql, rows).ConfigureAwait(false);
            if (rows.Count == 0) return Tuple.Create((string)null, (Epoch)null);

            var returned = given?.FirstOrDefault();
            if (returned == null) returnsEpoch = false;
            var columns = returned ?? await ReadEpochAsync(sql).ConfigureAwait(false);
            var place = new Place(columns);
            // An INSERT with autocommit shows the id of a transaction too. Only the word "open", or the provider, proves a BEGIN.
            var isProven = returned == null || place.Transaction == "open"
                || (place.Transaction != "none" && HeldConnection.IsKnownOpen(sql.Transaction));
            return Tuple.Create(await CheckUseAsync(sql, rows, isProven ? place : null).ConfigureAwait(false), Epoch.Of(columns));
        }

        /// <summary>
        /// Removes from the list the rows that the table lacks. All rows belong to one counter. The read may be dirty, so call
        /// it only in the holder's transaction, or after a reported COMMIT.
        /// </summary>
        internal async Task KeepPresentAsync(Sql sql, List<Row> rows)
        {
            var found = await sql.QueryAsync(Sql.WithRows(Dialect.ListRows, rows)).ConfigureAwait(false);
            var used = new HashSet<string>(found.Where(one => Sql.Whole(one[2]) == 0).Select(KeyOf));
            rows.RemoveAll(row => !used.Contains(KeyOf(row)));
        }

        /// <summary>Returns a function that says whether the table still has every COMMIT since the epoch of a draw.</summary>
        internal async Task<Func<Epoch, bool>> ReadIntactAsync(Sql sql)
        {
            // The id differs if the last check has found the table emptied.
            if (!hasEpoch || Interlocked.Read(ref presentId) != Id) return draw => false;
            var now = Epoch.Of(await ReadEpochAsync(sql).ConfigureAwait(false));
            var recoveredUs = Dialect.Recovered == "" ? 0 : await sql.CountAsync(Dialect.Recovered).ConfigureAwait(false);
            return draw => draw != null && draw.HasLostNothingUntil(now, recoveredUs);
        }

        /// <summary>
        /// Returns true if the transaction that has read this epoch is certainly still open. It serves engines without
        /// transaction ids.
        /// </summary>
        internal async Task<bool> HasLastedAsync(Sql sql, Epoch epoch)
        {
            if (epoch == null || !epoch.CountsRollbacks) return false;
            var columns = await ReadEpochAsync(sql).ConfigureAwait(false);
            return epoch.HasNoRollbackUntil(Epoch.Of(columns))
                && await new Place(columns).IsInsideAsync(sql, Dialect).ConfigureAwait(false) == true;
        }

        private async Task<object[]> ReadEpochAsync(Sql sql) => (await sql.QueryAsync(Dialect.Epoch).ConfigureAwait(false))[0];

        /// <summary>
        /// Deletes the rows of numbers in their holder's transaction. Call it only if the holder will never commit these
        /// numbers.
        /// </summary>
        internal Task DeleteRowsAsync(Sql sql, List<Row> rows)
        {
            return rows.Count == 1 ? sql.ExecuteAsync(Dialect.DeleteRow, rows[0]) : sql.ExecuteAsync(Sql.WithRows(Dialect.DeleteRows, rows));
        }

        /// <summary>
        /// Returns the values of these rows that no transaction has committed. Only their holder may call it, after its
        /// transaction. The last row gets a tombstone, and a read that sees this tombstone is recent enough for the other rows.
        /// </summary>
        internal async Task<HashSet<string>> UnusedOfAsync(Sql sql, List<Row> rows)
        {
            var unused = new HashSet<string>();
            if (await DecideAsync(sql, rows.Last(), true).ConfigureAwait(false) != Outcome.Aborted) return unused;
            var found = await sql.QueryAsync(Sql.WithRows(Dialect.ListRows, rows)).ConfigureAwait(false);
            var isFresh = DatabaseServer.IsFile(Dialect) || found.Select(KeyOf).Contains(KeyOf(rows.Last()));
            if (isFresh) unused.UnionWith(rows.Select(row => row.Value));
            unused.ExceptWith(found.Where(one => Sql.Whole(one[2]) == 0).Select(one => Sql.Text(one[0])));
            return unused;
        }

        private static string KeyOf(Row row) => row.Value + " " + Sql.Text(row.Reservation);

        private static string KeyOf(object[] listed) => Sql.Text(listed[0]) + " " + Sql.Text(Sql.Whole(listed[1]));

        private async Task<string> CheckUseAsync(Sql sql, List<Row> inserted, Place place = null)
        {
            place = place ?? await Place.ReadAsync(sql, Dialect).ConfigureAwait(false);
            var known = identity;
            var isHome = known.Accepts(place) || await HasFailedOverAsync(sql, known, place).ConfigureAwait(false);
            if (isHome && await place.IsInsideAsync(sql, Dialect).ConfigureAwait(false) != false)
            {
                if (!known.Accepts(place)) await Identity.AdoptServerAsync(sql, Dialect, place, inserted[0]).ConfigureAwait(false);
                return place.Transaction;
            }
            await DeleteRowsAsync(sql, inserted).ConfigureAwait(false);
            throw isHome ? Mistake.NotInTransaction() : Elsewhere(place);
        }

        /// <summary>Returns true if the number has its row. Only the holder may call it, because the read can be dirty.</summary>
        internal async Task<bool> HasRowAsync(Sql sql, Row row)
        {
            return await sql.CountAsync(Dialect.HasRow, row).ConfigureAwait(false) > 0;
        }

        /// <summary>
        /// Checks, just before the holder's COMMIT, whether the row is still in the transaction. The result is null if the
        /// engine must not be asked now. Some engines also return the id of the transaction.
        /// </summary>
        internal async Task<Tuple<bool?, string>> KeepsRowAsync(Sql sql, Row row)
        {
            var columns = (await sql.QueryAsync(Dialect.KeepsRow, row).ConfigureAwait(false))[0];
            var count = Sql.Whole(columns[0]);
            return Tuple.Create(count < 0 ? (bool?)null : count > 0, columns.Skip(1).Select(Sql.Text).FirstOrDefault());
        }

        /// <summary>
        /// Returns the outcome for a holder whose transaction has ended. It leaves no tombstone, because the row can no longer
        /// arrive late.
        /// </summary>
        internal async Task<Outcome?> DecideEndedAsync(Sql sql, Row row, bool isCommitted)
        {
            // Only the holder's own connection may trust this read, which could be dirty on another one.
            if (isCommitted && await HasRowAsync(sql, row).ConfigureAwait(false)) return Outcome.Used;
            var outcome = await DecideAsync(sql, row, true).ConfigureAwait(false);
            var hasTombstone = outcome != null && outcome != Outcome.Used && !DatabaseServer.IsFile(Dialect);
            if (hasTombstone) await sql.TryAsync(Dialect.DeleteRow, row).ConfigureAwait(false);
            return outcome;
        }

        /// <summary>
        /// Returns the outcome of a reservation, which only a committed row or tombstone decides. While the holder's
        /// transaction is open, it returns null or throws a <see cref="DbException"/>. With <paramref name="hasEnded"/>, the
        /// caller is the holder, and will not commit the row.
        /// </summary>
        internal async Task<Outcome?> DecideAsync(Sql sql, Row row, bool hasEnded = false)
        {
            var rows = await sql.QueryAsync(Dialect.ReadRow, row).ConfigureAwait(false);
            if (rows.Count == 0)
            {
                if (hasEnded && DatabaseServer.IsFile(Dialect)) return await OutcomeOfUncommittedAsync(sql, row).ConfigureAwait(false);
                // A holder needs no such check, because it has just written on this server.
                if (!hasEnded) await DatabaseServer.MustBeWritableAsync(sql, Dialect).ConfigureAwait(false);
                var failure = await sql.TryAsync(Dialect.Tombstone, row).ConfigureAwait(false);
                rows = await sql.QueryAsync(Dialect.ReadRow, row).ConfigureAwait(false);
                if (rows.Count == 0) return failure == null ? (Outcome?)null : throw failure;
            }
            var place = new Place(rows[0].Skip(1));
            if (!identity.Accepts(place)) throw Elsewhere(place);
            return Sql.Whole(rows[0][0]) == 0 ? Outcome.Used : await OutcomeOfUncommittedAsync(sql, row).ConfigureAwait(false);
        }

        private async Task<Outcome> OutcomeOfUncommittedAsync(Sql sql, Row row)
        {
            var others = await sql.QueryAsync(Dialect.ReadUsed, row).ConfigureAwait(false);
            return others.Count > 0 ? Outcome.UsedByAnother : Outcome.Aborted;
        }

        /// <summary>
        /// Returns each counter that has old rows, with its largest number. That row is kept, because emergency mode continues
        /// from it.
        /// </summary>
        internal async Task<Row[]> ListOldAsync(Sql sql, long beforeMs)
        {
            sql.TimeoutS = StatementTimeoutS;
            var rows = await sql.QueryAsync(Dialect.ListCounters, new Row { ReservedMs = beforeMs }).ConfigureAwait(false);
            return rows.Select(row => new Row { Counter = Sql.Text(row[0]), Value = Sql.Text(row[1]), ReservedMs = beforeMs })
                .Where(row => !row.Counter.StartsWith("#", StringComparison.Ordinal))
                .ToArray();
        }

        /// <summary>
        /// Deletes one batch of old rows of used numbers below <paramref name="largest"/>. Returns false if there were none.
        /// </summary>
        internal async Task<bool> PruneAsync(Sql sql, Row largest)
        {
            sql.TimeoutS = StatementTimeoutS;
            var bound = Sql.Text((await sql.QueryAsync(Dialect.PruneBound, largest).ConfigureAwait(false))[0][0]);
            if (bound == "#") return false;
            await DatabaseServer.MustBeWritableAsync(sql, Dialect).ConfigureAwait(false);
            var last = new Row { Counter = largest.Counter, Value = bound, ReservedMs = largest.ReservedMs };
            return await sql.ExecuteAsync(Dialect.Prune, last).ConfigureAwait(false) != 0;
        }

        /// <summary>
        /// Returns true if the connection has reached this same table on another server. Another thread may replace the
        /// identity meanwhile.
        /// </summary>
        private async Task<bool> HasFailedOverAsync(Sql sql, Identity known, Place place)
        {
            if (!known.IsOtherServer(place) || !IsOwn(await Identity.ReadIdAsync(sql, Dialect).ConfigureAwait(false))) return false;
            hasMoved = true;
            return true;
        }

        private bool IsOwn(long id) => id == Id || id == Interlocked.Read(ref presentId);

        private async Task<Sql> OpenAsync(DbConnection connection, TableCheck check)
        {
            var sql = new Sql(connection) { TimeoutS = StatementTimeoutS };
            Dialect = await DetectAsync(sql).ConfigureAwait(false);
            if (Dialect.Detect == "")
            {
                // Detect the dialect again, so that a temporary error does not select the generic dialect, which has no safety
                // checks.
                await Identity.CreateAsync(sql, Dialect).ConfigureAwait(false);
                Dialect = await DetectAsync(sql).ConfigureAwait(false);
            }
            await MustBeOutsideAsync(sql).ConfigureAwait(false);
            await Identity.CreateAsync(sql, Dialect).ConfigureAwait(false);
            if (Dialect.IsUnsafe != "" && await sql.CountAsync(Dialect.IsUnsafe).ConfigureAwait(false) > 0)
            {
                throw Mistake.NotTransactional();
            }
            try
            {
                hasEpoch = Dialect.Epoch != "" && Epoch.Of(await ReadEpochAsync(sql).ConfigureAwait(false)) != null;
                returnsEpoch = hasEpoch && Dialect.ReturningEpoch != ""
                    && (Dialect.IsPlain == "" || await sql.CountAsync(Dialect.IsPlain).ConfigureAwait(false) == 1);
            }
            catch (DbException)
            {
                // This server refuses to report the epoch, so the draws work without one.
            }
            var isChecked = false;
            identity = await Identity.ReadAsync(sql, Dialect, async id =>
            {
                if (check != null) isChecked = await check.RunAsync(id, Dialect, sql, "otherServer").ConfigureAwait(false) == CheckResult.Checked;
                return isChecked;
            }).ConfigureAwait(false);
            Id = presentId = identity.Id;
            if (check != null && !isChecked && await check.IsCopyAsync(Id, Dialect, sql).ConfigureAwait(false))
            {
                throw Mistake.OriginalInUse(Id.ToString(CultureInfo.InvariantCulture));
            }
            return sql;
        }

        private static async Task<Dialect> DetectAsync(Sql sql)
        {
            foreach (var dialect in Dialect.All.Where(one => one.Detect != ""))
            {
                try
                {
                    if (await sql.CountAsync(dialect.Detect).ConfigureAwait(false) == 1) return dialect;
                }
                catch (DbException)
                {
                    // The statement has failed, so the database has another engine.
                }
            }
            return Dialect.All.Last();
        }

        private async Task<Place> MustBeOutsideAsync(Sql sql)
        {
            var place = await Place.ReadAsync(sql, Dialect).ConfigureAwait(false);
            if (await place.IsInsideAsync(sql, Dialect).ConfigureAwait(false) == true) throw Mistake.SharedConnection();
            // With the generic dialect, or with autocommit off, run each statement in its own transaction, so that no read is
            // dirty or stale.
            sql.CommitsEach = Dialect.Detect == ""
                || (Dialect.ReadAutocommit != "" && await sql.CountAsync(Dialect.ReadAutocommit).ConfigureAwait(false) == 0);
            return place;
        }

        private async Task BorrowAsync(Func<DbConnection, bool, Task<Sql>> guard, Func<Sql, Task> work)
        {
            var connection = connect();
            var wasOpen = connection.State != ConnectionState.Closed;
            var isOwn = true;
            await OpenedAsync(connection).ConfigureAwait(false);
            try
            {
                Sql sql;
                try
                {
                    sql = await guard(connection, wasOpen).ConfigureAwait(false);
                }
                catch (InvalidOperationException error) when (wasOpen && connection.State != ConnectionState.Closed)
                {
                    // Most providers refuse a command without the transaction that its connection is in.
                    throw Mistake.SharedConnection(cause: error);
                }
                await work(sql).ConfigureAwait(false);
            }
            catch (TrancaException error) when (error.Code == "sharedConnection")
            {
                isOwn = !wasOpen;
                throw;
            }
            finally
            {
                if (isOwn) connection.Dispose();
            }
        }

        private static async Task<DbConnection> OpenedAsync(DbConnection connection)
        {
            try
            {
                if (connection.State == ConnectionState.Closed) await connection.OpenAsync().ConfigureAwait(false);
                return connection;
            }
            catch
            {
                connection.Dispose();
                throw;
            }
        }

        private TrancaException Elsewhere(Place place)
        {
            return Mistake.WrongDatabase("this connection is at " + place + ", and the numbers belong to " + Place);
        }
    }
}
