using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Tranca
{
    // A call that passes an enclosing lock as Within borrows the names of that lock. The last user of a grant releases it.

    /// <summary>The names that a lock call borrows from the lock that it has passed as <see cref="LockOptions.Within"/>.</summary>
    internal sealed class Loan
    {
        internal Held Within;
        /// <summary>All names of the call.</summary>
        internal string[] Names;
        /// <summary>The names that the cluster must grant.</summary>
        internal string[] Fresh;
        /// <summary>The locks that stay held while the call waits, with the innermost last.</summary>
        internal List<Held> Proven = new List<Held>();
        /// <summary>The locks whose names the call uses without asking the cluster.</summary>
        internal Held[] Lenders = new Held[0];
    }

    public sealed partial class Held
    {
        /// <summary>The mutex for the nesting of all locks. It is static, because one call may borrow from several locks.</summary>
        private static readonly object Nesting = new object();

        private Held within;
        private Held[] lenders = new Held[0];
        /// <summary>The number of open locks that use this lock's grant: this one, and those that have borrowed it.</summary>
        private int users = 1;
        /// <summary>The grants that this lock must release, because it was their last user. Null while this lock is open.</summary>
        private volatile Held[] toRelease;
        /// <summary>True for a shared grant, and from the moment when a downgrade begins.</summary>
        private bool isShared;
        private CancellationTokenSource anyLost;
        private CancellationToken? lost;

        /// <summary>True until the program releases this lock, even if it is lost.</summary>
        internal bool IsOpen => toRelease == null;

        /// <summary>All names of the lock, also the borrowed ones.</summary>
        internal string[] Names { get; private set; } = new string[0];

        /// <summary>The locks that this one has borrowed, and then this one.</summary>
        internal IEnumerable<Held> Used => lenders.Append(this);

        /// <summary>
        /// Borrows the names that <paramref name="within"/> or its enclosing locks hold. Pass the result to <see cref="With"/>;
        /// releasing that lock ends the loan.
        /// </summary>
        internal static Loan Borrow(Held within, string[] names, bool isShared)
        {
            var loan = new Loan { Within = within, Names = names, Fresh = names };
            if (within == null) return loan;
            if (within.operation != "lock.acquire") throw new ArgumentException("within: " + within.holding.Kind + " given, expected a lock");
            lock (Nesting)
            {
                for (var outer = within; outer != null && outer.IsOpen; outer = outer.within) loan.Proven.InsertRange(0, outer.Used);
                foreach (var proven in loan.Proven) proven.ThrowIfLost();
                var byLender = names.ToLookup(name => loan.Proven.FindLast(proven => proven.holding.Entries.ContainsKey(name)));
                loan.Fresh = byLender[null].ToArray();
                loan.Lenders = byLender.Select(group => group.Key).Where(lender => lender != null).ToArray();
                if (!isShared && loan.Lenders.Any(lender => lender.isShared))
                {
                    throw RefusedException.Local("upgrade", "An exclusive lock was asked for within a shared lock of the same name.");
                }
                foreach (var lender in loan.Lenders) lender.users++;
            }
            return loan;
        }

        /// <summary>Adds the borrowed names to a new lock, before the program gets it.</summary>
        internal Held With(Loan loan)
        {
            within = loan.Within;
            lenders = loan.Lenders;
            Names = loan.Names;
            return this;
        }

        /// <summary>Returns a token that is canceled when this lock's grant or a borrowed one is lost.</summary>
        private CancellationToken JoinedLost()
        {
            lock (Nesting)
            {
                if (lost != null || !IsOpen) return lost ?? new CancellationToken(LossReason != null);
                anyLost = CancellationTokenSource.CreateLinkedTokenSource(Used.Select(held => held.OwnLost).ToArray());
                return (lost = anyLost.Token).Value;
            }
        }

        /// <summary>Ends this lock's use of each grant, and releases the grants that no other lock uses. Throws if one was lost.</summary>
        private async Task LeaveAsync(bool blocks)
        {
            lock (Nesting)
            {
                toRelease = toRelease ?? Used.Where(held => --held.users == 0).ToArray();
                within = null;
            }
            // Dispose on another thread, because Dispose waits for the application's callbacks, which may themselves release
            // this lock.
            if (anyLost != null) _ = Task.Run(() => anyLost.Dispose());
            await Task.WhenAll(toRelease.Select(held => held.GiveBackAsync(blocks))).ConfigureAwait(false);
            foreach (var held in Used.Except(toRelease).Where(held => held.holding.LossReason != "closed")) held.ThrowIfLost();
        }
    }
}
