using System;
using System.Collections.Generic;
using System.Data;
using System.Data.Common;
using System.Globalization;
using System.Linq;
using System.Text.RegularExpressions;
using System.Threading;
using System.Threading.Tasks;
using static System.FormattableString;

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
    /// a tombstone, <c>aborted = reservation</c>. Both have the same primary key. So the database makes a tombstone wait for the
    /// open transaction, and refuses a transaction that comes after it.
    /// </summary>
    internal sealed class NumberTable
    {
        private const string Create = "CREATE TABLE tranca_numbers ("
            + "counter VARCHAR(100) NOT NULL, serial_no VARCHAR(64) NOT NULL, reservation NUMERIC(19) NOT NULL, "
            + "aborted NUMERIC(19) NOT NULL, reserved_ms NUMERIC(19) NOT NULL, "
            + "PRIMARY KEY (counter, serial_no, reservation), UNIQUE (counter, serial_no, aborted))";
        private const string Insert = "INSERT INTO tranca_numbers (counter, serial_no, reservation, aborted, reserved_ms) VALUES ";
        private const string ReadId = "SELECT reservation FROM tranca_numbers WHERE counter = '#database' AND serial_no = '#'";
        /// <summary>A frozen transaction would make a tombstone wait without a limit. ADO.NET counts in seconds.</summary>
        private const int DecideTimeoutS = 1;
        private const int StatementTimeoutS = 60;
        private static readonly Regex Plain = new Regex(@"\A[A-Za-z0-9_./#-]*\z");

        private readonly Func<DbConnection> connect;

        /// <summary>Tells this database from others that use the same sequences.</summary>
        internal long Id { get; private set; }

        private NumberTable(Func<DbConnection> connect)
        {
            this.connect = connect;
        }

        /// <summary>Creates the table if it is missing. Many processes may do that at once.</summary>
        internal static async Task<NumberTable> OpenAsync(Func<DbConnection> connect)
        {
            var table = new NumberTable(connect);
            table.Id = await table.WithConnectionAsync(ReadOrCreateIdAsync).ConfigureAwait(false);
            return table;
        }

        /// <summary>Reads in the application's open transaction. Null: nothing is committed.</summary>
        internal static async Task<Outcome?> ReadAsync(DbTransaction transaction, BoundReservation number)
        {
            var rows = await RunAsync(transaction.Connection, transaction, SelectOf(number), null).ConfigureAwait(false);
            return OutcomeOf(rows, number);
        }

        /// <summary>Records the number as used, in the transaction of its document.</summary>
        internal static Task UseAsync(DbTransaction transaction, BoundReservation number)
        {
            return RunAsync(transaction.Connection, transaction, InsertOf(number, 0), null);
        }

        /// <summary>
        /// Reads on the connection whose transaction has just ended, so a missing row will never come. The read is necessary: a
        /// savepoint may have taken the row back, and PostgreSQL turns the COMMIT of a failed transaction into a rollback.
        /// </summary>
        internal static async Task<Outcome> ReadEndedAsync(DbConnection connection, BoundReservation number)
        {
            var rows = await RunAsync(connection, null, SelectOf(number), null).ConfigureAwait(false);
            return OutcomeOf(rows, number) ?? Outcome.Aborted;
        }

        /// <summary>
        /// Decides what became of a reservation, whatever its holder does. It throws if the holder's transaction is still open,
        /// or the database is away.
        /// </summary>
        internal Task<Outcome> DecideAsync(BoundReservation number)
        {
            return WithConnectionAsync(async connection =>
            {
                var before = OutcomeOf(await RunAloneAsync(connection, SelectOf(number), DecideTimeoutS), number);
                if (before != null) return before.Value;
                try
                {
                    await RunAloneAsync(connection, InsertOf(number, number.Id), DecideTimeoutS);
                    return Outcome.Aborted;
                }
                catch (DbException)
                {
                    // Providers name a violated key in many ways. The row that violated it says the same everywhere.
                    var after = OutcomeOf(await RunAloneAsync(connection, SelectOf(number), DecideTimeoutS), number);
                    if (after == null) throw;
                    return after.Value;
                }
            });
        }

        /// <summary>
        /// Deletes the rows of used numbers that were reserved before this time; all of these must be settled. The largest number
        /// of each counter stays, because emergency mode counts on from it. Tombstones stay, because a process may sleep for any
        /// time.
        /// </summary>
        internal Task PruneAsync(long beforeMs)
        {
            const string used = "aborted = 0 AND reservation > 0";
            const string largest = "SELECT counter, MAX(serial_no) FROM tranca_numbers WHERE " + used + " GROUP BY counter";
            return WithConnectionAsync(async connection =>
            {
                foreach (var row in await RunAloneAsync(connection, largest, StatementTimeoutS))
                {
                    if (((string)row[0]).StartsWith("#", StringComparison.Ordinal)) continue;
                    var older = "counter = " + Literal((string)row[0]) + " AND serial_no < " + Literal((string)row[1]);
                    var delete = Invariant($"DELETE FROM tranca_numbers WHERE {used} AND {older} AND reserved_ms < {beforeMs}");
                    await RunAloneAsync(connection, delete, StatementTimeoutS);
                }
                return true;
            });
        }

        private static async Task<long> ReadOrCreateIdAsync(DbConnection connection)
        {
            // The first six bytes of a GUID are random.
            var newId = 1 + (BitConverter.ToInt64(Guid.NewGuid().ToByteArray(), 0) & 0xFFFFFFFFFFFF);
            DbException failure = null;
            // Each statement fails if another process was quicker. Only the result counts.
            foreach (var sql in new[] { ReadId, Create, Invariant($"{Insert}('#database', '#', {newId}, 0, 0)"), ReadId })
            {
                try
                {
                    var rows = await RunAloneAsync(connection, sql, StatementTimeoutS);
                    if (rows.Count > 0) return Whole(rows[0][0]);
                }
                catch (DbException error)
                {
                    if (sql != ReadId) failure = failure ?? error;
                }
            }
            var why = failure?.Message ?? "it has no row #database";
            throw new TrancaException("database", "The table tranca_numbers cannot be read or created: " + why, failure);
        }

        private static string SelectOf(BoundReservation number)
        {
            var place = "counter = " + Literal(number.Counter) + " AND serial_no = " + Literal(number.Value);
            return Invariant($"SELECT reservation, aborted FROM tranca_numbers WHERE {place} AND aborted IN (0, {number.Id})");
        }

        private static Outcome? OutcomeOf(List<object[]> rows, BoundReservation number)
        {
            if (rows.Count == 0) return null;
            var used = rows.FirstOrDefault(row => Whole(row[1]) == 0);
            if (used == null) return Outcome.Aborted;
            return Whole(used[0]) == number.Id ? Outcome.Used : Outcome.UsedByAnother;
        }

        private static string InsertOf(BoundReservation number, long aborted)
        {
            return Invariant($"{Insert}({Literal(number.Counter)}, {Literal(number.Value)}, {number.Id}, {aborted}, {number.ReservedMs})");
        }

        /// <summary>Placeholders differ from provider to provider. So values are literals, which must need no escaping.</summary>
        private static string Literal(string text)
        {
            if (Plain.IsMatch(text)) return "'" + text + "'";
            throw new TrancaException("invalid", "tranca_numbers: '" + text + "', expected only A-Z, a-z, 0-9 and _./#-");
        }

        private static long Whole(object value)
        {
            return Convert.ToInt64(value, CultureInfo.InvariantCulture);
        }

        /// <summary>
        /// Runs on the thread pool, without the caller's context. A connection that is opened inside the caller's
        /// <c>TransactionScope</c> would join its transaction, and see rows that are not committed.
        /// </summary>
        private Task<T> WithConnectionAsync<T>(Func<DbConnection, Task<T>> work)
        {
            Func<Task<T>> run = async () =>
            {
                using (var connection = connect())
                {
                    if (connection.State == ConnectionState.Closed) await connection.OpenAsync();
                    return await work(connection);
                }
            };
            if (ExecutionContext.IsFlowSuppressed()) return Task.Run(run);
            using (ExecutionContext.SuppressFlow()) return Task.Run(run);
        }

        /// <summary>One statement as a whole transaction. A pool may keep an earlier user's level, with dirty reads.</summary>
        private static async Task<List<object[]>> RunAloneAsync(DbConnection connection, string sql, int timeoutS)
        {
            using (var transaction = connection.BeginTransaction(IsolationLevel.ReadCommitted))
            {
                var rows = await RunAsync(connection, transaction, sql, timeoutS);
                transaction.Commit();
                return rows;
            }
        }

        private static async Task<List<object[]>> RunAsync(
            DbConnection connection, DbTransaction transaction, string sql, int? timeoutS)
        {
            var rows = new List<object[]>();
            using (var command = connection.CreateCommand())
            {
                command.Transaction = transaction;
                command.CommandText = sql;
                if (timeoutS != null) command.CommandTimeout = timeoutS.Value;
                if (!sql.StartsWith("SELECT", StringComparison.Ordinal))
                {
                    await command.ExecuteNonQueryAsync().ConfigureAwait(false);
                    return rows;
                }
                using (var reader = await command.ExecuteReaderAsync().ConfigureAwait(false))
                {
                    while (await reader.ReadAsync().ConfigureAwait(false))
                    {
                        rows.Add(new object[reader.FieldCount]);
                        reader.GetValues(rows[rows.Count - 1]);
                    }
                }
            }
            return rows;
        }
    }
}
