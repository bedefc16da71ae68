using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Data;
using System.Data.Common;
using System.Threading;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>Draws a number in the transaction of <c>Numbers.TransactionAsync</c>. The first draw defines the width.</summary>
    public delegate Task<DrawnNumber> Draw(Owner owner, string sequence, int width, string company = "", string branch = "");

    /// <summary>
    /// Gapless numbers that commit together with the application's rows. Whatever dies at whatever point, a committed number is
    /// confirmed and an uncommitted one returns. All threads share one object for each database.
    /// </summary>
    /// <example><code>
    /// var numbers = await tranca.NumbersAsync(() => new SqlConnection(settings));
    /// await numbers.TransactionAsync(connection, async (transaction, draw) =>
    ///     InsertOrder(transaction, (await draw(maria, "orders", width: 6)).Text));
    /// </code></example>
    public sealed class Numbers : IDisposable
    {
        /// <summary>How many numbers that are on documents already one draw passes over.</summary>
        private const int SkipsMax = 10000;

        private readonly NumberTable table;
        private readonly Settler settler;
        /// <summary>The transactions that this object has begun and will end.</summary>
        private readonly IDictionary<DbTransaction, Draws> running = new ConcurrentDictionary<DbTransaction, Draws>();

        internal Numbers(Caller caller, NumberTable table, Action<Exception> onError)
        {
            this.table = table;
            settler = new Settler(caller, table, onError);
            _ = settler.RunAsync();
        }

        /// <summary>The id of the database, as the cluster's list of numbers in doubt shows it.</summary>
        public long Database => table.Id;

        /// <summary>
        /// Begins a transaction on an open connection, runs <paramref name="work"/> and commits, or rolls back if it throws. Then
        /// it settles the numbers that were drawn. If the COMMIT throws, <see cref="DrawnNumber.SettleAsync()"/> says whether it
        /// took effect.
        /// </summary>
        public async Task<T> TransactionAsync<T>(
            DbConnection connection, Func<DbTransaction, Draw, Task<T>> work, IsolationLevel? isolation = null)
        {
            var transaction = isolation == null ? connection.BeginTransaction() : connection.BeginTransaction(isolation.Value);
            var draws = running[transaction] = new Draws(this, transaction);
            Draw draw = (owner, sequence, width, company, branch) =>
                draws.NextAsync(owner, Sequence.Of(sequence, width, company, branch), CancellationToken.None);
            // After a failed COMMIT only a tombstone decides: the COMMIT may still be on its way.
            var hasEnded = false;
            try
            {
                T result;
                try
                {
                    result = await work(transaction, draw).ConfigureAwait(false);
                }
                catch
                {
                    await draws.CloseAsync().ConfigureAwait(false);
                    hasEnded = Succeeds(transaction.Rollback);
                    throw;
                }
                await draws.CloseAsync().ConfigureAwait(false);
                transaction.Commit();
                hasEnded = true;
                return result;
            }
            finally
            {
                running.Remove(transaction);
                Succeeds(transaction.Dispose);
                foreach (var number in draws.Unsettled)
                {
                    if (hasEnded && await number.SettleAsync(connection).ConfigureAwait(false) != Settlement.Pending) continue;
                    // The caller's connection may be the last one of the pool, so the caller must not wait for another.
                    _ = number.SettleAsync();
                }
            }
        }

        /// <summary>The same, for work without a result.</summary>
        public Task TransactionAsync(DbConnection connection, Func<DbTransaction, Draw, Task> work, IsolationLevel? isolation = null)
        {
            Func<DbTransaction, Draw, Task<bool>> withResult = async (transaction, draw) =>
            {
                await work(transaction, draw).ConfigureAwait(false);
                return true;
            };
            return TransactionAsync(connection, withResult, isolation);
        }

        /// <summary>
        /// Draws a number in a transaction that the application, or its framework, begins and ends. Call
        /// <see cref="DrawnNumber.SettleAsync()"/> after the end. If this call throws, roll the transaction back. A number that
        /// was drawn after a savepoint is void after a rollback to that savepoint.
        /// </summary>
        /// <exception cref="ArgumentException">The transaction is null, or has ended.</exception>
        public Task<DrawnNumber> DrawAsync(
            DbTransaction transaction, Owner owner, string sequence, int width, string company = "", string branch = "")
        {
            return DrawAsync(transaction, owner, Sequence.Of(sequence, width, company, branch));
        }

        /// <summary>
        /// The same, for any counter and any definition. It also draws in the transaction of <c>TransactionAsync</c>, which then
        /// settles the number. After a cancellation the number returns.
        /// </summary>
        public async Task<DrawnNumber> DrawAsync(
            DbTransaction transaction, Owner owner, Sequence sequence, CancellationToken cancellationToken = default(CancellationToken))
        {
            Draws own;
            if (transaction != null && running.TryGetValue(transaction, out own))
            {
                return await own.NextAsync(owner, sequence, cancellationToken).ConfigureAwait(false);
            }
            var draws = new Draws(this, transaction);
            try
            {
                return await draws.NextAsync(owner, sequence, cancellationToken).ConfigureAwait(false);
            }
            catch
            {
                foreach (var number in draws.Unsettled) _ = number.SettleAsync();
                throw;
            }
        }

        /// <summary>Settles the numbers of lost holders now, as the background does every two seconds. Returns how many stay in doubt.</summary>
        public Task<int> SettleDoubtsAsync()
        {
            return settler.RoundAsync();
        }

        /// <summary>Ends the background work, for example before the pool closes. The end of the session does the same.</summary>
        public void Dispose()
        {
            settler.Stop();
        }

        /// <summary>For steps whose error must not hide the result of the transaction.</summary>
        private static bool Succeeds(Action step)
        {
            try
            {
                step();
                return true;
            }
            catch (Exception error) when (error is DbException || error is InvalidOperationException)
            {
                return false;
            }
        }

        /// <summary>The draws of one transaction. They take turns, because a connection runs one command at a time.</summary>
        private sealed class Draws
        {
            private readonly Numbers numbers;
            private readonly DbTransaction transaction;
            private readonly SemaphoreSlim turn = new SemaphoreSlim(1);
            private volatile bool isClosed;

            /// <summary>The numbers that somebody must settle, also those whose rows could not be written.</summary>
            internal List<DrawnNumber> Unsettled { get; } = new List<DrawnNumber>();

            internal Draws(Numbers numbers, DbTransaction transaction)
            {
                this.numbers = numbers;
                this.transaction = transaction;
            }

            internal async Task<DrawnNumber> NextAsync(Owner owner, Sequence sequence, CancellationToken cancellation)
            {
                await turn.WaitAsync(cancellation).ConfigureAwait(false);
                try
                {
                    if (isClosed || transaction?.Connection == null)
                    {
                        throw new ArgumentException("transaction: it is null or has ended, expected an open transaction");
                    }
                    for (var skips = 0; skips < SkipsMax; skips++)
                    {
                        var number = await owner.ReserveForAsync(numbers.settler, numbers.Database, sequence, cancellation)
                            .ConfigureAwait(false);
                        if (await TryUseAsync(number).ConfigureAwait(false)) return number;
                    }
                    var problem = SkipsMax + " numbers in a row of " + sequence.Name + " are on documents already";
                    throw new TrancaException("database", problem + ": set the counter with tranca sequence set");
                }
                finally
                {
                    turn.Release();
                }
            }

            /// <summary>A draw that the work did not wait for must not write its row after the end, where it would commit alone.</summary>
            internal async Task CloseAsync()
            {
                isClosed = true;
                await turn.WaitAsync().ConfigureAwait(false);
                turn.Release();
            }

            private async Task<bool> TryUseAsync(DrawnNumber number)
            {
                Unsettled.Add(number);
                var outcome = await NumberTable.ReadAsync(transaction, number.Reservation).ConfigureAwait(false);
                if (outcome == null)
                {
                    await NumberTable.UseAsync(transaction, number.Reservation).ConfigureAwait(false);
                    return true;
                }
                // Emergency mode, or a cluster before its restore, has used it; or this process slept and was shut out.
                await number.Reservation.ReportAsync(outcome.Value, numbers.Database).ConfigureAwait(false);
                Unsettled.Remove(number);
                return false;
            }
        }
    }
}
