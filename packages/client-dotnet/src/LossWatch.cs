using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>
    /// Detects lost grants. While the session holds something, it keeps one <c>holdings/check</c> open at the gateway. The
    /// gateway also answers when the session releases or loses anything else, so a new grant need not interrupt the open check.
    /// </summary>
    internal sealed class LossWatch
    {
        private const int Page = 1000;
        private const int WaitMs = 25000;
        private const int PauseMs = 1000;
        /// <summary>The time for which one check is retried. After it, the next check gets a new list of grants.</summary>
        private const int PatienceMs = 12000;

        private readonly Caller caller;
        private readonly Holdings holdings;
        /// <summary>The new grants that wait for the next request of <see cref="CheckSoon"/>.</summary>
        private readonly List<Holding> due = new List<Holding>();
        private bool isChecking;

        internal LossWatch(Caller caller, Holdings holdings)
        {
            this.caller = caller;
            this.holdings = holdings;
        }

        /// <summary>
        /// Checks for losses until <paramref name="stopped"/> is set. It blocks, so that it works even if the application fills
        /// the thread pool.
        /// </summary>
        internal void Run(WaitHandle stopped)
        {
            for (var pauseMs = 0; !Keeper.IsProcessEnding && !stopped.WaitOne(pauseMs);)
            {
                // Skip the check in emergency mode. The gateway would answer 503, and the client would leave it for that.
                pauseMs = PauseMs;
                if (caller.IsAlone) continue;
                var open = holdings.Open();
                // Pause longer after a long list, so that the checks do not keep the gateway busy.
                pauseMs = Math.Min(open.Count / 10, PauseMs);
                if (open.Count == 0) WaitHandle.WaitAny(new[] { stopped, holdings.Added });
                try
                {
                    for (var at = 0; at < open.Count; at += Page)
                    {
                        var page = open.GetRange(at, Math.Min(Page, open.Count - at));
                        Apply(page, caller.Send(QuestionOf(page, at + Page < open.Count ? 0 : WaitMs)));
                    }
                }
                catch (TrancaException)
                {
                    pauseMs = PauseMs;
                }
            }
        }

        /// <summary>
        /// Checks a new grant whose loss the open check may have missed, because it began before the grant's answer came. Grants
        /// that arrive during one such request share the next one.
        /// </summary>
        internal void CheckSoon(Holding holding)
        {
            lock (due)
            {
                due.Add(holding);
                if (!isChecking) _ = NumberTable.WithoutContext(CheckDueAsync);
                isChecking = true;
            }
        }

        private async Task<bool> CheckDueAsync()
        {
            while (true)
            {
                List<Tuple<Holding, string>> all;
                lock (due)
                {
                    all = due.Where(one => one.IsOpen).SelectMany(one => one.Entries.Keys.Select(name => Tuple.Create(one, name))).ToList();
                    due.Clear();
                    if (all.Count == 0) return isChecking = false;
                }
                await Grants.Quietly(CheckAsync(all)).ConfigureAwait(false);
            }
        }

        private async Task CheckAsync(List<Tuple<Holding, string>> all)
        {
            for (var at = 0; at < all.Count; at += Page)
            {
                var page = all.GetRange(at, Math.Min(Page, all.Count - at));
                Apply(page, await caller.SendAsync(QuestionOf(page, 0)).ConfigureAwait(false));
            }
        }

        private static Request QuestionOf(List<Tuple<Holding, string>> page, int waitMs)
        {
            var fields = new { waitMs, holdings = page.Select(one => one.Item1.Entries[one.Item2]) };
            return new Request(HttpMethod.Post, "/v1/holdings/check", fields) { PatienceMs = PatienceMs, Renews = false };
        }

        private void Apply(List<Tuple<Holding, string>> page, JObject answer)
        {
            foreach (var lost in answer["lost"] ?? throw new TrancaException("badAnswer", "An answer without the field lost"))
            {
                var one = page[(int)lost["index"]];
                holdings.Lose(one.Item1, (string)lost["reason"] ?? "unknown", one.Item2);
            }
        }
    }
}
