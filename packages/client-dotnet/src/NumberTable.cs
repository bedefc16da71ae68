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
    /// <summary>What the table says of a reservation.</summary>
    internal enum Outcome
    {
        /// <summary>Its transaction has committed the number.</summary>
        Used,
        /// <summary>Another transaction has committed the number: in emergency mode, before a restore, or after it was returned.</summary>
        UsedByAnother,
        Aborted,
    }

    /// <summary>
    /// The table <c>tranca_numbers</c> in the application's database: the record of which numbers were committed. A used number
    /// has a row with <c>aborted = 0</c>, written in the transaction of its document. A reservation that was not committed gets
    /// a tombstone, <c>aborted = reservation</c>. Both have the same primary key. So the database refuses a tombstone while the
    /// transaction is open, and the row of a transaction that comes after it.
    /// </summary>
    internal sealed class NumberTable
    {
        /// <summary>Oracle and MySQL would wait for an open transaction.</summary>
        private const int DecideTimeoutS = 1;
        private const int StatementTimeoutS = 60;

        private readonly Func<DbConnection> connect;
        private volatile Identity identity;
        /// <summary>False since an INSERT has written its row without giving it.</summary>
        private volatile bool givesRows = true;
        private volatile bool hasMoved;
        private bool hasEpoch;
        /// <summary>Whether the INSERT of a draw can give the epoch.</summary>
        private volatile bool returnsEpoch;
        /// <summary>The id of the table at the last check: a migration may have changed or removed it.</summary>
        private long presentId;

        internal Dialect Dialect { get; private set; }

        /// <summary>Tells this database from others that use the same sequences.</summary>
        internal long Id { get; private set; }

        internal Place Place => identity.Place;

        /// <summary>A connection has reached this table on another server, and no check has followed yet.</summary>
        internal bool HasMoved => hasMoved;

        private NumberTable(Func<DbConnection> connect)
        {
            this.connect = connect ?? throw new ArgumentNullException(nameof(connect));
        }

        /// <summary>The factory of a provider as a source of connections.</summary>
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

        /// <summary>A connection that is opened inside the caller's <c>TransactionScope</c> would join its transaction.</summary>
        internal static Task<T> WithoutContext<T>(Func<Task<T>> work)
        {
            if (ExecutionContext.IsFlowSuppressed()) return Task.Run(work);
            using (ExecutionContext.SuppressFlow()) return Task.Run(work);
        }

        /// <summary>
        /// Finds the dialect, and creates the table if it is missing. Many processes may do that at once. With a
        /// <paramref name="check"/>, the cluster says whether this is the database or a copy.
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
        /// Runs on a connection of the library's own. Call it without the application's context. Work that <paramref name="onlyLooks"/>
        /// for committed rows needs no guard on a newly opened connection: a row proves its COMMIT in any database.
        /// </summary>
        internal Task WithConnectionAsync(Func<Sql, Task> work, bool onlyLooks)
        {
            return BorrowAsync((connection, wasOpen) => onlyLooks && !wasOpen && Dialect.Detect != ""
                ? Task.FromResult(new Sql(connection) { TimeoutS = DecideTimeoutS })
                : GuardAsync(connection, true), work);
        }

        /// <summary>Makes sure that the library may work on a connection: it has no transaction, and is at this database.</summary>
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

        /// <summary>The connection has passed <see cref="GuardAsync(Sql, bool)"/>.</summary>
        internal async Task CheckAsync(TableCheck check, Sql sql)
        {
            sql.TimeoutS = StatementTimeoutS;
            var id = await Identity.ReadIdAsync(sql, Dialect).ConfigureAwait(false);
            Interlocked.Exchange(ref presentId, id);
            await check.RunAsync(Id, Dialect, sql).ConfigureAwait(false);
            hasMoved = false;
        }

        /// <summary>
        /// Records the number as used, in the transaction of its document, and returns the id of that transaction. Null: the
        /// number is on a document, or the reservation has a tombstone.
        /// </summary>
        internal async Task<string> UseAsync(Sql sql, Row row)
        {
            // ADO.NET cannot say whether a transaction lives. So it saves a statement only where the engine says "open".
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

        /// <summary>As <see cref="UseAsync"/>, in one statement. It removes from the list the rows that it has not written.</summary>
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
        /// As <see cref="UseManyAsync"/>, in a transaction that the application has begun. It also gives the epoch, or null. On most
        /// servers, that is one statement.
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

        /// <summary>Removes from these rows of one counter those that the table lacks. Only for their holder, or after a reported COMMIT.</summary>
        internal async Task KeepPresentAsync(Sql sql, List<Row> rows)
        {
            var found = await sql.QueryAsync(Sql.WithRows(Dialect.ListRows, rows)).ConfigureAwait(false);
            var used = new HashSet<string>(found.Where(one => Sql.Whole(one[2]) == 0).Select(KeyOf));
            rows.RemoveAll(row => !used.Contains(KeyOf(row)));
        }

        /// <summary>Gives a test of whether the table has every COMMIT since the epoch of a draw.</summary>
        internal async Task<Func<Epoch, bool>> ReadIntactAsync(Sql sql)
        {
            // The id differs if the last check has found the table emptied.
            if (!hasEpoch || Interlocked.Read(ref presentId) != Id) return draw => false;
            var now = Epoch.Of(await ReadEpochAsync(sql).ConfigureAwait(false));
            var recoveredUs = Dialect.Recovered == "" ? 0 : await sql.CountAsync(Dialect.Recovered).ConfigureAwait(false);
            return draw => draw != null && draw.HasLostNothingUntil(now, recoveredUs);
        }

        /// <summary>For an engine without ids of transactions: whether the one that has read this epoch is proven to be still open.</summary>
        internal async Task<bool> HasLastedAsync(Sql sql, Epoch epoch)
        {
            if (epoch == null || !epoch.CountsRollbacks) return false;
            var columns = await ReadEpochAsync(sql).ConfigureAwait(false);
            return epoch.HasNoRollbackUntil(Epoch.Of(columns))
                && await new Place(columns).IsInsideAsync(sql, Dialect).ConfigureAwait(false) == true;
        }

        private async Task<object[]> ReadEpochAsync(Sql sql) => (await sql.QueryAsync(Dialect.Epoch).ConfigureAwait(false))[0];

        /// <summary>Only for the holder, when it will never commit the rows.</summary>
        internal Task DeleteRowsAsync(Sql sql, List<Row> rows)
        {
            return rows.Count == 1 ? sql.ExecuteAsync(Dialect.DeleteRow, rows[0]) : sql.ExecuteAsync(Sql.WithRows(Dialect.DeleteRows, rows));
        }

        /// <summary>
        /// The values of these rows that no transaction has committed. Only for their holder, after the end of its transaction. The
        /// last row gets a tombstone, and a read that sees it is not too old for the others.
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

        /// <summary>Only the holder may ask, because it can be a dirty read.</summary>
        internal async Task<bool> HasRowAsync(Sql sql, Row row)
        {
            return await sql.CountAsync(Dialect.HasRow, row).ConfigureAwait(false) > 0;
        }

        /// <summary>
        /// Just before the holder's COMMIT: whether no savepoint has taken the row back, or null if that must not be asked now. Some
        /// engines also give the id of the transaction.
        /// </summary>
        internal async Task<Tuple<bool?, string>> KeepsRowAsync(Sql sql, Row row)
        {
            var columns = (await sql.QueryAsync(Dialect.KeepsRow, row).ConfigureAwait(false))[0];
            var count = Sql.Whole(columns[0]);
            return Tuple.Create(count < 0 ? (bool?)null : count > 0, columns.Skip(1).Select(Sql.Text).FirstOrDefault());
        }

        /// <summary>
        /// As <see cref="DecideAsync"/>, for the holder whose transaction has ended. No row can come late: no tombstone stays.
        /// </summary>
        internal async Task<Outcome?> DecideEndedAsync(Sql sql, Row row, bool isCommitted)
        {
            // On another connection, this read could be dirty.
            if (isCommitted && await HasRowAsync(sql, row).ConfigureAwait(false)) return Outcome.Used;
            var outcome = await DecideAsync(sql, row, true).ConfigureAwait(false);
            var hasTombstone = outcome != null && outcome != Outcome.Used && !DatabaseServer.IsFile(Dialect);
            if (hasTombstone) await sql.TryAsync(Dialect.DeleteRow, row).ConfigureAwait(false);
            return outcome;
        }

        /// <summary>
        /// What became of a reservation, whatever its holder does. Only a committed row decides. While the holder's transaction
        /// is open, the result is null or a <see cref="DbException"/>. With <paramref name="hasEnded"/>, the caller is the holder,
        /// and will not commit the row any more.
        /// </summary>
        internal async Task<Outcome?> DecideAsync(Sql sql, Row row, bool hasEnded = false)
        {
            var rows = await sql.QueryAsync(Dialect.ReadRow, row).ConfigureAwait(false);
            if (rows.Count == 0)
            {
                if (hasEnded && DatabaseServer.IsFile(Dialect)) return await OutcomeOfUncommittedAsync(sql, row).ConfigureAwait(false);
                // A holder has just written on this server itself.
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
        /// Each counter that has rows to prune, with its largest number. That stays, because emergency mode counts on from it.
        /// </summary>
        internal async Task<Row[]> ListOldAsync(Sql sql, long beforeMs)
        {
            sql.TimeoutS = StatementTimeoutS;
            var rows = await sql.QueryAsync(Dialect.ListCounters, new Row { ReservedMs = beforeMs }).ConfigureAwait(false);
            return rows.Select(row => new Row { Counter = Sql.Text(row[0]), Value = Sql.Text(row[1]), ReservedMs = beforeMs })
                .Where(row => !row.Counter.StartsWith("#", StringComparison.Ordinal))
                .ToArray();
        }

        /// <summary>Deletes the next rows of used numbers below this one. False: there were none.</summary>
        internal async Task<bool> PruneAsync(Sql sql, Row largest)
        {
            sql.TimeoutS = StatementTimeoutS;
            var bound = Sql.Text((await sql.QueryAsync(Dialect.PruneBound, largest).ConfigureAwait(false))[0][0]);
            if (bound == "#") return false;
            await DatabaseServer.MustBeWritableAsync(sql, Dialect).ConfigureAwait(false);
            var last = new Row { Counter = largest.Counter, Value = bound, ReservedMs = largest.ReservedMs };
            return await sql.ExecuteAsync(Dialect.Prune, last).ConfigureAwait(false) != 0;
        }

        /// <summary>Whether only the server differs, and it has this table. Another thread may replace the identity meanwhile.</summary>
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
                // A passing error must not choose the dialect without guards.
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
                // A server may refuse it.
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
                    // It is another engine.
                }
            }
            return Dialect.All.Last();
        }

        private async Task<Place> MustBeOutsideAsync(Sql sql)
        {
            var place = await Place.ReadAsync(sql, Dialect).ConfigureAwait(false);
            if (await place.IsInsideAsync(sql, Dialect).ConfigureAwait(false) == true) throw Mistake.SharedConnection();
            // Plain SQL cannot keep a read from being dirty.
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
