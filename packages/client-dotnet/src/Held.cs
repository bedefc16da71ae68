using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>A grant of locks, permits, a code or license units. It lasts until it is released or lost.</summary>
    public sealed partial class Held : IDisposable
    {
        private readonly Owner owner;
        /// <summary>
        /// The object that releases this grant. Null for a lock that has sent no request, because it has only borrowed names or
        /// none.
        /// </summary>
        private readonly Grants grants;
        private readonly Holding holding;
        private readonly string operation;
        private readonly JObject fields;
        /// <summary>
        /// The request that releases this grant. Every attempt reuses it with its key, so the cluster executes it once.
        /// </summary>
        private Request release;
        /// <summary>The latest downgrade. A release waits for it, because the release must name the lock's current mode.</summary>
        private Task downgrading = Task.CompletedTask;
        private volatile bool isSplit;
        private Task releasing;

        /// <summary>
        /// The fencing token, which is larger than all earlier ones. Store it with the protected data, and refuse smaller
        /// tokens there.
        /// </summary>
        public long Token => Used.Max(held => held.OwnToken);

        /// <summary>The whole answer of the cluster.</summary>
        public JObject Result { get; }

        /// <summary>
        /// True while the grant is held. False after its release or loss, and while the session is not guaranteed, as after a
        /// sleep of the machine.
        /// </summary>
        public bool IsHeld => IsOpen && Used.All(held => held.grants?.Holdings.IsHeld(held.holding) ?? true);

        /// <summary>A token that is canceled as soon as the grant is lost, but not by its release. Pass it to the work.</summary>
        public CancellationToken Lost => lenders.Length == 0 ? OwnLost : JoinedLost();

        /// <summary>
        /// The reason for the loss: <c>forced</c>, <c>idle</c>, <c>excluded</c>, <c>expired</c>, <c>ownerReleased</c>,
        /// <c>sessionLost</c>, <c>closed</c> or <c>unknown</c>. Null while the grant is not lost.
        /// </summary>
        public string LossReason => Used.Select(held => held.holding.LossReason).FirstOrDefault(reason => reason != null);

        /// <summary>The token of this lock's own request, or 0 if it has made none.</summary>
        internal long OwnToken => holding.Token;

        /// <summary>The header <c>Tranca-Confirm</c> for this lock's release, or null.</summary>
        internal string Confirmations { private get; set; }

        /// <summary>True if this lock's release has confirmed the numbers in <see cref="Confirmations"/>.</summary>
        internal bool HasConfirmed => release?.HasConfirmed == true;

        private CancellationToken OwnLost => grants?.Holdings.TokenOf(holding) ?? CancellationToken.None;

        /// <summary>
        /// Wraps the <paramref name="result"/> of an <paramref name="operation"/> that was sent with the fields
        /// <paramref name="asked"/>.
        /// </summary>
        internal Held(Owner owner, Grants grants, Holding holding, string operation, JObject asked, JObject result)
        {
            this.owner = owner;
            this.grants = grants;
            this.holding = holding;
            this.operation = operation;
            Result = result;
            fields = Undo.FieldsOf(operation, asked, result);
            isShared = (string)fields["mode"] == "shared";
        }

        /// <summary>Returns a lock that has no names, and sends no request.</summary>
        internal static Held Nothing(Owner owner)
        {
            var asked = new JObject { ["locks"] = new JArray() };
            var result = new JObject { ["token"] = 0, ["counts"] = new JArray() };
            return new Held(owner, null, Holding.Of("lock.acquire", "", asked, result, 0), "lock.acquire", asked, result);
        }

        /// <summary>
        /// Makes an exclusive lock shared, without letting another writer in between. A re-entrant name stays exclusive while
        /// the owner has another exclusive lock on it. The names of <see cref="LockOptions.Within"/> do not change.
        /// </summary>
        public Task DowngradeAsync()
        {
            if (operation != "lock.acquire") throw new InvalidOperationException("Only a lock can be downgraded.");
            if (grants == null) return Task.CompletedTask;
            lock (Nesting)
            {
                const string inUse = "A call within this lock still uses its names: wait for that call before the downgrade.";
                if (IsOpen && users > 1) return Task.FromException(RefusedException.Local("invalid", inUse));
                isShared |= IsOpen;
            }
            lock (fields) return downgrading = DowngradeAfterAsync(downgrading, !IsOpen);
        }

        /// <summary>Tells the cluster that the license is still in use, which restarts its idle time.</summary>
        public Task RenewAsync()
        {
            if (operation != "license.checkout") throw new InvalidOperationException("Only a license can be renewed.");
            return UseAsync("license.renew");
        }

        /// <summary>
        /// Releases the grant. A second call waits for the first one, and retries if that has failed. After the client was
        /// closed, it does nothing. It throws <see cref="SessionLostException"/> if the grant may already have belonged to
        /// another holder.
        /// </summary>
        public Task ReleaseAsync()
        {
            lock (fields)
            {
                if (releasing == null || releasing.IsFaulted) releasing = LeaveAsync(false);
                return releasing;
            }
        }

        /// <summary>Releases the grant as <see cref="ReleaseAsync"/> does, and blocks the calling thread meanwhile.</summary>
        public void Dispose()
        {
            LeaveAsync(true).GetAwaiter().GetResult();
        }

        /// <summary>
        /// Returns true if the lock belongs to this session. A lock that has sent no request belongs to every session.
        /// </summary>
        internal bool IsOf(Grants session)
        {
            return grants == null || grants == session;
        }

        /// <summary>Throws if this lock's own grant has been lost. The error is the one that a release would throw.</summary>
        private void ThrowIfLost()
        {
            if (holding.LossReason == null) return;
            throw grants.Holdings.EndError
                ?? RefusedException.Local("notHolder", "'" + holding.Entries.Keys.First() + "' was lost before: " + holding.LossReason);
        }

        private async Task DowngradeAfterAsync(Task before, bool isGivenBack)
        {
            await Grants.Quietly(before).ConfigureAwait(false);
            // Refuse this here, because the cluster would downgrade another grant that has the same token.
            if (isGivenBack) throw RefusedException.Local("notHolder", "'" + holding.Entries.Keys.First() + "' was released before.");
            await UseAsync("lock.downgrade").ConfigureAwait(false);
            lock (fields) fields["mode"] = "shared";
        }

        private async Task UseAsync(string command)
        {
            try
            {
                await owner.RequestAsync(command, fields).ConfigureAwait(false);
            }
            catch (RefusedException refusal) when (refusal.Code == "notHolder" || refusal.Code == "unknownGrant")
            {
                grants.Holdings.Lose(holding, "unknown", (string)refusal.Problem["name"]);
                throw;
            }
        }

        private async Task GiveBackAsync(bool blocks)
        {
            if (grants == null || holding.IsReleased) return;
            grants.Holdings.GiveBack(holding);
            try
            {
                var reason = holding.LossReason;
                var hasToken = holding.Kind == "lock" || holding.Kind == "license";
                if (!hasToken && reason != null && reason != "closed" && reason != "sessionLost")
                {
                    // Permits and codes have no token, so the release could end a newer grant of the same owner.
                    throw RefusedException.Local("notHolder", "'" + holding.Entries.Keys.First() + "' was lost before: " + reason);
                }
                if (holding.Kind != "code") await SendAsync(blocks).ConfigureAwait(false);
                else await grants.Codes.RunAsync(owner.Name, holding.Entries.Keys.First(), () => SendIfLastAsync(blocks)).ConfigureAwait(false);
            }
            catch (TrancaException error) when (error.Code == "closed")
            {
                // Closing the client has already released the grant.
            }
            finally
            {
                grants.Holdings.Remove(holding);
            }
            holding.IsReleased = true;
        }

        /// <summary>
        /// Releases a code, unless the owner still holds it through another object. Returns true if it has sent the release.
        /// </summary>
        private async Task<bool> SendIfLastAsync(bool blocks)
        {
            var isLast = !grants.Holdings.HasCode(owner.Name, holding.Entries.Keys.First());
            if (isLast) await SendAsync(blocks).ConfigureAwait(false);
            return isLast;
        }

        private async Task SendAsync(bool blocks)
        {
            Task before;
            lock (fields) before = downgrading;
            await Grants.Quietly(before).ConfigureAwait(false);
            lock (fields)
            {
                if (release == null)
                {
                    release = Request.Operation(Undo.ReleaseOf(operation), owner.Name, fields);
                    release.Confirmations = Confirmations;
                }
            }
            var refusal = await TrySendAsync(release, blocks).ConfigureAwait(false);
            if (refusal == null) return;
            // If a lock of several names has lost one, the cluster refuses the whole release. Release each name separately
            // then.
            var hasOthers = refusal.Code == "notHolder" && holding.Entries.Count > 1 && !isSplit;
            isSplit = true;
            foreach (var name in holding.Entries.Keys.Where(name => hasOthers))
            {
                var alone = Request.Operation("lock.release", owner.Name, new { names = new[] { name }, token = OwnToken, mode = fields["mode"] });
                await TrySendAsync(alone, blocks).ConfigureAwait(false);
            }
            throw refusal;
        }

        private async Task<RefusedException> TrySendAsync(Request request, bool blocks)
        {
            try
            {
                if (blocks) grants.GiveBack(request);
                else await grants.GiveBackAsync(request).ConfigureAwait(false);
                return null;
            }
            catch (RefusedException refusal)
            {
                return refusal;
            }
        }
    }
}
