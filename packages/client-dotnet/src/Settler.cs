using System;
using System.Collections.Generic;
using System.Data.Common;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// Settles the drawn numbers of one database: it confirms or returns each number according to the table
    /// <c>tranca_numbers</c>. Every client that draws numbers runs one.
    /// </summary>
    internal sealed class Settler
    {
        /// <summary>The interval at which a waiting caller checks for a stall.</summary>
        internal const int LookMs = 100;

        private readonly NumberTable table;
        private readonly SettlerConnection connection;
        private readonly SettleQueue queue;
        private readonly Stopwatch clock = Stopwatch.StartNew();

        internal GatheredCommits Commits { get; }
        internal ReturningNumbers Returning { get; }
        internal SettleRounds Rounds { get; }

        internal Settler(ICaller caller, NumberTable table, TableCheck check, Action<Exception> onError)
        {
            this.table = table;
            connection = new SettlerConnection(table);
            queue = new SettleQueue(table, check, connection, onError);
            Commits = new GatheredCommits(caller, table, connection, queue);
            Returning = new ReturningNumbers(connection);
            Rounds = new SettleRounds(caller, table, check, connection, queue);
        }

        /// <summary>
        /// Wraps the application's log so that it never throws. A broken log must not fail a transaction that has committed.
        /// </summary>
        internal static Action<Exception> Harmless(Action<Exception> log)
        {
            return error =>
            {
                try
                {
                    log(error);
                }
                catch (Exception)
                {
                    // There is nobody else to tell.
                }
            };
        }

        internal void Stop()
        {
            queue.Stop();
            Commits.LookNow();
        }

        internal void SettleLater(DrawnNumber number)
        {
            queue.Hand(number);
        }

        /// <summary>
        /// Starts to return a number whose caller has reported a rollback. The next draw of its counter waits for that.
        /// </summary>
        internal void SettleRollback(DrawnNumber number)
        {
            var job = new SettleJob(number);
            // A draw that has failed leaves its numbers in a transaction that is still open, so no other draw waits for them.
            var isAwaited = job.IsUncommitted && number.TransactionId != null && !Returning.KeepsFailing(job.Number.Row);
            // HasDocument is the application's code, which the caller's thread must not wait for.
            if (isAwaited && number.Sequence.HasDocument == null) number.Held?.TryRun(async sql =>
            {
                await table.GuardAsync(sql).ConfigureAwait(false);
                job.Decide(await table.DecideAsync(sql, job.Number.Row, true).ConfigureAwait(false));
            });
            var done = job.Outcome == null ? queue.Hand(number) : queue.ReportAsync(job);
            Returning.Add(number, done, isAwaited);
        }

        /// <summary>
        /// Settles a number, and waits for the result. The wait ends early in a stall, because the caller may hold the
        /// connection that the settler needs.
        /// </summary>
        internal async Task SettleAsync(DrawnNumber number)
        {
            var done = number.Commit?.Done ?? Returning.TaskOf(number);
            if (done == null && !number.IsOpen) return;
            done = done ?? queue.Hand(number);
            if (number.Commit != null && number.IsOpen) Commits.LookNow();
            var endMs = clock.ElapsedMilliseconds + Tuning.SettleWaitMs;
            while (await Task.WhenAny(done, Task.Delay(LookMs)).ConfigureAwait(false) != done)
            {
                var stallMs = number.Commit != null && number.IsCredible && !connection.HasConnection ? Tuning.LeaseMs : Tuning.StallMs;
                if (clock.ElapsedMilliseconds >= endMs || (number.IsOpen && connection.IsStalled(stallMs))) return;
            }
        }

        /// <summary>Reports an outcome that the holder of the number knows. It needs no connection.</summary>
        internal Task ReportKnownAsync(DrawnNumber number, Outcome outcome) => queue.ReportKnownAsync(number, outcome);

        /// <summary>
        /// Settles the numbers of a transaction that the library has ended. <paramref name="ended"/> is its connection, or null
        /// if the end has failed. Numbers that stay undecided are queued.
        /// </summary>
        internal async Task SettleEndedAsync(List<DrawnNumber> numbers, DbConnection ended, bool isCommitted, Action giveBack)
        {
            foreach (var number in numbers) number.IsUncommitted = !isCommitted || number.IsKept == false;
            var jobs = numbers.Where(number => !number.IsUndecidable).Select(number => new SettleJob(number)).ToList();
            if (ended != null && jobs.Count > 0)
            {
                var stored = jobs.Where(job => isCommitted && job.Drawn.IsKept != false).ToList();
                await queue.TryAsync(async () =>
                {
                    Sql sql;
                    try
                    {
                        sql = await table.GuardAsync(ended).ConfigureAwait(false);
                    }
                    catch (TrancaException error) when (error.Code == "sharedConnection")
                    {
                        // Inside a TransactionScope, a COMMIT is not the end.
                        stored.Clear();
                        throw;
                    }
                    if (!isCommitted) await GatherAbortedAsync(sql, jobs).ConfigureAwait(false);
                    foreach (var job in jobs.Where(one => !isCommitted || one.Drawn.IsKept != true))
                    {
                        job.Decide(await table.DecideEndedAsync(sql, job.Number.Row, isCommitted).ConfigureAwait(false));
                        await queue.FindCauseAsync(sql, job).ConfigureAwait(false);
                    }
                }, error => jobs.ForEach(job => job.NoteFailure(error, table.Dialect))).ConfigureAwait(false);
                // Another connection may lead to a standby without these rows.
                foreach (var job in stored.Where(one => one.Outcome == null)) job.Decide(Outcome.Used);
            }
            await queue.TryAsync(() =>
            {
                giveBack?.Invoke();
                return Task.CompletedTask;
            }).ConfigureAwait(false);
            await queue.AnnounceAsync(jobs).ConfigureAwait(false);
            foreach (var job in jobs)
            {
                if (job.Outcome == null || job.NeedsCheck) SettleLater(job.Drawn);
                else if (!TryConfirmWithRelease(job)) await queue.ReportAsync(job).ConfigureAwait(false);
            }
        }

        /// <summary>
        /// Settles the numbers of a failed transaction on a new connection, because its own connection was closed.
        /// </summary>
        internal async Task SettleClosedAsync(List<DrawnNumber> numbers, DbConnection closed)
        {
            DbConnection next = null;
            await queue.TryAsync(async () =>
            {
                closed.Dispose();
                next = await table.ConnectAsync().ConfigureAwait(false);
            }).ConfigureAwait(false);
            await SettleEndedAsync(numbers, next, false, () => next?.Dispose()).ConfigureAwait(false);
        }

        /// <summary>
        /// Returns true if the release of the enclosing lock will carry the confirmation of a committed number.
        /// </summary>
        private bool TryConfirmWithRelease(SettleJob job)
        {
            if (job.Outcome != Outcome.Used || job.Commit != null) return false;
            var commit = Enclosing.Current.Confirmations?.TryAdd(job.Number, () => queue.TryAsync(() => job.ReportAsync(table.Id)));
            if (commit == null) return false;
            job.Drawn.Commit = commit;
            CommittedNumbers.OfProcess.Note(table.Id, job.Number.Row);
            return true;
        }

        /// <summary>
        /// Groups the uncommitted numbers of each counter into blocks, so that one request returns many. Only the last number
        /// of each block stays in the list.
        /// </summary>
        private async Task GatherAbortedAsync(Sql sql, List<SettleJob> jobs)
        {
            var singles = jobs.Where(job => job.IsUncommitted && job.Number.Companions.Count == 0 && !job.Number.Cause.IsSuspect);
            foreach (var ofCounter in singles.GroupBy(job => job.Number.Row.Counter).Select(group => group.ToList()).ToList())
            {
                for (var at = 0; at + Tuning.BlockMin <= ofCounter.Count; at += Tuning.NumbersPerRequestMax)
                {
                    var group = ofCounter.GetRange(at, Math.Min(Tuning.NumbersPerRequestMax, ofCounter.Count - at));
                    var unused = await table.UnusedOfAsync(sql, group.Select(job => job.Number.Row).ToList()).ConfigureAwait(false);
                    var last = group.Last();
                    if (!unused.Contains(last.Number.Row.Value)) continue;
                    var companions = new HashSet<SettleJob>(group.Where(job => job != last && unused.Contains(job.Number.Row.Value)));
                    last.Number.Companions = companions.Select(job => job.Number).ToList();
                    foreach (var job in companions) job.Decide(Outcome.Aborted);
                    jobs.RemoveAll(companions.Contains);
                }
            }
        }
    }
}
