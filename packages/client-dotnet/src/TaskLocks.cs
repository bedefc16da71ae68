using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// The locks that the current flow of calls has asked for. The cluster knows owners, and not their tasks. To tell a deadlock from
    /// two tasks that take one lock each, the cluster needs to know inside which locks a request waits.
    /// </summary>
    internal static class TaskLocks
    {
        private const int WithinMax = 64;
        /// <summary>The limit on the names of one request, counting the requested names and those in <c>inside</c>.</summary>
        private const int NamesMax = 2000;

        /// <summary>The locks that are not re-entrant. The innermost lock is the first.</summary>
        private static readonly AsyncLocal<Task<Held>[]> Asked = new AsyncLocal<Task<Held>[]>();
        /// <summary>The re-entrant locks of <c>WithLockAsync</c>. The innermost lock is the first.</summary>
        private static readonly AsyncLocal<Task<Held>[]> Reentrant = new AsyncLocal<Task<Held>[]>();

        /// <summary>No async method may stand between the task and this call: it would take the change back when it returns.</summary>
        internal static void Remember(Task<Held> call)
        {
            Add(Asked, call, WithinMax);
        }

        /// <summary>Records a re-entrant lock of this task. An async method that calls this loses the record when it returns.</summary>
        internal static void RememberReentrant(Task<Held> call)
        {
            Add(Reentrant, call, NamesMax);
        }

        /// <summary>The field <c>within</c> of a request of this task.</summary>
        internal static long[] TokensOf(Owner owner)
        {
            return HeldIn(Asked).Where(one => one.IsOf(owner)).Select(one => one.Token).ToArray();
        }

        /// <summary>Returns the field <c>inside</c> of a request of this task: the names that the task holds, by any owner.</summary>
        internal static string[] Names(int requestedCount)
        {
            // The re-entrant names come first, because the cluster's search for deadlocks depends on them.
            var names = HeldIn(Reentrant).Concat(HeldIn(Asked)).SelectMany(one => one.Names);
            return names.Distinct().Take(Math.Max(1, NamesMax - requestedCount)).ToArray();
        }

        private static void Add(AsyncLocal<Task<Held>[]> calls, Task<Held> call, int countMax)
        {
            var open = (calls.Value ?? new Task<Held>[0]).Where(one => !one.IsCompleted || IsHeld(one));
            calls.Value = new[] { call }.Concat(open).Take(countMax).ToArray();
        }

        private static IEnumerable<Held> HeldIn(AsyncLocal<Task<Held>[]> calls)
        {
            return (calls.Value ?? new Task<Held>[0]).Where(IsHeld).Select(one => one.Result);
        }

        private static bool IsHeld(Task<Held> call)
        {
            return call.Status == TaskStatus.RanToCompletion && call.Result.IsHeld;
        }
    }
}
