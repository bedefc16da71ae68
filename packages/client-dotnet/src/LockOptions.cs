using System;
using System.Threading;

namespace Tranca
{
    /// <summary>The options of a request for a lock.</summary>
    public sealed class LockOptions
    {
        /// <summary>
        /// The longest wait for the lock. After it, the call is refused with <c>timeout</c>; with zero or less, at once with
        /// <c>held</c>.
        /// </summary>
        public TimeSpan Wait { get; set; } = Timeout.InfiniteTimeSpan;

        /// <summary>
        /// The enclosing lock, for a call inside its work: a <see cref="LockScope"/> or a <see cref="Held"/>. The call gets the names of
        /// that lock again without waiting, and a deadlock through them is found at once. Parallel calls that pass the same lock do not
        /// exclude each other on its names. See also <see cref="LockScope.None"/>.
        /// </summary>
        public LockScope Within { get; set; }

        /// <summary>
        /// If true, the owner is the holder instead of this call. It then gets a name again at once if it has taken that name with this
        /// option, from any of its tasks. Use it only for an owner that does one thing at a time.
        /// </summary>
        public bool Reentrant { get; set; }

        /// <summary>
        /// False permits <c>WithLockAsync</c> inside a transaction. The lock then ends before the COMMIT, so it must guard something
        /// other than the rows of that transaction, such as a file.
        /// </summary>
        public bool GuardsRows { get; set; } = true;

        /// <summary>
        /// If true, the lock is taken in shared mode: other shared holders may have it at the same time, but no exclusive
        /// holder.
        /// </summary>
        public bool Shared { get; set; }

        internal string Mode => Shared ? "shared" : "exclusive";
    }
}
