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
        private static readonly IDictionary<ReportedCommit, ICaller> Open = new ConcurrentDictionary<ReportedCommit, ICaller>();

        private readonly TaskCompletionSource<bool> done = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly Func<Task> reportUnproven;
        private int isDecided;

        /// <summary>The cluster has been told.</summary>
        internal Task Done => done.Task;

        /// <summary><paramref name="reportUnproven"/> must not throw.</summary>
        internal ReportedCommit(ICaller caller, Func<Task> reportUnproven)
        {
            this.reportUnproven = reportUnproven;
            Open[this] = caller;
        }

        /// <summary>Before a session closes, the table and then the cluster get a moment.</summary>
        internal static async Task FinishAsync(ICaller caller)
        {
            var open = Open.Where(one => one.Value == caller).Select(one => one.Key).ToList();
            if (open.Count == 0) return;
            var all = Task.WhenAll(open.Select(one => one.Done));
            await Task.WhenAny(all, Task.Delay(CloseMs)).ConfigureAwait(false);
            foreach (var commit in open) _ = commit.AbandonAsync();
            await Task.WhenAny(all, Task.Delay(CloseMs)).ConfigureAwait(false);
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
