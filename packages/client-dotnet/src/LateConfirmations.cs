using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// The confirmations of the numbers that were committed inside one lock's work. They wait briefly for the release of that
    /// lock, which then carries them in the same request and the same Raft entry. Any other request of the work sends them first.
    /// </summary>
    internal sealed class LateConfirmations
    {
        /// <summary>The longest time for which a confirmation waits for the release.</summary>
        private const int DelayMs = 100;
        /// <summary>The gateway's limit on numbers in the header <c>Tranca-Confirm</c>.</summary>
        private const int CountMax = 8;

        private readonly ICaller caller;
        private readonly List<Entry> waiting = new List<Entry>();
        /// <summary>Ends when all confirmations that have left <see cref="waiting"/> have their answers. It never fails.</summary>
        private Task sent;
        private Timer timer;
        private bool isClosed;

        /// <param name="caller">The client or connector of the lock.</param>
        /// <param name="outer">The confirmations of the enclosing lock, or null. They are sent first.</param>
        internal LateConfirmations(ICaller caller, LateConfirmations outer)
        {
            sent = outer?.FlushAsync() ?? Task.CompletedTask;
            this.caller = caller;
        }

        /// <summary>
        /// Lets a committed number wait for the release, and returns the record of that commit. Returns null if the number needs
        /// its own request. <paramref name="confirm"/> sends that request, and must not throw.
        /// </summary>
        internal ReportedCommit TryAdd(BoundReservation number, Func<Task> confirm)
        {
            lock (waiting)
            {
                if (isClosed || waiting.Count == CountMax || !number.CanBeCarriedBy(caller)) return null;
                // As a reported commit, the number is also confirmed if the client closes or the process exits first.
                var commit = new ReportedCommit(caller, () => FlushAsync(), confirm);
                waiting.Add(new Entry { Text = number.ConfirmationText, Commit = commit });
                timer = timer ?? new Timer(state => FlushAsync(), null, DelayMs, Timeout.Infinite);
                return commit;
            }
        }

        /// <summary>Sends each waiting confirmation as its own request. The task ends when all earlier ones have their answers too.</summary>
        internal Task FlushAsync()
        {
            lock (waiting)
            {
                var entries = Take();
                if (entries.Length > 0) sent = Task.WhenAll(sent, NumberTable.WithoutContext(() => SendAsync(entries)));
                return sent;
            }
        }

        /// <summary>Releases the lock at the end of its work, and returns when the cluster also has all confirmations.</summary>
        internal async Task ReleaseAsync(Held held)
        {
            Entry[] entries;
            Task earlier;
            lock (waiting)
            {
                isClosed = true;
                entries = Take();
                earlier = sent;
            }
            await earlier.ConfigureAwait(false);
            if (entries.Length > 0) held.Confirmations = string.Join(",", entries.Select(entry => entry.Text));
            try
            {
                await held.ReleaseAsync().ConfigureAwait(false);
            }
            finally
            {
                // A gateway of 0.6.0 ignores the header, and a lock with only borrowed names sends no release.
                if (!held.HasConfirmed) await SendAsync(entries).ConfigureAwait(false);
                else foreach (var entry in entries) entry.Commit.End();
            }
        }

        private Entry[] Take()
        {
            timer?.Dispose();
            timer = null;
            var entries = waiting.ToArray();
            waiting.Clear();
            return entries;
        }

        private static async Task<bool> SendAsync(Entry[] entries)
        {
            await Task.WhenAll(entries.Select(entry => entry.Commit.AbandonAsync())).ConfigureAwait(false);
            return true;
        }

        private sealed class Entry
        {
            internal string Text;
            internal ReportedCommit Commit;
        }
    }
}
