using System;
using System.Threading;

namespace Tranca
{
    /// <summary>How to ask for a lock.</summary>
    public sealed class LockOptions
    {
        /// <summary>After this time the call is refused with <c>timeout</c>; with zero or less, at once with <c>held</c>.</summary>
        public TimeSpan Wait { get; set; } = Timeout.InfiniteTimeSpan;

        /// <summary>False: other tasks of the same owner wait too, and each gets a token of its own.</summary>
        public bool Reentrant { get; set; } = true;

        /// <summary>
        /// If true, the lock is taken in shared mode: other shared holders may have it at the same time, but no exclusive
        /// holder.
        /// </summary>
        public bool Shared { get; set; }

        internal string Mode => Shared ? "shared" : "exclusive";
    }
}
