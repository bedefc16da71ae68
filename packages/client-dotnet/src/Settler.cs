using System;
using System.Data.Common;
using System.Diagnostics;
using System.Net.Http;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;
using static System.FormattableString;

namespace Tranca
{
    /// <summary>
    /// Settles the numbers of one database by what its table says. In the background it also settles those of lost holders, and
    /// prunes the table. Every living client runs one.
    /// </summary>
    internal sealed class Settler
    {
        private const int Page = 1000;
        /// <summary>Who settles, as the cluster's lists show it.</summary>
        private const string Owner = "settler";
        private static readonly TimeSpan Round = TimeSpan.FromSeconds(2);
        /// <summary>A cluster that is restored from a backup asks again about reservations of that time.</summary>
        private static readonly TimeSpan Kept = TimeSpan.FromDays(90);

        private readonly Caller caller;
        private readonly NumberTable table;
        private readonly Action<Exception> onError;
        private readonly Stopwatch clock = Stopwatch.StartNew();
        private TimeSpan pruneAt = TimeSpan.FromHours(1);
        private volatile bool isStopped;

        internal Settler(Caller caller, NumberTable table, Action<Exception> onError)
        {
            this.caller = caller;
            this.table = table;
            this.onError = onError;
        }

        /// <summary>Begins with a round, and goes on until the session ends.</summary>
        internal async Task RunAsync()
        {
            while (!isStopped && !caller.HasEnded)
            {
                try
                {
                    await RoundAsync().ConfigureAwait(false);
                }
                catch (Exception error)
                {
                    Fail(error);
                }
                await Task.Delay(Round).ConfigureAwait(false);
            }
        }

        internal void Stop()
        {
            isStopped = true;
        }

        /// <summary>
        /// The result is the database's word: if the cluster does not hear it now, a later round reports it.
        /// <paramref name="ended"/> is the connection on which the transaction has ended without an error, or null.
        /// </summary>
        internal async Task<Settlement> SettleAsync(BoundReservation number, DbConnection ended)
        {
            Outcome? outcome = null;
            try
            {
                var reading = ended == null ? table.DecideAsync(number) : NumberTable.ReadEndedAsync(ended, number);
                outcome = await reading.ConfigureAwait(false);
                await number.ReportAsync(outcome.Value, table.Id).ConfigureAwait(false);
            }
            catch (Exception error)
            {
                Fail(error);
            }
            if (outcome == null) return Settlement.Pending;
            return outcome == Outcome.Used ? Settlement.Confirmed : Settlement.Returned;
        }

        /// <summary>Settles all doubts that can be settled now. Returns how many stay.</summary>
        internal async Task<int> RoundAsync()
        {
            var path = Invariant($"/v1/ops/sequence.inDoubt?database={table.Id}&limit={Page}");
            var left = 0;
            JObject page = null;
            do
            {
                var after = page == null ? "" : Invariant($"&after={(long)page["next"]}");
                page = await caller.SendAsync(new Request(HttpMethod.Get, path + after)).ConfigureAwait(false);
                foreach (var doubt in page["numbers"])
                {
                    // A cluster before level 4 ignores the filter.
                    if ((long?)doubt["database"] != table.Id) continue;
                    var number = new BoundReservation(caller, Owner, doubt);
                    if (isStopped || await SettleAsync(number, null).ConfigureAwait(false) == Settlement.Pending) left++;
                }
            }
            while ((long?)page["next"] != null);
            await MaybePruneAsync((long?)page["settledBeforeMs"]).ConfigureAwait(false);
            return left;
        }

        private Task MaybePruneAsync(long? settledBeforeMs)
        {
            lock (clock)
            {
                if (settledBeforeMs == null || clock.Elapsed < pruneAt) return Task.CompletedTask;
                pruneAt = clock.Elapsed + TimeSpan.FromDays(1);
            }
            return table.PruneAsync(settledBeforeMs.Value - (long)Kept.TotalMilliseconds);
        }

        private void Fail(Exception error)
        {
            if (isStopped || (error as TrancaException)?.Code == "closed") return;
            try
            {
                onError(error);
            }
            catch (Exception)
            {
                // A broken log must not fail a transaction that has committed.
            }
        }
    }
}
