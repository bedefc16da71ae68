using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>Locks, permits, a code or units of a license, until they are given back or lost.</summary>
    public sealed partial class Held : IDisposable
    {
        private readonly Owner owner;
        /// <summary>
        /// The session's object that releases this grant. Null for the lock of an empty list of names, which needs no
        /// session.
        /// </summary>
        private readonly Grants grants;
        private readonly Holding holding;
        private readonly string operation;
        private readonly JObject fields;
        /// <summary>Every attempt has the same key, so the cluster executes only one.</summary>
        private Request release;
        /// <summary>The latest downgrade. A request that overtook it would name the wrong mode.</summary>
        private Task downgrading = Task.CompletedTask;
        private volatile bool isSplit;
        private Task releasing;

        /// <summary>Larger than all earlier ones: store it with the data that is protected, and refuse smaller ones there.</summary>
        public long Token { get; }

        /// <summary>The whole answer of the cluster.</summary>
        public JObject Result { get; }

        /// <summary>False once it is given back or lost, and while the session is not sure, as after a sleep of the machine.</summary>
        public bool IsHeld => grants?.Holdings.IsHeld(holding) ?? holding.IsOpen;

        /// <summary>Canceled at once when it is lost, not when it is given back. Pass it to the work.</summary>
        public CancellationToken Lost => grants?.Holdings.TokenOf(holding) ?? CancellationToken.None;

        /// <summary>
        /// <c>forced</c>, <c>idle</c>, <c>excluded</c>, <c>expired</c>, <c>ownerReleased</c>, <c>sessionLost</c>, <c>closed</c>
        /// or <c>unknown</c>. Null: it is not lost.
        /// </summary>
        public string LossReason => holding.LossReason;

        internal Holding Holding => holding;

        internal IEnumerable<string> Names => holding.Entries.Keys;

        /// <summary><paramref name="operation"/> has asked for it with the fields <paramref name="asked"/>.</summary>
        internal Held(Owner owner, Grants grants, Holding holding, string operation, JObject asked, JObject result)
        {
            this.owner = owner;
            this.grants = grants;
            this.holding = holding;
            this.operation = operation;
            Result = result;
            Token = (long?)result["token"] ?? 0;
            fields = Undo.FieldsOf(operation, asked, result);
        }

        /// <summary>Returns the lock of an empty list of names. It holds nothing, and sends no request.</summary>
        internal static Held Nothing(Owner owner)
        {
            var asked = new JObject { ["locks"] = new JArray() };
            var result = new JObject { ["token"] = 0, ["counts"] = new JArray() };
            return new Held(owner, null, Holding.Of("lock.acquire", owner.Name, asked, result, 0), "lock.acquire", asked, result);
        }

        /// <summary>
        /// An exclusive lock becomes shared: others read as well, and nobody gets in between. The name stays exclusive while the
        /// owner has another exclusive lock on it.
        /// </summary>
        public Task DowngradeAsync()
        {
            if (operation != "lock.acquire") throw new InvalidOperationException("Only a lock can be downgraded.");
            if (grants == null) return Task.CompletedTask;
            lock (fields) return downgrading = DowngradeAfterAsync(downgrading, holding.IsGivenBack);
        }

        /// <summary>A license is still in use: its idle time begins again.</summary>
        public Task RenewAsync()
        {
            if (operation != "license.checkout") throw new InvalidOperationException("Only a license can be renewed.");
            return UseAsync("license.renew");
        }

        /// <summary>
        /// Gives it back, once. A second call waits for the first one, and tries again if that has failed. After the client was
        /// closed, it does nothing. <see cref="SessionLostException"/>: it may have been somebody else's by now.
        /// </summary>
        public Task ReleaseAsync()
        {
            lock (fields)
            {
                if (releasing == null || releasing.IsFaulted) releasing = GiveBackAsync(false);
                return releasing;
            }
        }

        /// <summary>As <see cref="ReleaseAsync"/>, on the calling thread.</summary>
        public void Dispose()
        {
            GiveBackAsync(true).GetAwaiter().GetResult();
        }

        internal bool IsOf(Owner other)
        {
            return other.Name == owner.Name;
        }

        internal bool IsOf(Owner other, string name)
        {
            return IsOf(other) && Has(name);
        }

        internal bool Has(string name)
        {
            return holding.Entries.ContainsKey(name);
        }

        /// <summary>Throws if the lock has been lost. The error is the one that a release of the lock would throw.</summary>
        internal void ThrowIfLost()
        {
            if (LossReason == null) return;
            throw grants.Holdings.EndError ?? RefusedException.Local("notHolder", "'" + Names.First() + "' was lost before: " + LossReason);
        }

        private async Task DowngradeAfterAsync(Task before, bool isGivenBack)
        {
            await Grants.Quietly(before).ConfigureAwait(false);
            // The cluster would take it for another grant with the same token.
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
            if (grants == null) holding.IsGivenBack = holding.IsReleased = true;
            if (holding.IsReleased) return;
            grants.Holdings.GiveBack(holding);
            try
            {
                var reason = holding.LossReason;
                var hasToken = holding.Kind == "lock" || holding.Kind == "license";
                if (!hasToken && reason != null && reason != "closed" && reason != "sessionLost")
                {
                    // The release would give back a newer grant.
                    throw RefusedException.Local("notHolder", "'" + holding.Entries.Keys.First() + "' was lost before: " + reason);
                }
                if (holding.Kind != "code") await SendAsync(blocks).ConfigureAwait(false);
                else await grants.Codes.RunAsync(owner.Name, holding.Entries.Keys.First(), () => SendIfLastAsync(blocks)).ConfigureAwait(false);
            }
            catch (TrancaException error) when (error.Code == "closed")
            {
                // It was given back with everything else.
            }
            finally
            {
                grants.Holdings.Remove(holding);
            }
            holding.IsReleased = true;
        }

        /// <summary>If the owner has several objects for one code, it is reserved until the last one is given back.</summary>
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
            lock (fields) release = release ?? Request.Operation(Undo.ReleaseOf(operation), owner.Name, fields);
            var refusal = await TrySendAsync(release, blocks).ConfigureAwait(false);
            if (refusal == null) return;
            // A lock of several names has lost one of them. The others must not stay.
            var hasOthers = refusal.Code == "notHolder" && holding.Entries.Count > 1 && !isSplit;
            isSplit = true;
            foreach (var name in holding.Entries.Keys.Where(name => hasOthers))
            {
                var alone = Request.Operation("lock.release", owner.Name, new { names = new[] { name }, token = Token, mode = fields["mode"] });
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
