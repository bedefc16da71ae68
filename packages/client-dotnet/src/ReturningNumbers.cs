using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// The numbers that this process has just rolled back, until the cluster has them again. The next draw of the same counter
    /// waits briefly for them, so that documents get their numbers in order.
    /// </summary>
    internal sealed class ReturningNumbers
    {
        private readonly SettlerConnection connection;
        private readonly Stopwatch clock = Stopwatch.StartNew();
        /// <summary>For each number, the task that returns it, and the time until which draws wait for that task.</summary>
        private readonly IDictionary<DrawnNumber, Tuple<Task, long>> returning = new ConcurrentDictionary<DrawnNumber, Tuple<Task, long>>();
        /// <summary>The count of rollbacks of each number, by counter and value.</summary>
        private readonly ConcurrentDictionary<string, int> rollbacks = new ConcurrentDictionary<string, int>();

        internal ReturningNumbers(SettlerConnection connection)
        {
            this.connection = connection;
        }

        /// <summary>Records a number until the task <paramref name="done"/> has returned it.</summary>
        internal void Add(DrawnNumber number, Task done, bool isAwaited)
        {
            returning[number] = Tuple.Create(done, isAwaited ? clock.ElapsedMilliseconds + Tuning.DrawWaitMs : 0);
            done.ContinueWith(ended => returning.Remove(number), TaskScheduler.Default);
        }

        /// <summary>Returns the task that is returning the number, or null.</summary>
        internal Task TaskOf(DrawnNumber number) => returning.TryGetValue(number, out var one) ? one.Item1 : null;

        /// <summary>
        /// Counts a rollback, and returns true if draws should overtake the number. Otherwise a number that always fails would
        /// stop its counter.
        /// </summary>
        internal bool KeepsFailing(Row row)
        {
            if (rollbacks.Count >= Tuning.QueueMax) rollbacks.Clear();
            return rollbacks.AddOrUpdate(row.Counter + " " + row.Value, 1, (key, count) => count + 1) >= Tuning.SuspiciousMax;
        }

        /// <summary>Waits briefly until the returning numbers of this sequence's counter are free.</summary>
        internal async Task WaitForReturnsAsync(Sequence sequence)
        {
            foreach (var one in returning.Where(other => other.Key.Sequence.HasCountersOf(sequence)))
            {
                var done = one.Value.Item1;
                // The caller may hold the connection for which the settler waits.
                while (!done.IsCompleted && clock.ElapsedMilliseconds < one.Value.Item2
                    && !(one.Key.IsOpen && !connection.HasConnection && connection.IsStalled(Settler.LookMs)))
                {
                    await Task.WhenAny(done, Task.Delay(Settler.LookMs)).ConfigureAwait(false);
                }
            }
        }
    }
}
