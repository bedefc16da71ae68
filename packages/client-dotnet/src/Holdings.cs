using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Key = System.Tuple<string, string, string>;

namespace Tranca
{
    /// <summary>All grants that one session holds, by kind, owner and name.</summary>
    internal sealed class Holdings
    {
        private readonly Caller caller;
        private readonly Dictionary<Key, List<Holding>> table = new Dictionary<Key, List<Holding>>();
        private volatile int lists;

        /// <summary>
        /// The number of lists that <see cref="Open"/> has made. If it grows during a request, the current check for losses
        /// lacks that grant.
        /// </summary>
        internal int Lists => lists;

        /// <summary>The error with which the session has ended, or null while it lives.</summary>
        internal TrancaException EndError { get; private set; }

        /// <summary>An event that is set when a grant is added.</summary>
        internal AutoResetEvent Added { get; } = new AutoResetEvent(false);

        internal Holdings(Caller caller)
        {
            this.caller = caller;
        }

        internal bool IsHeld(Holding holding)
        {
            return ReasonOf(holding) == null && !holding.IsGivenBack && caller.IsSure(holding.Kind == "license");
        }

        internal string ReasonOf(Holding holding)
        {
            if (caller.Deadline.ElapsedMs >= holding.ExpiresMs) Lose(holding, "expired");
            return holding.LossReason;
        }

        internal CancellationToken TokenOf(Holding holding)
        {
            ReasonOf(holding);
            lock (table)
            {
                if (holding.LossReason != null) return new CancellationToken(true);
                return (holding.Lost = holding.Lost ?? new CancellationTokenSource()).Token;
            }
        }

        /// <summary>
        /// Adds a grant, and returns the current <see cref="Lists"/>. <paramref name="fresh"/> has the names that the owner did
        /// not hold before, so older grants of these names are lost.
        /// </summary>
        internal int Add(Holding holding, IEnumerable<string> fresh)
        {
            lock (table)
            {
                foreach (var name in holding.Entries.Keys)
                {
                    var key = Tuple.Create(holding.Kind, holding.Owner, name);
                    if (!table.ContainsKey(key)) table[key] = new List<Holding>();
                    table[key].Add(holding);
                }
                foreach (var name in fresh)
                {
                    var same = table[Tuple.Create(holding.Kind, holding.Owner, name)];
                    foreach (var older in same.Where(one => !one.IsOfCall && one.Token < holding.Token).ToList()) Lose(older, "unknown", name);
                    holding.IsFirstPermits = holding.Kind == "semaphore";
                }
                // Answers can arrive out of order. If a later grant of the same semaphore says that the owner had no permits
                // before it, then the permits in this answer have been released meanwhile. Mark them as lost.
                var rivals = holding.Entries.Keys.SelectMany(name => table[Tuple.Create(holding.Kind, holding.Owner, name)]);
                if (rivals.Any(one => one.IsFirstPermits && one.Token > holding.Token)) Lose(holding, "unknown");
                if (EndError != null) Lose(holding, EndError.Code);
                Added.Set();
                return lists;
            }
        }

        /// <summary>Records that the program is releasing a grant. The grant can no longer be reported as lost.</summary>
        internal void GiveBack(Holding holding)
        {
            ReasonOf(holding);
            lock (table) holding.IsGivenBack = true;
        }

        /// <summary>Returns true if the owner holds this code through an object that it is not releasing.</summary>
        internal bool HasCode(string owner, string code)
        {
            lock (table) return table.TryGetValue(Tuple.Create("code", owner, code), out var same) && same.Any(one => one.IsOpen);
        }

        /// <summary>
        /// Marks a code of the owner as released. If <paramref name="code"/> is null, it marks all the owner's codes.
        /// </summary>
        internal void GiveBackCodes(string owner, string code)
        {
            lock (table)
            {
                foreach (var holding in All().Where(one => one.Kind == "code" && one.Owner == owner))
                {
                    if (code != null && !holding.Entries.ContainsKey(code)) continue;
                    holding.IsGivenBack = holding.IsReleased = true;
                    Remove(holding);
                }
            }
        }

        /// <summary>Removes one name of a grant from the table, or all its names if <paramref name="name"/> is null.</summary>
        internal void Remove(Holding holding, string name = null)
        {
            lock (table)
            {
                foreach (var one in name == null ? (IEnumerable<string>)holding.Entries.Keys : new[] { name })
                {
                    var key = Tuple.Create(holding.Kind, holding.Owner, one);
                    if (table.TryGetValue(key, out var same) && same.Remove(holding) && same.Count == 0) table.Remove(key);
                }
            }
        }

        /// <summary>
        /// Marks a grant as lost. A lock of several names is lost with any one of them, and keeps the others until it is
        /// released.
        /// </summary>
        internal void Lose(Holding holding, string reason, string name = null)
        {
            lock (table)
            {
                if (holding.IsOpen)
                {
                    holding.LossReason = reason;
                    // Cancel on a separate thread, because the application's callbacks may block.
                    if (holding.Lost != null) Keeper.Start("tranca-lost", holding.Lost.Cancel);
                }
                if (!holding.IsGivenBack) Remove(holding, name);
            }
        }

        internal void Expire()
        {
            lock (table)
            {
                var nowMs = caller.Deadline.ElapsedMs;
                foreach (var holding in table.Values.SelectMany(same => same).Where(one => nowMs >= one.ExpiresMs).ToList())
                {
                    Lose(holding, "expired");
                }
            }
        }

        /// <summary>
        /// Marks all grants of an owner as lost, when its <c>owner.release</c> is sent. A grant that arrives later is checked
        /// at the gateway.
        /// </summary>
        internal void EndOwner(string owner)
        {
            lock (table)
            {
                foreach (var holding in All().Where(one => one.Owner == owner)) Lose(holding, "ownerReleased");
            }
        }

        internal void End(TrancaException error)
        {
            lock (table)
            {
                if (EndError != null) return;
                EndError = error;
                foreach (var holding in All()) Lose(holding, EndError.Code);
            }
        }

        /// <summary>Returns the list to check for losses: each name of each grant that is neither released nor lost.</summary>
        internal List<Tuple<Holding, string>> Open()
        {
            lock (table)
            {
                var open = table.SelectMany(pair => pair.Value.Where(one => one.IsOpen)
                    .Select(one => Tuple.Create(one, pair.Key.Item3))).ToList();
                if (open.Count > 0) lists++;
                return open;
            }
        }

        private List<Holding> All()
        {
            return table.Values.SelectMany(same => same).Distinct().ToList();
        }
    }
}
