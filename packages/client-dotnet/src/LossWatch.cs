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
    /// While something is held, it keeps one question open at the gateway: what of it is lost? The gateway also answers when
    /// anything else of the session ends, so a new grant need not interrupt the question.
    /// </summary>
    internal sealed class LossWatch
    {
        private const int Page = 1000;
        private const int WaitMs = 25000;
        private const int PauseMs = 1000;
        /// <summary>Then the list is made anew.</summary>
        private const int PatienceMs = 12000;

        private readonly Caller caller;
        private readonly Holdings holdings;

        internal LossWatch(Caller caller, Holdings holdings)
        {
            this.caller = caller;
            this.holdings = holdings;
        }

        /// <summary>On a thread of its own, because the application may fill the pool.</summary>
        internal void Run(WaitHandle stopped)
        {
            for (var pauseMs = 0; !Keeper.IsProcessEnding && !stopped.WaitOne(pauseMs);)
            {
                // A gateway without its cluster could only refuse, and must not be left for that.
                pauseMs = PauseMs;
                if (caller.IsAlone) continue;
                var open = holdings.Open();
                // A long list must not keep a gateway busy.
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

        /// <summary>For a grant that may have been lost before its answer came: the open question began without it.</summary>
        internal async Task CheckAsync(Holding holding)
        {
            var all = holding.Entries.Keys.Select(name => Tuple.Create(holding, name)).ToList();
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
