using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    // The requests for locks. Each call is a holder of its own, and waits in the cluster: see docs/lock-rules.md.

    public sealed partial class Owner
    {
        private const string Cures =
            "SELECT ... FOR UPDATE, or pass guardsRows: false (in LockOptions, GuardsRows = false) if the lock guards no rows of this transaction";

        /// <summary>
        /// True if the owner serves only one call, and so holds no other locks that the cluster could take as hints.
        /// </summary>
        internal bool IsSingleUse { get; set; }

        /// <summary>The field <c>lease</c> of the owner's lock request, if the owner serves one save of a user's lease.</summary>
        internal object Lease { get; set; }

        /// <summary>Runs the work while holding a lock, and always releases the lock afterwards.</summary>
        internal async Task<T> RunBlockAsync<T>(LockOptions options, string[] names, Func<Held, Task<T>> work, CancellationToken cancellation)
        {
            var around = Enclosing.Of(options);
            // No ConfigureAwait(false) here, so that the work runs in the caller's synchronization context.
            var held = await TakeAsync("block", options, names, around, cancellation);
            var confirmations = new LateConfirmations(AnySession, Enclosing.Current.Confirmations);
            T result;
            try
            {
                around.Enter(held, confirmations);
                result = await work(held).ConfigureAwait(false);
            }
            catch
            {
                // Ignore an error of the release, so that the caller gets the error of the work.
                await Grants.Quietly(confirmations.ReleaseAsync(held)).ConfigureAwait(false);
                throw;
            }
            await confirmations.ReleaseAsync(held).ConfigureAwait(false);
            return result;
        }

        /// <summary>
        /// Takes a lock for a <c>block</c> (a <c>WithLockAsync</c>) or a <c>handle</c> (a <c>LockAsync</c>). Names that the
        /// call borrows need no request.
        /// </summary>
        private async Task<Held> TakeAsync(string call, LockOptions options, string[] given, Enclosing around, CancellationToken cancellation)
        {
            var names = given.Distinct().ToArray();
            if (names.Contains(null)) throw new ArgumentException("names: a name is null, expected a text");
            cancellation.ThrowIfCancellationRequested();
            var loan = Held.Borrow(options.Within?.Held, names, options.Shared);
            try
            {
                if (call == "block" && options.GuardsRows && loan.Fresh.Length > 0 && around.IsInTransaction)
                {
                    throw Mistake.LockInTransaction(Cures);
                }
                if (names.Length == 0) return Held.Nothing(this).With(loan);
                var fields = Json.From(new { locks = loan.Fresh.Select(name => new { name, mode = options.Mode }), waitMs = Ms(options.Wait) });
                if (!options.Reentrant) fields["call"] = call;
                if (Lease != null) fields["lease"] = Json.From(Lease);
                // If this field is present, even as an empty list, the cluster takes the owner's other LockAsync locks as hints
                // for deadlocks.
                if (!IsSingleUse && options.Within != LockScope.None) fields["hints"] = new JArray();
                var live = sessions == null ? this : await InSessionAsync(Task.FromResult, cancellation).ConfigureAwait(false);
                return (await live.AskAsync(fields, loan, around, cancellation).ConfigureAwait(false)).With(loan);
            }
            catch
            {
                await Grants.Quietly(Held.Nothing(this).With(loan).ReleaseAsync()).ConfigureAwait(false);
                throw;
            }
        }

        private async Task<Held> AskAsync(JObject fields, Loan loan, Enclosing around, CancellationToken cancellation)
        {
            if (!loan.Proven.All(held => held.IsOf(grants)))
            {
                throw RefusedException.Local("invalid", "within: a lock of another session given, expected a lock of the same connector or client");
            }
            if (loan.Fresh.Length == 0) return Held.Nothing(this);
            var proofs = TokensOf(loan.Proven);
            var hints = TokensOf(around.Locks.SelectMany(held => held.Used)).Except(proofs).ToArray();
            if (proofs.Length > 0) fields["proofs"] = new JArray(proofs);
            if (hints.Length > 0) fields["hints"] = new JArray(hints);
            return await HoldAsync("lock.acquire", fields, cancellation).ConfigureAwait(false);
        }

        /// <summary>Returns the tokens of those locks that this session has from the cluster. The innermost stay if there are too many.</summary>
        private long[] TokensOf(IEnumerable<Held> locks)
        {
            var tokens = locks.Where(held => held.IsOf(grants) && held.OwnToken > 0).Select(held => held.OwnToken).Distinct().ToArray();
            return tokens.Skip(tokens.Length - Tuning.WithinMax).ToArray();
        }
    }
}
