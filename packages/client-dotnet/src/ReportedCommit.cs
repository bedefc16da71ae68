using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// A number whose caller says that COMMIT has succeeded. If its row is missing, a savepoint has undone it or the database has
    /// lost it. Only an unchanged epoch proves the first.
    /// </summary>
    internal sealed class ReportedCommit
    {
        private const int CloseMs = 2000;
        /// <summary>The .NET Framework gives all handlers of the process's exit two seconds together.</summary>
        private const int ExitMs = 900;
        private static readonly IDictionary<ReportedCommit, ICaller> Open = new ConcurrentDictionary<ReportedCommit, ICaller>();

        private readonly TaskCompletionSource<bool> done = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly Action lookNow;
        private readonly Func<Task> reportUnproven;
        private int isDecided;

        /// <summary>The cluster has been told.</summary>
        internal Task Done => done.Task;

        static ReportedCommit()
        {
            // A program may end without closing its client.
            AppDomain.CurrentDomain.ProcessExit += (sender, nothing) => FinishAsync(Open.Keys.ToList(), ExitMs).Wait(2 * ExitMs);
        }

        /// <summary><paramref name="lookNow"/> ends the wait for other commits. <paramref name="reportUnproven"/> must not throw.</summary>
        internal ReportedCommit(ICaller caller, Action lookNow, Func<Task> reportUnproven)
        {
            this.lookNow = lookNow;
            this.reportUnproven = reportUnproven;
            Open[this] = caller;
        }

        /// <summary>Before a session closes, the table and then the cluster get a moment.</summary>
        internal static Task FinishAsync(ICaller caller)
        {
            return FinishAsync(Open.Where(one => one.Value == caller).Select(one => one.Key).ToList(), CloseMs);
        }

        private static async Task FinishAsync(List<ReportedCommit> open, int stepMs)
        {
            if (open.Count == 0) return;
            foreach (var commit in open) commit.lookNow();
            var all = Task.WhenAll(open.Select(one => one.Done));
            await Task.WhenAny(all, Task.Delay(stepMs)).ConfigureAwait(false);
            foreach (var commit in open) _ = commit.AbandonAsync();
            await Task.WhenAny(all, Task.Delay(stepMs)).ConfigureAwait(false);
        }

        /// <summary>The same for a thread that blocks. Its limit holds although the pool of threads may be full.</summary>
        internal static void Finish(ICaller caller) => FinishAsync(caller).Wait(2 * CloseMs);

        /// <summary>True for the first caller, who must report to the cluster and call <see cref="End"/>.</summary>
        internal bool TryDecide() => Interlocked.Exchange(ref isDecided, 1) == 0;

        /// <summary>Unless the table has decided. Other clients know nothing of the COMMIT, so they would return the number.</summary>
        internal async Task AbandonAsync()
        {
            if (!TryDecide()) return;
            await reportUnproven().ConfigureAwait(false);
            End();
        }

        internal void End()
        {
            Open.Remove(this);
            done.TrySetResult(true);
        }
    }
}
