using System;
using System.Collections.Generic;
using System.Linq;

namespace Tranca
{
    /// <summary>
    /// The largest number of each counter that this process knows to be committed. If the cluster and the database are both
    /// restored from backups, only the clients still know these numbers.
    /// </summary>
    internal sealed class CommittedNumbers
    {
        /// <summary>The one instance, which outlives every session of the process.</summary>
        internal static readonly CommittedNumbers OfProcess = new CommittedNumbers();

        /// <summary>
        /// The largest numbers, by database and counter. At the limit, the least recently used counter is dropped.
        /// </summary>
        private readonly Dictionary<Tuple<long, string>, Entry> largest = new Dictionary<Tuple<long, string>, Entry>();
        private long uses;

        internal void Note(long database, Row row)
        {
            var key = Tuple.Create(database, row.Counter);
            lock (largest)
            {
                if (!largest.TryGetValue(key, out var entry)) largest[key] = entry = new Entry();
                if (string.CompareOrdinal(row.Value, entry.Value) > 0) entry.Value = row.Value;
                entry.Use = ++uses;
                if (largest.Count <= Tuning.CommittedCountersMax) return;
                largest.Remove(largest.Aggregate((one, other) => one.Value.Use < other.Value.Use ? one : other).Key);
            }
        }

        internal Dictionary<string, string> Of(long database)
        {
            lock (largest)
            {
                return largest.Where(one => one.Key.Item1 == database).ToDictionary(one => one.Key.Item2, one => one.Value.Value);
            }
        }

        private sealed class Entry
        {
            internal string Value = "";
            internal long Use;
        }
    }
}
