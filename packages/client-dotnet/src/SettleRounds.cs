using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;
using static System.FormattableString;

namespace Tranca
{
    /// <summary>
    /// The settler's background work. Each round settles the numbers that the cluster lists as in doubt, and checks or prunes
    /// the table when that is due.
    /// </summary>
    internal sealed class SettleRounds
    {
        /// <summary>The owner that the cluster's lists show for the numbers that a round has settled.</summary>
        private const string Owner = "settler";

        private readonly ICaller caller;
        private readonly NumberTable table;
        private readonly TableCheck check;
        private readonly SettlerConnection connection;
        private readonly SettleQueue queue;
        private readonly Stopwatch clock = Stopwatch.StartNew();
        private readonly SemaphoreSlim roundTurn = new SemaphoreSlim(1);
        private readonly TaskCompletionSource<bool> firstRound =
            new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        /// <summary>The time of the last attempt for each number in doubt, by its id. A round begins with the oldest.</summary>
        private Dictionary<long, long> triedMs = new Dictionary<long, long>();
        private TimeSpan pruneAt = TimeSpan.FromMilliseconds(Tuning.FirstPruneMs);

        internal SettleRounds(ICaller caller, NumberTable table, TableCheck check, SettlerConnection connection, SettleQueue queue)
        {
            this.caller = caller;
            this.table = table;
            this.check = check;
            this.connection = connection;
            this.queue = queue;
        }

        /// <summary>Runs one round after another, until the client or the settler ends.</summary>
        internal async Task<bool> RunAsync()
        {
            while (!queue.IsStopped && !caller.HasEnded)
            {
                await queue.TryAsync(RoundAsync).ConfigureAwait(false);
                firstRound.TrySetResult(true);
                await Task.Delay(Tuning.RoundMs).ConfigureAwait(false);
            }
            return true;
        }

        /// <summary>
        /// Waits briefly for the first round. Otherwise a short program would never settle the numbers of its previous run.
        /// </summary>
        internal Task WaitForFirstRoundAsync() => Task.WhenAny(firstRound.Task, Task.Delay(Tuning.RoundMs));

        /// <summary>Settles the numbers in doubt that the table can decide now. Returns how many stay in doubt.</summary>
        internal async Task<int> RoundAsync()
        {
            await roundTurn.WaitAsync().ConfigureAwait(false);
            try
            {
                var path = Invariant($"/v1/ops/sequence.inDoubt?database={table.Id}&limit={Tuning.PageMax}");
                var doubts = new List<SettleJob>();
                var left = 0;
                JObject page = null;
                do
                {
                    var after = page == null ? "" : Invariant($"&after={(long)page["next"]}");
                    page = await caller.SendAsync(new Request(HttpMethod.Get, path + after) { Renews = false }).ConfigureAwait(false);
                    foreach (var doubt in page["numbers"])
                    {
                        doubts.Add(new SettleJob(new BoundReservation(caller, Owner, doubt), doubt["session"] + " " + doubt["owner"]));
                    }
                    left += doubts.Count;
                    doubts = doubts.OrderBy(TriedMs).Take(Tuning.QueueMax).ToList();
                    left -= doubts.Count;
                }
                while ((long?)page["next"] != null);
                var isDue = await check.NoteAsync(table.Id, table.Dialect, page).ConfigureAwait(false) || table.HasMoved;
                queue.Retry();
                left += await SettleDoubtsAsync(doubts).ConfigureAwait(false);
                await queue.TryAsync(() => ConfirmUnprovenAsync(page["unproven"])).ConfigureAwait(false);
                if (isDue && !queue.IsStopped)
                {
                    Func<Task> checkTable = () => connection.WithConnectionAsync(sql => table.CheckAsync(check, sql));
                    await queue.TryAsync(checkTable, error => check.ReportFailure(table.Id, error)).ConfigureAwait(false);
                }
                var settledBeforeMs = (long?)page["settledBeforeMs"];
                if (settledBeforeMs != null && clock.Elapsed >= pruneAt)
                {
                    pruneAt = clock.Elapsed + TimeSpan.FromMilliseconds(Tuning.PruneMs);
                    await PruneAsync(settledBeforeMs.Value - Tuning.RowRetentionMs).ConfigureAwait(false);
                }
                return left;
            }
            finally
            {
                roundTurn.Release();
            }
        }

        /// <summary>
        /// Confirms the numbers whose holders have reported a COMMIT without proof, if their rows exist. Only a person can
        /// decide about a missing row.
        /// </summary>
        private async Task ConfirmUnprovenAsync(JToken doubts)
        {
            if (doubts == null) return;
            var jobs = doubts.Select(doubt => new SettleJob(new BoundReservation(caller, Owner, doubt), "")).ToList();
            await connection.WithConnectionAsync(sql => queue.DecidePresentAsync(sql, jobs), true).ConfigureAwait(false);
            foreach (var job in jobs.Where(one => one.Outcome != null)) await queue.ReportAsync(job).ConfigureAwait(false);
        }

        private long TriedMs(SettleJob job)
        {
            return triedMs.TryGetValue(job.Number.Row.Reservation, out var ms) ? ms : -1;
        }

        private async Task<int> SettleDoubtsAsync(List<SettleJob> doubts)
        {
            var untried = new Queue<SettleJob>(doubts);
            var pending = doubts.GroupBy(job => job.Holder).ToDictionary(group => group.Key, group => 0);
            SettleJob last = null;
            Func<SettleJob> next = () =>
            {
                if (last != null && last.Outcome == null) pending[last.Holder]++;
                last = null;
                while (last == null && untried.Count > 0)
                {
                    var job = untried.Dequeue();
                    if (pending[job.Holder] < Tuning.BlockedMax) last = job;
                }
                if (last != null) triedMs[last.Number.Row.Reservation] = clock.ElapsedMilliseconds;
                return last;
            };
            while (untried.Count > 0 && !queue.IsStopped)
            {
                var batch = await queue.DecideAsync(next).ConfigureAwait(false);
                if (batch.Count == 0) break;
                foreach (var job in batch) await queue.ReportAsync(job).ConfigureAwait(false);
            }
            var open = doubts.Where(job => job.Outcome == null).ToList();
            triedMs = open.ToDictionary(job => job.Number.Row.Reservation, TriedMs);
            return open.Count;
        }

        private async Task PruneAsync(long beforeMs)
        {
            Row[] counters = null;
            await connection.WithConnectionAsync(async sql => counters = await table.ListOldAsync(sql, beforeMs)).ConfigureAwait(false);
            foreach (var largest in counters)
            {
                for (var hasMore = true; hasMore && !queue.IsStopped;)
                {
                    await connection.WithConnectionAsync(async sql => hasMore = await table.PruneAsync(sql, largest)).ConfigureAwait(false);
                }
            }
        }
    }
}
