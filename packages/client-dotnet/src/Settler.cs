using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Data.Common;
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
    /// Settles the numbers of one database by what its table says. In the background it also settles those of lost holders, and
    /// checks and prunes the table. Every living client runs one. It has at most one connection. Only a check keeps it while it
    /// waits for the cluster.
    /// </summary>
    internal sealed class Settler
    {
        private const int Page = 1000;
        /// <summary>Of numbers that are handed over, and of the doubts of one round. The next round finds the rest.</summary>
        private const int QueueMax = 10000;
        /// <summary>Fewer numbers are settled one by one. So a number that fails in each small transaction is still noticed.</summary>
        private const int BlockMin = 10;
        private const int BatchMs = 200;
        private const int WaitMs = 5000;
        private const int StepMs = 1000;
        private const int LookMs = 100;
        /// <summary>Reported commits wait this long for others, so that one statement finds the rows of many.</summary>
        private const int GatherMs = 100;
        /// <summary>A draw waits at most this long for the numbers that its process has just rolled back.</summary>
        private const int ReturnMs = 500;
        /// <summary>After so many rollbacks of one number for unknown causes, draws no longer wait for it. A stored document may have it.</summary>
        private const int RollbacksMax = 3;
        /// <summary>A holder with so many open numbers is passed over for the rest of a round.</summary>
        private const int PendingMax = 50;
        /// <summary>Who settles, as the cluster's lists show it.</summary>
        private const string Owner = "settler";
        private static readonly TimeSpan Round = TimeSpan.FromSeconds(2);
        /// <summary>A cluster that is restored from a backup asks again about reservations of that time.</summary>
        private static readonly TimeSpan Kept = TimeSpan.FromDays(90);

        private readonly ICaller caller;
        private readonly NumberTable table;
        private readonly TableCheck check;
        private readonly Action<Exception> onError;
        private readonly Stopwatch clock = Stopwatch.StartNew();
        private readonly SemaphoreSlim connectionTurn = new SemaphoreSlim(1);
        private readonly SemaphoreSlim roundTurn = new SemaphoreSlim(1);
        private readonly Queue<Job> handed = new Queue<Job>();
        /// <summary>Reported commits that wait for a look at their rows.</summary>
        private readonly List<Job> gathered = new List<Job>();
        /// <summary>Numbers that callers have rolled back, until the cluster has them again. Each has its task, and the end of the wait for it.</summary>
        private readonly IDictionary<DrawnNumber, Tuple<Task, long>> returning = new ConcurrentDictionary<DrawnNumber, Tuple<Task, long>>();
        /// <summary>How often callers have rolled each number back, by counter and value.</summary>
        private readonly ConcurrentDictionary<string, int> rollbacks = new ConcurrentDictionary<string, int>();
        /// <summary>Numbers of this process for which the database has not answered.</summary>
        private readonly HashSet<DrawnNumber> unanswered = new HashSet<DrawnNumber>();
        private readonly TaskCompletionSource<bool> firstRound =
            new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        private bool isDraining;
        private bool isLookDue;
        /// <summary>When each open doubt was tried last, by its id: the one that has waited longest comes first.</summary>
        private Dictionary<long, long> triedMs = new Dictionary<long, long>();
        /// <summary>When the wait for the connection or a statement began; negative: there is none.</summary>
        private long stepMs = -1;
        private TimeSpan pruneAt = TimeSpan.FromHours(1);
        private volatile bool isStopped;
        private volatile bool hasConnection;

        internal Settler(ICaller caller, NumberTable table, TableCheck check, Action<Exception> onError)
        {
            this.caller = caller;
            this.table = table;
            this.check = check;
            this.onError = onError;
        }

        /// <summary>A broken log must not fail a transaction that has committed.</summary>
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

        /// <summary>Begins with a round, and goes on until the session ends.</summary>
        internal async Task<bool> RunAsync()
        {
            while (!isStopped && !caller.HasEnded)
            {
                await TryAsync(RoundAsync).ConfigureAwait(false);
                firstRound.TrySetResult(true);
                await Task.Delay(Round).ConfigureAwait(false);
            }
            return true;
        }

        /// <summary>A program that ends soon would otherwise never settle the numbers of an earlier run.</summary>
        internal Task WaitForFirstRoundAsync() => Task.WhenAny(firstRound.Task, Task.Delay(Round));

        internal void Stop()
        {
            isStopped = true;
            LookNow();
        }

        internal void SettleLater(DrawnNumber number)
        {
            Hand(number);
        }

        /// <summary>For a number whose caller reports a COMMIT. A caller that <paramref name="isWaiting"/> lends its connection.</summary>
        internal void SettleCommit(DrawnNumber number, bool isWaiting)
        {
            number.Commit = new ReportedCommit(caller, LookNow, () => number.IsKept != false || number.IsCredible
                ? ReportAsync(number, Outcome.Used)
                : TryAsync(() => number.Reservation.DepartAsync("commitUnproven")));
            var job = new Job(number);
            if (number.IsProven) job.Decide(Outcome.Used);
            else if (isWaiting) number.Held?.TryRun(async sql =>
            {
                if (!DatabaseServer.HasHarmlessReads(table.Dialect)) await table.GuardAsync(sql).ConfigureAwait(false);
                await DecidePresentAsync(sql, new[] { job }).ConfigureAwait(false);
            });
            if (job.Outcome != null) _ = ReportAsync(job);
            else if (number.IsRowMissing) Hand(number);
            else Gather(job);
            if (job.Outcome == null) _ = WatchAsync(number.Commit);
        }

        /// <summary>For a number whose caller reports a rollback. The next draw of its counter waits for it.</summary>
        internal void SettleRollback(DrawnNumber number)
        {
            var job = new Job(number);
            // A draw that has failed leaves its numbers in a transaction that is still open, so no other draw waits for them.
            var isAwaited = job.IsUncommitted && number.TransactionId != null && !KeepsFailing(job.Number.Row);
            // HasDocument is the application's code, which the caller's thread must not wait for.
            if (isAwaited && number.Sequence.HasDocument == null) number.Held?.TryRun(async sql =>
            {
                await table.GuardAsync(sql).ConfigureAwait(false);
                job.Decide(await table.DecideAsync(sql, job.Number.Row, true).ConfigureAwait(false));
            });
            var done = job.Outcome == null ? Hand(number) : ReportAsync(job);
            returning[number] = Tuple.Create(done, isAwaited ? clock.ElapsedMilliseconds + ReturnMs : 0);
            done.ContinueWith(ended => returning.Remove(number), TaskScheduler.Default);
        }

        /// <summary>Counts a rollback. If no draw could overtake a number that keeps failing, its counter would stand still.</summary>
        private bool KeepsFailing(Row row)
        {
            if (rollbacks.Count >= QueueMax) rollbacks.Clear();
            return rollbacks.AddOrUpdate(row.Counter + " " + row.Value, 1, (key, count) => count + 1) >= RollbacksMax;
        }

        /// <summary>Before a draw: the numbers that this process has just rolled back get a moment to become free.</summary>
        internal async Task WaitForReturnsAsync(Sequence sequence)
        {
            foreach (var one in returning.Where(other => other.Key.Sequence.HasCountersOf(sequence)))
            {
                var done = one.Value.Item1;
                // The caller may hold the connection for which the settler waits.
                while (!done.IsCompleted && clock.ElapsedMilliseconds < one.Value.Item2
                    && !(one.Key.IsOpen && !hasConnection && IsStalled(LookMs)))
                {
                    await Task.WhenAny(done, Task.Delay(LookMs)).ConfigureAwait(false);
                }
            }
        }

        private void Gather(Job job)
        {
            int count;
            lock (gathered)
            {
                count = gathered.Count;
                if (count < QueueMax) gathered.Add(job);
            }
            if (count == QueueMax) _ = job.Commit.AbandonAsync();
            // The program may soon close its pool. A number that is not credible would then stay in doubt, so it must not wait.
            else if (!job.Drawn.IsCredible) LookNow();
            else if (count == 0) Task.Delay(GatherMs).ContinueWith(due => LookNow(), TaskScheduler.Default);
        }

        /// <summary>Ends the wait of the reported commits for others.</summary>
        private void LookNow()
        {
            lock (gathered)
            {
                if (isLookDue || gathered.Count == 0) return;
                isLookDue = true;
            }
            _ = NumberTable.WithoutContext(LookAsync);
        }

        /// <summary>Confirms the gathered numbers whose rows are there, and hands the others over.</summary>
        private async Task<bool> LookAsync()
        {
            Job[] jobs = null;
            await TryAsync(() => WithConnectionAsync(sql => DecidePresentAsync(sql, jobs = TakeGathered()), true)).ConfigureAwait(false);
            foreach (var job in jobs ?? TakeGathered()) _ = job.Outcome == null ? Hand(job.Drawn) : ReportAsync(job);
            return true;
        }

        private Job[] TakeGathered()
        {
            lock (gathered)
            {
                var jobs = gathered.ToArray();
                gathered.Clear();
                isLookDue = false;
                return jobs;
            }
        }

        /// <summary>The queue may wait for the database so long that other clients would settle the number.</summary>
        private async Task WatchAsync(ReportedCommit commit)
        {
            while (await Task.WhenAny(commit.Done, Task.Delay(StepMs)).ConfigureAwait(false) != commit.Done)
            {
                if (IsStalled(WaitMs)) await commit.AbandonAsync().ConfigureAwait(false);
            }
        }

        private bool IsStalled(int forMs)
        {
            var sinceMs = Interlocked.Read(ref stepMs);
            return sinceMs >= 0 && clock.ElapsedMilliseconds - sinceMs >= forMs;
        }

        /// <summary>The caller may hold the connection that the settler waits for, so it gives up soon.</summary>
        internal async Task SettleAsync(DrawnNumber number)
        {
            var done = number.Commit?.Done;
            Tuple<Task, long> rollback;
            if (done == null && returning.TryGetValue(number, out rollback)) done = rollback.Item1;
            if (done == null && !number.IsOpen) return;
            done = done ?? Hand(number);
            if (number.Commit != null && number.IsOpen) LookNow();
            var endMs = clock.ElapsedMilliseconds + WaitMs;
            while (await Task.WhenAny(done, Task.Delay(LookMs)).ConfigureAwait(false) != done)
            {
                var stallMs = number.Commit != null && number.IsCredible && !hasConnection ? LookMs : StepMs;
                if (clock.ElapsedMilliseconds >= endMs || (number.IsOpen && IsStalled(stallMs))) return;
            }
        }

        /// <summary>For a number whose outcome its holder knows. It needs no connection.</summary>
        internal Task ReportAsync(DrawnNumber number, Outcome outcome)
        {
            var job = new Job(number);
            job.Decide(outcome);
            return Task.WhenAny(ReportAsync(job), Task.Delay(WaitMs));
        }

        /// <summary>
        /// Settles on the connection whose transaction has just <paramref name="ended"/> without an error; null: there is none.
        /// What stays open is handed over.
        /// </summary>
        internal async Task SettleEndedAsync(List<DrawnNumber> numbers, DbConnection ended, bool isCommitted, Action giveBack)
        {
            foreach (var number in numbers) number.IsUncommitted = !isCommitted || number.IsKept == false;
            var jobs = numbers.Where(number => !number.IsUndecidable).Select(number => new Job(number)).ToList();
            if (ended != null && jobs.Count > 0)
            {
                var stored = jobs.Where(job => isCommitted && job.Drawn.IsKept != false).ToList();
                await TryAsync(async () =>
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
                        await FindCauseAsync(sql, job).ConfigureAwait(false);
                    }
                }, error => jobs.ForEach(job => job.NoteFailure(error, table.Dialect))).ConfigureAwait(false);
                // Another connection may lead to a standby without these rows.
                foreach (var job in stored.Where(one => one.Outcome == null)) job.Decide(Outcome.Used);
            }
            await TryAsync(() =>
            {
                giveBack?.Invoke();
                return Task.CompletedTask;
            }).ConfigureAwait(false);
            await AnnounceAsync(jobs).ConfigureAwait(false);
            foreach (var job in jobs)
            {
                if (job.Outcome == null || job.NeedsCheck) SettleLater(job.Drawn);
                else if (!TryConfirmWithRelease(job)) await ReportAsync(job).ConfigureAwait(false);
            }
        }

        /// <summary>Returns true if the release of the enclosing lock will carry the confirmation of a committed number.</summary>
        private bool TryConfirmWithRelease(Job job)
        {
            if (job.Outcome != Outcome.Used || job.Commit != null) return false;
            var commit = Enclosing.Current.Confirmations?.TryAdd(job.Number, () => TryAsync(() => job.ReportAsync(table.Id)));
            if (commit == null) return false;
            job.Drawn.Commit = commit;
            CommittedNumbers.OfProcess.Note(table.Id, job.Number.Row);
            return true;
        }

        /// <summary>The same on a new connection, after that of a failed transaction was closed.</summary>
        internal async Task SettleClosedAsync(List<DrawnNumber> numbers, DbConnection closed)
        {
            DbConnection next = null;
            await TryAsync(async () =>
            {
                closed.Dispose();
                next = await table.ConnectAsync().ConfigureAwait(false);
            }).ConfigureAwait(false);
            await SettleEndedAsync(numbers, next, false, () => next?.Dispose()).ConfigureAwait(false);
        }

        /// <summary>Settles all doubts that can be settled now. Returns how many stay.</summary>
        internal async Task<int> RoundAsync()
        {
            await roundTurn.WaitAsync().ConfigureAwait(false);
            try
            {
                var path = Invariant($"/v1/ops/sequence.inDoubt?database={table.Id}&limit={Page}");
                var doubts = new List<Job>();
                var left = 0;
                JObject page = null;
                do
                {
                    var after = page == null ? "" : Invariant($"&after={(long)page["next"]}");
                    page = await caller.SendAsync(new Request(HttpMethod.Get, path + after) { Renews = false }).ConfigureAwait(false);
                    foreach (var doubt in page["numbers"])
                    {
                        doubts.Add(new Job(new BoundReservation(caller, Owner, doubt), doubt["session"] + " " + doubt["owner"]));
                    }
                    left += doubts.Count;
                    doubts = doubts.OrderBy(TriedMs).Take(QueueMax).ToList();
                    left -= doubts.Count;
                }
                while ((long?)page["next"] != null);
                var isDue = await check.NoteAsync(table.Id, table.Dialect, page).ConfigureAwait(false) || table.HasMoved;
                Retry();
                left += await SettleDoubtsAsync(doubts).ConfigureAwait(false);
                await TryAsync(() => ConfirmUnprovenAsync(page["unproven"])).ConfigureAwait(false);
                if (isDue && !isStopped)
                {
                    Func<Task> checkTable = () => WithConnectionAsync(sql => table.CheckAsync(check, sql));
                    await TryAsync(checkTable, error => check.ReportFailure(table.Id, error)).ConfigureAwait(false);
                }
                var settledBeforeMs = (long?)page["settledBeforeMs"];
                if (settledBeforeMs != null && clock.Elapsed >= pruneAt)
                {
                    pruneAt = clock.Elapsed + TimeSpan.FromDays(1);
                    await PruneAsync(settledBeforeMs.Value - (long)Kept.TotalMilliseconds).ConfigureAwait(false);
                }
                return left;
            }
            finally
            {
                roundTurn.Release();
            }
        }

        /// <summary>The holders of these numbers have reported a COMMIT. A row proves it, and only a person can decide about a missing one.</summary>
        private async Task ConfirmUnprovenAsync(JToken doubts)
        {
            if (doubts == null) return;
            var jobs = doubts.Select(doubt => new Job(new BoundReservation(caller, Owner, doubt), "")).ToList();
            await WithConnectionAsync(sql => DecidePresentAsync(sql, jobs), true).ConfigureAwait(false);
            foreach (var job in jobs.Where(one => one.Outcome != null)) await ReportAsync(job).ConfigureAwait(false);
        }

        /// <summary>Makes companions of the single numbers whose rows the table lacks, and takes them out of the list.</summary>
        private async Task GatherAbortedAsync(Sql sql, List<Job> jobs)
        {
            var singles = jobs.Where(job => job.IsUncommitted && job.Number.Companions.Count == 0 && !job.Number.Cause.IsSuspect);
            foreach (var ofCounter in singles.GroupBy(job => job.Number.Row.Counter).Select(group => group.ToList()).ToList())
            {
                for (var at = 0; at + BlockMin <= ofCounter.Count; at += BoundReservation.BlockMax)
                {
                    var group = ofCounter.GetRange(at, Math.Min(BoundReservation.BlockMax, ofCounter.Count - at));
                    var unused = await table.UnusedOfAsync(sql, group.Select(job => job.Number.Row).ToList()).ConfigureAwait(false);
                    var last = group.Last();
                    if (!unused.Contains(last.Number.Row.Value)) continue;
                    var companions = new HashSet<Job>(group.Where(job => job != last && unused.Contains(job.Number.Row.Value)));
                    last.Number.Companions = companions.Select(job => job.Number).ToList();
                    foreach (var job in companions) job.Decide(Outcome.Aborted);
                    jobs.RemoveAll(companions.Contains);
                }
            }
        }

        /// <summary>If the table has not decided about an uncommitted number, that knowledge must outlive the process.</summary>
        private Task AnnounceAsync(IEnumerable<Job> jobs)
        {
            var ids = new List<long>();
            foreach (var job in jobs.Where(one => one.Outcome == null && one.IsUncommitted && !one.Number.IsAnnounced))
            {
                job.Number.IsAnnounced = true;
                ids.AddRange(job.Number.Companions.Concat(new[] { job.Number }).Select(number => number.Row.Reservation));
            }
            return check.ReportUncommittedAsync(table.Id, ids);
        }

        private void Retry()
        {
            DrawnNumber[] numbers;
            lock (unanswered)
            {
                numbers = unanswered.ToArray();
                unanswered.Clear();
            }
            foreach (var number in numbers) number.SettleLater();
        }

        private long TriedMs(Job job)
        {
            return triedMs.TryGetValue(job.Number.Row.Reservation, out var ms) ? ms : -1;
        }

        private async Task<int> SettleDoubtsAsync(List<Job> doubts)
        {
            var queue = new Queue<Job>(doubts);
            var pending = doubts.GroupBy(job => job.Holder).ToDictionary(group => group.Key, group => 0);
            Job last = null;
            Func<Job> next = () =>
            {
                if (last != null && last.Outcome == null) pending[last.Holder]++;
                last = null;
                while (last == null && queue.Count > 0)
                {
                    var job = queue.Dequeue();
                    if (pending[job.Holder] < PendingMax) last = job;
                }
                if (last != null) triedMs[last.Number.Row.Reservation] = clock.ElapsedMilliseconds;
                return last;
            };
            while (queue.Count > 0 && !isStopped)
            {
                var batch = await DecideAsync(next).ConfigureAwait(false);
                if (batch.Count == 0) break;
                foreach (var job in batch) await ReportAsync(job).ConfigureAwait(false);
            }
            var open = doubts.Where(job => job.Outcome == null).ToList();
            triedMs = open.ToDictionary(job => job.Number.Row.Reservation, TriedMs);
            return open.Count;
        }

        private async Task PruneAsync(long beforeMs)
        {
            Row[] counters = null;
            await WithConnectionAsync(async sql => counters = await table.ListOldAsync(sql, beforeMs)).ConfigureAwait(false);
            foreach (var largest in counters)
            {
                for (var hasMore = true; hasMore && !isStopped;)
                {
                    await WithConnectionAsync(async sql => hasMore = await table.PruneAsync(sql, largest)).ConfigureAwait(false);
                }
            }
        }

        private Task Hand(DrawnNumber number)
        {
            var job = new Job(number);
            // The queue may wait for a check or for the database longer than this process lives.
            if (!DatabaseServer.IsFile(table.Dialect)) _ = AnnounceAsync(new[] { job });
            lock (handed)
            {
                if (handed.Count == QueueMax) return job.Commit?.AbandonAsync() ?? Task.CompletedTask;
                handed.Enqueue(job);
                if (!isDraining) _ = NumberTable.WithoutContext(DrainAsync);
                isDraining = true;
            }
            return job.Done.Task;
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

        /// <summary>One batch on one connection. Returns what it has tried.</summary>
        private async Task<List<Job>> DecideAsync(Func<Job> next)
        {
            var batch = new List<Job>();
            var isChecked = false;
            Func<Epoch, bool> isIntact = null;
            await TryAsync(() => WithConnectionAsync(async sql =>
            {
                var endMs = clock.ElapsedMilliseconds + BatchMs;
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

        private Task FindCauseAsync(Sql sql, Job job)
        {
            return job.Outcome == Outcome.Aborted && job.Drawn != null ? job.Number.Cause.FindAsync(sql, Fail) : Task.CompletedTask;
        }

        /// <summary>Most reported commits have their rows, so one statement for each counter decides them.</summary>
        private async Task DecidePresentAsync(Sql sql, IEnumerable<Job> jobs)
        {
            foreach (var ofCounter in jobs.GroupBy(job => job.Number.Row.Counter).Select(group => group.ToList()))
            {
                for (var at = 0; at < ofCounter.Count; at += BoundReservation.BlockMax)
                {
                    var block = ofCounter.Skip(at).Take(BoundReservation.BlockMax).ToList();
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

        private async Task WithConnectionAsync(Func<Sql, Task> work, bool onlyLooks = false)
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

        /// <summary>If the cluster does not hear it now, a later round reports it.</summary>
        private async Task ReportAsync(Job job)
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

        private void End(Job job)
        {
            lock (unanswered)
            {
                var isOwn = job.IsUncommitted || (job.Commit != null && !job.IsMissing);
                if (job.Outcome == null && isOwn && unanswered.Count < QueueMax) unanswered.Add(job.Drawn);
            }
            job.Done.TrySetResult(true);
        }

        private async Task TryAsync(Func<Task> work, Action<Exception> onFailure = null)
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

        private void Fail(Exception error)
        {
            if (!isStopped && (error as TrancaException)?.Code != "closed") onError(error);
        }

        /// <summary>A number to settle: a doubt of some holder, or one that this program has drawn.</summary>
        private sealed class Job
        {
            internal BoundReservation Number { get; }
            internal string Holder { get; }
            internal DrawnNumber Drawn { get; }
            internal ReportedCommit Commit => Drawn?.Commit;
            /// <summary>The table lacks the row of a reported COMMIT, so it is not asked again.</summary>
            internal bool IsMissing { get; set; }
            internal bool IsUncommitted { get; }
            internal Outcome? Outcome { get; private set; }

            /// <summary>A failover may have lost the missing row. So the table is checked between tombstone and rollback.</summary>
            internal bool NeedsCheck => Outcome == Tranca.Outcome.Aborted && !IsUncommitted;

            internal TaskCompletionSource<bool> Done { get; } =
                new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);

            internal Job(BoundReservation number, string holder)
            {
                Number = number;
                Holder = holder;
            }

            internal Job(DrawnNumber drawn) : this(drawn.Reservation, "")
            {
                Drawn = drawn;
                IsUncommitted = drawn.IsUncommitted;
            }

            internal void Decide(Outcome? outcome)
            {
                Outcome = outcome;
                if (NeedsCheck && Commit != null) Drawn.IsRowMissing = true;
                if (outcome != null && !NeedsCheck) Drawn?.Decided(outcome.Value);
            }

            /// <summary>If the database takes no writes, an uncommitted number returns without a tombstone.</summary>
            internal void NoteFailure(Exception error, Dialect dialect)
            {
                if (Outcome != null || !IsUncommitted || !DriverErrors.IsWriteRefused(error, dialect)) return;
                Number.Evidence = "writeRefused";
                Decide(Tranca.Outcome.Aborted);
            }

            internal async Task ReportAsync(long database)
            {
                var outcome = Outcome.Value;
                if (await Number.ReportAsync(outcome, database, IsUncommitted).ConfigureAwait(false)) Drawn?.Decided(outcome);
                else Outcome = null;
            }
        }
    }
}
