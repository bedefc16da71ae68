using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// A committed number that the cluster has not been told of yet. The client finishes such numbers before it closes, and
    /// before the process exits.
    /// </summary>
    internal sealed class ReportedCommit
    {
        private const int CloseMs = 2000;
        /// <summary>
        /// The time for each step at the process's exit. The .NET Framework gives all handlers of that event two seconds
        /// together.
        /// </summary>
        private const int ExitMs = 900;
        private static readonly IDictionary<ReportedCommit, ICaller> Open = new ConcurrentDictionary<ReportedCommit, ICaller>();

        private readonly TaskCompletionSource<bool> done = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly Action lookNow;
        private readonly Func<Task> reportUnproven;
        private int isDecided;

        /// <summary>Ends when the number has been reported to the cluster.</summary>
        internal Task Done => done.Task;

        static ReportedCommit()
        {
            // Also finish at the process's exit, because a program may end without closing its client.
            AppDomain.CurrentDomain.ProcessExit += (sender, nothing) => FinishAsync(Open.Keys.ToList(), ExitMs).Wait(2 * ExitMs);
        }

        /// <summary>
        /// Registers a commit. <paramref name="lookNow"/> ends its wait for other commits. <paramref name="reportUnproven"/>
        /// reports the number without the table's answer, and must not throw.
        /// </summary>
        internal ReportedCommit(ICaller caller, Action lookNow, Func<Task> reportUnproven)
        {
            this.lookNow = lookNow;
            this.reportUnproven = reportUnproven;
            Open[this] = caller;
        }

        /// <summary>Waits briefly, before a client closes, until its committed numbers have been reported to the cluster.</summary>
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

        /// <summary>
        /// Finishes a client's commits, and blocks meanwhile. Its time limit holds even if the thread pool is full.
        /// </summary>
        internal static void Finish(ICaller caller) => FinishAsync(caller).Wait(2 * CloseMs);

        /// <summary>
        /// Returns true for the first caller, which must report the number to the cluster and then call <see cref="End"/>.
        /// </summary>
        internal bool TryDecide() => Interlocked.Exchange(ref isDecided, 1) == 0;

        /// <summary>
        /// Reports the number without the table's answer, unless it is decided already. Other clients do not know of the
        /// COMMIT, and might return the number.
        /// </summary>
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
