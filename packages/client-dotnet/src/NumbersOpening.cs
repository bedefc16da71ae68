using System;
using System.Data.Common;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// Opens the table <c>tranca_numbers</c> as soon as the application's database can be reached, and then starts its settler. Until
    /// then, it tries again in the background, and at each draw.
    /// </summary>
    internal sealed class NumbersOpening
    {
        private static readonly TimeSpan Retry = TimeSpan.FromSeconds(2);

        private readonly ICaller caller;
        private readonly Func<DbConnection> connect;
        private readonly Action<Exception> log;
        private readonly object gate = new object();
        private Task attempt;
        private volatile bool isStopped;

        /// <summary>The open table. This and <see cref="Settler"/> are null until <see cref="OpenAsync"/> has succeeded.</summary>
        internal NumberTable Table { get; private set; }
        internal Settler Settler { get; private set; }

        internal NumbersOpening(ICaller caller, Func<DbConnection> connect, Action<Exception> log)
        {
            this.caller = caller;
            this.connect = connect;
            this.log = log;
        }

        /// <summary>Makes the first attempt. It throws only errors that waiting does not cure, such as a wrong password.</summary>
        internal async Task BeginAsync()
        {
            try
            {
                await OpenAsync().ConfigureAwait(false);
                await Settler.Rounds.WaitForFirstRoundAsync().ConfigureAwait(false);
            }
            catch (Exception error) when (DriverErrors.IsUnreachable(error))
            {
                log(error);
                _ = NumberTable.WithoutContext(RetryAsync);
            }
        }

        /// <summary>Opens the table. If an attempt is running or has succeeded, it returns that attempt.</summary>
        internal Task OpenAsync()
        {
            lock (gate)
            {
                if (attempt == null || attempt.IsFaulted || attempt.IsCanceled) attempt = NumberTable.WithoutContext(TryAsync);
                return attempt;
            }
        }

        internal void Stop()
        {
            lock (gate) isStopped = true;
            Settler?.Stop();
        }

        private async Task<bool> TryAsync()
        {
            var check = new TableCheck(caller, log);
            var table = await NumberTable.OpenAsync(connect, check).ConfigureAwait(false);
            lock (gate)
            {
                Table = table;
                Settler = new Settler(caller, table, check, log);
                if (!isStopped) _ = NumberTable.WithoutContext(Settler.Rounds.RunAsync);
            }
            return true;
        }

        private async Task<bool> RetryAsync()
        {
            for (; ; )
            {
                await Task.Delay(Retry).ConfigureAwait(false);
                if (isStopped || caller.HasEnded) return false;
                try
                {
                    await OpenAsync().ConfigureAwait(false);
                    return true;
                }
                catch (Exception error)
                {
                    log(error);
                }
            }
        }
    }
}
