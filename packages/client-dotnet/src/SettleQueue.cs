using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// Looks numbers up in the table, in batches on the settler's connection, and reports each outcome to the cluster.
    /// </summary>
    internal sealed class SettleQueue
    {
        private readonly NumberTable table;
        private readonly TableCheck check;
        private readonly SettlerConnection connection;
        private readonly Action<Exception> onError;
        private readonly Stopwatch clock = Stopwatch.StartNew();
        private readonly Queue<SettleJob> handed = new Queue<SettleJob>();
        /// <summary>The numbers of this process for which the database has not answered. The next round tries them again.</summary>
        private readonly HashSet<DrawnNumber> unanswered = new HashSet<DrawnNumber>();
        private bool isDraining;
        private volatile bool isStopped;

        internal bool IsStopped => isStopped;

        internal SettleQueue(NumberTable table, TableCheck check, SettlerConnection connection, Action<Exception> onError)
        {
            this.table = table;
            this.check = check;
            this.connection = connection;
            this.onError = onError;
        }

        /// <summary>Ends the rounds and the logging of errors. Queued numbers are still settled.</summary>
        internal void Stop()
        {
            isStopped = true;
        }

        /// <summary>Queues a number. The task ends when the attempt to settle it has ended.</summary>
        internal Task Hand(DrawnNumber number)
        {
            var job = new SettleJob(number);
            // The queue may wait for a check or for the database longer than this process lives.
            if (!DatabaseServer.IsFile(table.Dialect)) _ = AnnounceAsync(new[] { job });
            lock (handed)
            {
                if (handed.Count == Tuning.QueueMax) return job.Commit?.AbandonAsync() ?? Task.CompletedTask;
                handed.Enqueue(job);
                if (!isDraining) _ = NumberTable.WithoutContext(DrainAsync);
                isDraining = true;
            }
            return job.Done.Task;
        }

        /// <summary>Queues the numbers again for which the database has not answered.</summary>
        internal void Retry()
        {
            DrawnNumber[] numbers;
            lock (unanswered)
            {
                numbers = unanswered.ToArray();
                unanswered.Clear();
            }
            foreach (var number in numbers) number.SettleLater();
        }

        /// <summary>
        /// Tells the cluster which of the undecided numbers are known to be uncommitted, because this process may end before
        /// the table decides.
        /// </summary>
        internal Task AnnounceAsync(IEnumerable<SettleJob> jobs)
        {
            var ids = new List<long>();
            foreach (var job in jobs.Where(one => one.Outcome == null && one.IsUncommitted && !one.Number.IsAnnounced))
            {
                job.Number.IsAnnounced = true;
                ids.AddRange(job.Number.Companions.Concat(new[] { job.Number }).Select(number => number.Row.Reservation));
            }
            return check.ReportUncommittedAsync(table.Id, ids);
        }

        /// <summary>
        /// Asks the table about one batch of numbers, on one connection. Returns the numbers that it has tried.
        /// </summary>
        internal async Task<List<SettleJob>> DecideAsync(Func<SettleJob> next)
        {
            var batch = new List<SettleJob>();
            var isChecked = false;
            Func<Epoch, bool> isIntact = null;
            await TryAsync(() => connection.WithConnectionAsync(async sql =>
            {
                var endMs = clock.ElapsedMilliseconds + Tuning.BatchMs;
                do
                {
                    var job = next();
                    if (job == null) break;
                    batch.Add(job);
                    await TryAsync(
                        async () => job.Decide(await table.DecideAsync(sql, job.Number.Row, job.IsUncommitted)),
                        error => job.NoteFailure(error, table.Dialect));
                    await FindCauseAsync(sql, job);
                }
                while (clock.ElapsedMilliseconds < endMs);
                if (batch.Any(job => job.NeedsCheck)) await table.CheckAsync(check, sql);
                if (batch.Any(job => job.NeedsCheck && job.Commit != null)) isIntact = await table.ReadIntactAsync(sql);
                isChecked = true;
            }), error =>
            {
                if (batch.Any(job => job.NeedsCheck)) check.ReportFailure(table.Id, error);
            }).ConfigureAwait(false);
            foreach (var job in batch.Where(one => one.NeedsCheck && !isChecked)) job.Decide(null);
            foreach (var job in batch.Where(one => one.NeedsCheck && one.Commit != null))
            {
                job.IsMissing = true;
                if (!isIntact(job.Drawn.Epoch) || !job.Commit.TryDecide()) job.Decide(null);
            }
            return batch;
        }

        /// <summary>
        /// Marks the numbers whose rows are in the table as used. One statement serves many numbers of a counter.
        /// </summary>
        internal async Task DecidePresentAsync(Sql sql, IEnumerable<SettleJob> jobs)
        {
            foreach (var ofCounter in jobs.GroupBy(job => job.Number.Row.Counter).Select(group => group.ToList()))
            {
                for (var at = 0; at < ofCounter.Count; at += Tuning.NumbersPerRequestMax)
                {
                    var block = ofCounter.Skip(at).Take(Tuning.NumbersPerRequestMax).ToList();
                    var rows = block.Select(job => job.Number.Row).ToList();
                    await table.KeepPresentAsync(sql, rows).ConfigureAwait(false);
                    foreach (var job in block)
                    {
                        if (rows.Contains(job.Number.Row)) job.Decide(Outcome.Used);
                        else if (job.Drawn != null) job.Drawn.IsRowMissing = true;
                    }
                }
            }
        }

        internal Task FindCauseAsync(Sql sql, SettleJob job)
        {
            return job.Outcome == Outcome.Aborted && job.Drawn != null ? job.Number.Cause.FindAsync(sql, Fail) : Task.CompletedTask;
        }

        /// <summary>Reports the outcome of a number to the cluster. If that fails, a later round reports it.</summary>
        internal async Task ReportAsync(SettleJob job)
        {
            if (job.Outcome != null)
            {
                job.Commit?.TryDecide();
                await TryAsync(() => job.ReportAsync(table.Id)).ConfigureAwait(false);
                job.Commit?.End();
            }
            else if (job.Commit != null) await job.Commit.AbandonAsync().ConfigureAwait(false);
            End(job);
        }

        /// <summary>Reports an outcome that the holder of the number knows. It needs no connection.</summary>
        internal Task ReportKnownAsync(DrawnNumber number, Outcome outcome)
        {
            var job = new SettleJob(number);
            job.Decide(outcome);
            return Task.WhenAny(ReportAsync(job), Task.Delay(Tuning.SettleWaitMs));
        }

        /// <summary>Runs the work, and logs its error instead of throwing it.</summary>
        internal async Task TryAsync(Func<Task> work, Action<Exception> onFailure = null)
        {
            try
            {
                await work().ConfigureAwait(false);
            }
            catch (Exception error)
            {
                Fail(error);
                onFailure?.Invoke(error);
            }
        }

        private async Task<bool> DrainAsync()
        {
            while (true)
            {
                var batch = await DecideAsync(() =>
                {
                    lock (handed) return handed.Count == 0 ? null : handed.Dequeue();
                }).ConfigureAwait(false);
                foreach (var job in batch) _ = ReportAsync(job);
                lock (handed)
                {
                    // Without a connection they all stay open.
                    while (batch.Count == 0 && handed.Count > 0) _ = ReportAsync(handed.Dequeue());
                    isDraining = handed.Count > 0;
                    if (!isDraining) return true;
                }
            }
        }

        private void End(SettleJob job)
        {
            lock (unanswered)
            {
                var isOwn = job.IsUncommitted || (job.Commit != null && !job.IsMissing);
                if (job.Outcome == null && isOwn && unanswered.Count < Tuning.QueueMax) unanswered.Add(job.Drawn);
            }
            job.Done.TrySetResult(true);
        }

        private void Fail(Exception error)
        {
            if (!isStopped && (error as TrancaException)?.Code != "closed") onError(error);
        }
    }
}
