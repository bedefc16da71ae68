using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Key = System.Tuple<string, string, string>;

namespace Tranca
{
    /// <summary>Everything that the objects of this client hold, by kind, owner and name.</summary>
    internal sealed class Holdings
    {
        private readonly Caller caller;
        private readonly Dictionary<Key, List<Holding>> table = new Dictionary<Key, List<Holding>>();
        private volatile int lists;

        /// <summary>How many lists were made for the gateway.</summary>
        internal int Lists => lists;

        /// <summary>Why everything is lost; null: the session lives.</summary>
        internal TrancaException EndError { get; private set; }

        /// <summary>Set when something is added.</summary>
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
        /// <paramref name="fresh"/>: the names of which its owner had nothing before, so that older grants of them are gone.
        /// Returns how many lists were made without it.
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

        /// <summary>Notes that the program gives it back. From now on, it cannot be lost.</summary>
        internal void GiveBack(Holding holding)
        {
            ReasonOf(holding);
            lock (table) holding.IsGivenBack = true;
        }

        /// <summary>Whether an object of the owner has this code, and is not being given back.</summary>
        internal bool HasCode(string owner, string code)
        {
            lock (table) return table.TryGetValue(Tuple.Create("code", owner, code), out var same) && same.Any(one => one.IsOpen);
        }

        /// <summary>Null: all codes of the owner.</summary>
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

        /// <summary>Null: all its names.</summary>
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

        /// <summary>A lock of several names is lost with any one, and keeps the others until it is given back.</summary>
        internal void Lose(Holding holding, string reason, string name = null)
        {
            lock (table)
            {
                if (holding.IsOpen)
                {
                    holding.LossReason = reason;
                    // The callbacks of the application may take any time.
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

        /// <summary>The owner's release is sent. A grant that crosses it may come before or after it: the gateway tells which.</summary>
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

        /// <summary>What the gateway is asked about: each name of each holding that is open.</summary>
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
