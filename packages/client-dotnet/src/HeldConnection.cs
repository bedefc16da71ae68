using System;
using System.Data;
using System.Data.Common;
using System.Linq;
using System.Runtime.CompilerServices;
using System.Threading;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// The application's connection on which a number was drawn. The caller may still hold it when it settles the number, and
    /// it may be the last one of the pool. While it has not been closed, ADO.NET gives it to no other user.
    /// </summary>
    internal sealed class HeldConnection
    {
        private const int TimeoutS = 1;
        private const string Odbc = "OdbcTransaction";
        private const string Npgsql = "NpgsqlTransaction";
        /// <summary>These providers refuse a command that does not name the open transaction of its connection.</summary>
        private static readonly string[] Strict = { Odbc, "SqlTransaction", "MySqlTransaction", "SqliteTransaction" };
        private static readonly ConditionalWeakTable<DbConnection, StrongBox<int>> StateChanges =
            new ConditionalWeakTable<DbConnection, StrongBox<int>>();

        private readonly DbConnection connection;
        private readonly DbTransaction transaction;
        private readonly StrongBox<int> changes;
        private readonly int changesAtDraw;

        internal HeldConnection(DbConnection connection, DbTransaction transaction)
        {
            this.connection = connection;
            this.transaction = transaction;
            changes = StateChanges.GetValue(connection, CountChanges);
            changesAtDraw = Volatile.Read(ref changes.Value);
        }

        /// <summary>
        /// Returns true if the provider proves that the transaction is open, so that its last statement did not commit by
        /// itself.
        /// </summary>
        internal static bool IsKnownOpen(DbTransaction transaction)
        {
            var provider = transaction.GetType().Name;
            try
            {
                // Npgsql gives the isolation level only while the server reports a transaction.
                if (provider == Npgsql) return transaction.IsolationLevel != IsolationLevel.Unspecified;
                // ODBC keeps autocommit off until its transaction object ends.
                return provider == Odbc && transaction.Connection != null;
            }
            catch (InvalidOperationException)
            {
                return false;
            }
        }

        /// <summary>
        /// Runs the work if the connection has stayed open since the draw, and its transaction has ended. The statements block,
        /// because the caller may use the connection again as soon as this call returns.
        /// </summary>
        internal void TryRun(Func<Sql, Task> work)
        {
            try
            {
                lock (changes)
                {
                    if (IsFree()) work(new Sql(connection) { TimeoutS = TimeoutS, Blocks = true }).GetAwaiter().GetResult();
                }
            }
            catch (Exception)
            {
                // The settler tries again on another connection, and reports an error there.
            }
        }

        private bool IsFree()
        {
            if (Volatile.Read(ref changes.Value) != changesAtDraw || connection.State != ConnectionState.Open) return false;
            var provider = transaction.GetType().Name;
            // Npgsql uses the same object for the next transaction of an open connection.
            return provider == Npgsql ? !IsKnownOpen(transaction) : Strict.Contains(provider) && transaction.Connection == null;
        }

        private static StrongBox<int> CountChanges(DbConnection connection)
        {
            var count = new StrongBox<int>();
            connection.StateChange += (sender, change) => Interlocked.Increment(ref count.Value);
            return count;
        }
    }
}
