using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using static System.FormattableString;

namespace Tranca
{
    /// <summary>
    /// Implements <c>Connector.WithLockAsync</c>. Each outermost call gets a new owner, so the cluster makes all other tasks wait.
    /// A nested call uses the same owner, and shares the grants of the enclosing calls without a request.
    /// </summary>
    internal sealed class TaskLocker
    {
        private const int UserSizeMax = 200;

        private readonly Sessions sessions;
        /// <summary>The innermost call of <c>WithLockAsync</c> inside whose work the current task runs.</summary>
        private readonly AsyncLocal<Block> current = new AsyncLocal<Block>();
        /// <summary>The mutex for <see cref="Block.IsOpen"/> and <see cref="Grant.Users"/>.</summary>
        private readonly object guard = new object();
        private long taskCount;

        /// <summary>One call of <c>WithLockAsync</c>, with the lock grants that protect its work.</summary>
        private sealed class Block
        {
            internal Block Outer;
            internal Owner Owner;
            internal List<Grant> Grants;
            /// <summary>
            /// True until the work of this <c>WithLockAsync</c> call ends. A task that outlives the work no longer counts as
            /// nested in the call.
            /// </summary>
            internal bool IsOpen = true;
        }

        /// <summary>
        /// A lock that one or several nested calls of <c>WithLockAsync</c> use. The last of these calls to end releases the
        /// lock.
        /// </summary>
        private sealed class Grant
        {
            internal Held Held;
            internal bool IsShared;
            internal int Users = 1;
        }

        internal TaskLocker(Sessions sessions)
        {
            this.sessions = sessions;
        }

        internal async Task<T> RunAsync<T>(
            IEnumerable<string> names, Func<LockScope, Task<T>> work, string user, TimeSpan? wait, bool isShared,
            CancellationToken cancellation)
        {
            var wanted = (names ?? throw new ArgumentNullException(nameof(names))).Distinct().ToArray();
            if (wanted.Contains(null)) throw new ArgumentException("names: a name is null, expected a text");
            if (work == null) throw new ArgumentNullException(nameof(work));
            if (Encoding.UTF8.GetByteCount(user ?? "") > UserSizeMax)
            {
                throw new ArgumentException("user: '" + user + "', expected at most " + UserSizeMax + " bytes");
            }
            cancellation.ThrowIfCancellationRequested();
            var block = Open(wanted, user);
            T result;
            try
            {
                var reentered = block.Grants.Select(grant => grant.Held).ToList();
                foreach (var held in reentered) held.ThrowIfLost();
                if (!isShared && block.Grants.Any(grant => grant.IsShared))
                {
                    throw RefusedException.Local("upgrade", "An exclusive lock was asked for inside a shared lock of the same name.");
                }
                var options = new LockOptions { Reentrant = false, Shared = isShared, Wait = wait ?? Timeout.InfiniteTimeSpan };
                var missing = wanted.Where(name => !reentered.Any(held => held.Has(name))).ToArray();
                // No ConfigureAwait(false) here, so that the work runs in the caller's synchronization context.
                var taken = await block.Owner.LockForWorkAsync(options, missing, cancellation);
                block.Grants.Add(new Grant { Held = taken, IsShared = isShared });
                current.Value = block;
                var all = reentered.Concat(new[] { taken }).ToList();
                using (var lost = CancellationTokenSource.CreateLinkedTokenSource(all.Select(held => held.Lost).ToArray()))
                {
                    result = await work(new LockScope(wanted, all, lost.Token)).ConfigureAwait(false);
                }
                foreach (var held in reentered) held.ThrowIfLost();
            }
            catch
            {
                // Release the locks and ignore a failure of the release, so that the caller sees the original error.
                await Grants.Quietly(CloseAsync(block)).ConfigureAwait(false);
                throw;
            }
            await CloseAsync(block).ConfigureAwait(false);
            return result;
        }

        /// <summary>
        /// Returns the record of a new <c>WithLockAsync</c> call. The new call shares each lock that a running enclosing call
        /// holds for one of the wanted names.
        /// </summary>
        private Block Open(string[] wanted, string user)
        {
            lock (guard)
            {
                var enclosing = new List<Block>();
                for (var block = current.Value; block != null; block = block.Outer)
                {
                    if (block.IsOpen) enclosing.Add(block);
                }
                var shared = enclosing.SelectMany(block => block.Grants).Distinct().Where(grant => wanted.Any(grant.Held.Has)).ToList();
                foreach (var grant in shared) grant.Users++;
                var outer = enclosing.FirstOrDefault();
                var owner = outer?.Owner ?? new Owner(sessions, Invariant($"{user} (task {++taskCount})").TrimStart(' ')) { IsOfOneTask = true };
                return new Block { Outer = outer, Owner = owner, Grants = shared };
            }
        }

        private Task CloseAsync(Block block)
        {
            var unused = new List<Held>();
            lock (guard)
            {
                block.IsOpen = false;
                foreach (var grant in block.Grants)
                {
                    if (--grant.Users == 0) unused.Add(grant.Held);
                }
            }
            return Task.WhenAll(unused.Select(held => held.ReleaseAsync()));
        }
    }
}
