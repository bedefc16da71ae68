using System;
using System.Diagnostics;
using System.Threading;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// The one database connection that a settler uses at a time. It reports a stall, so that a caller does not wait for a
    /// settler that itself waits for the caller's connection.
    /// </summary>
    internal sealed class SettlerConnection
    {
        private readonly NumberTable table;
        private readonly Stopwatch clock = Stopwatch.StartNew();
        private readonly SemaphoreSlim connectionTurn = new SemaphoreSlim(1);
        /// <summary>The time at which the current statement, or the wait for the pool, began. Negative while the settler is idle.</summary>
        private long stepMs = -1;
        private volatile bool hasConnection;

        internal bool HasConnection => hasConnection;

        internal SettlerConnection(NumberTable table)
        {
            this.table = table;
        }

        /// <summary>Returns true if one statement, or the wait for the pool, has lasted at least this long.</summary>
        internal bool IsStalled(int forMs)
        {
            var sinceMs = Interlocked.Read(ref stepMs);
            return sinceMs >= 0 && clock.ElapsedMilliseconds - sinceMs >= forMs;
        }

        /// <summary>Runs the work on a connection, after all earlier work has ended.</summary>
        internal async Task WithConnectionAsync(Func<Sql, Task> work, bool onlyLooks = false)
        {
            Action step = () => Interlocked.Exchange(ref stepMs, clock.ElapsedMilliseconds);
            await connectionTurn.WaitAsync().ConfigureAwait(false);
            try
            {
                step();
                await table.WithConnectionAsync(sql =>
                {
                    sql.OnStep = step;
                    hasConnection = true;
                    return work(sql);
                }, onlyLooks).ConfigureAwait(false);
            }
            finally
            {
                Interlocked.Exchange(ref stepMs, -1);
                hasConnection = false;
                connectionTurn.Release();
            }
        }
    }
}
