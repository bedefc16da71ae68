using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// Records the locks that the current async task has asked for. The cluster knows only owners, and several tasks may
    /// share one owner. So each lock request lists the locks that its task holds. With that list, the cluster can tell a
    /// deadlock from two tasks that each take one lock.
    /// </summary>
    internal static class TaskLocks
    {
        private const int WithinMax = 64;
        /// <summary>
        /// The limit on the lock names in one request: the requested names plus those listed as already held (<c>inside</c>).
        /// </summary>
        private const int NamesMax = 2000;

        /// <summary>The current task's calls for locks that are not re-entrant, with the innermost lock first.</summary>
        private static readonly AsyncLocal<Task<Held>[]> Asked = new AsyncLocal<Task<Held>[]>();
        /// <summary>
        /// The current task's calls of <c>WithLockAsync</c> for re-entrant locks, with the innermost lock first.
        /// </summary>
        private static readonly AsyncLocal<Task<Held>[]> Reentrant = new AsyncLocal<Task<Held>[]>();

        /// <summary>No async method may stand between the task and this call: it would take the change back when it returns.</summary>
        internal static void Remember(Task<Held> call)
        {
            Add(Asked, call, WithinMax);
        }

        /// <summary>
        /// Records that the current task has asked for a re-entrant lock. The record is in an <c>AsyncLocal</c>, so it is
        /// dropped when the calling async method returns.
        /// </summary>
        internal static void RememberReentrant(Task<Held> call)
        {
            Add(Reentrant, call, NamesMax);
        }

        /// <summary>The field <c>within</c> of a request of this task.</summary>
        internal static long[] TokensOf(Owner owner)
        {
            return HeldIn(Asked).Where(one => one.IsOf(owner)).Select(one => one.Token).ToArray();
        }

        /// <summary>
        /// Returns the names of the locks that the current task holds through any owner, for the field <c>inside</c> of a
        /// lock request.
        /// </summary>
        internal static string[] Names(int requestedCount)
        {
            // Put the re-entrant locks first, so that they stay if the list is cut short. The cluster's deadlock search needs
            // their names.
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
