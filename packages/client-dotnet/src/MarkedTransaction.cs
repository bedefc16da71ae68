using System;
using System.Data;
using System.Data.Common;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// A transaction that the library begins and ends. Some engines roll back the victim of a deadlock, and then accept further
    /// statements. So this class turns autocommit off, and can check whether the transaction is still the same one.
    /// </summary>
    internal sealed class MarkedTransaction
    {
        /// <summary>The code of the warning <c>ER_WARNING_NOT_COMPLETE_ROLLBACK</c> of MariaDB and MySQL.</summary>
        private const int IncompleteRollback = 1196;

        private readonly Dialect dialect;
        private readonly DbConnection connection;
        private bool hadAutocommit;

        internal DbTransaction Transaction { get; }
        internal Sql Sql { get; }

        /// <summary>True after a successful COMMIT or ROLLBACK. A COMMIT that has thrown may still take effect.</summary>
        internal bool HasEnded { get; private set; }

        internal bool IsConnected => connection.State == ConnectionState.Open;

        internal MarkedTransaction(Dialect dialect, DbConnection connection, IsolationLevel? isolation)
        {
            this.dialect = dialect;
            this.connection = connection;
            Transaction = isolation == null ? connection.BeginTransaction() : connection.BeginTransaction(isolation.Value);
            Sql = new Sql(connection, Transaction);
        }

        internal async Task MarkAsync()
        {
            // Turn autocommit off, because some providers only send BEGIN.
            if (dialect.ReadAutocommit != "" && await Sql.CountAsync(dialect.ReadAutocommit).ConfigureAwait(false) != 0)
            {
                hadAutocommit = true;
                await Sql.ExecuteAsync(dialect.AutocommitOff).ConfigureAwait(false);
            }
            if (dialect.Mark != "") await Sql.ExecuteAsync(dialect.Mark).ConfigureAwait(false);
        }

        /// <summary>
        /// Returns false if another transaction has replaced this one. Throws if the transaction accepts no statement.
        /// </summary>
        internal async Task<bool> IsSameAsync(string id)
        {
            if (dialect.Verify != "" && await Sql.TryAsync(dialect.Verify).ConfigureAwait(false) == null) return true;
            var place = await Place.ReadAsync(Sql, dialect).ConfigureAwait(false);
            return dialect.Verify == "" && place.Transaction == id;
        }

        /// <summary>
        /// Returns true if the rollback will leave rows behind, as in a MyISAM table. A document may then keep a number whose
        /// row is gone. It asks before the rollback, because the rollback may close the connection.
        /// </summary>
        internal async Task<bool> WillRollbackBeIncompleteAsync()
        {
            if (dialect.Warnings == "") return false;
            try
            {
                await Sql.ExecuteAsync(dialect.Mark).ConfigureAwait(false);
                await Sql.ExecuteAsync(dialect.RollbackToMark).ConfigureAwait(false);
                var warnings = await Sql.QueryAsync(dialect.Warnings).ConfigureAwait(false);
                return warnings.Exists(warning => Sql.Whole(warning[1]) == IncompleteRollback);
            }
            catch (Exception error) when (Sql.IsFailure(error))
            {
                // Ignore this error, so that the caller gets the original error of the transaction.
                return false;
            }
        }

        internal void Commit()
        {
            Transaction.Commit();
            HasEnded = true;
        }

        internal void Rollback()
        {
            var wasOpen = false;
            Succeeds(() => wasOpen = Transaction.Connection != null);
            HasEnded = Succeeds(Transaction.Rollback);
            // A transaction that the work has ended has no connection, and nothing to roll back.
            if (!HasEnded && wasOpen) Succeeds(connection.Close);
        }

        /// <summary>
        /// Rolls back by closing the connection, so that a task that outlives the work cannot commit a statement by itself.
        /// Returns false if the connection stays open, for example because its autocommit must be restored first.
        /// </summary>
        internal bool TryRollbackByClosing()
        {
            return !hadAutocommit && IsConnected && Succeeds(connection.Close);
        }

        /// <summary>
        /// Restores the connection's autocommit. It ignores errors, which would hide the result of the transaction.
        /// </summary>
        internal async Task CloseAsync()
        {
            Succeeds(Transaction.Dispose);
            if (!hadAutocommit) return;
            try
            {
                // Turning autocommit on would commit a transaction that is still open, so close the connection in that case.
                if (HasEnded) await new Sql(connection).ExecuteAsync(dialect.AutocommitOn).ConfigureAwait(false);
                else connection.Close();
            }
            catch (Exception error) when (Sql.IsFailure(error))
            {
                Succeeds(connection.Close);
            }
        }

        private static bool Succeeds(Action step)
        {
            try
            {
                step();
                return true;
            }
            catch (Exception error) when (Sql.IsFailure(error))
            {
                return false;
            }
        }
    }
}
