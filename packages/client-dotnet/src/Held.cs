using System;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>Locks, permits or units of a license, until they are given back.</summary>
    public sealed partial class Held : IDisposable
    {
        private readonly Owner owner;
        private readonly Grants grants;
        private readonly string operation;
        private readonly JObject fields;
        /// <summary>Every attempt has the same key, so the cluster executes only one.</summary>
        private readonly Request release;
        private volatile bool isReleased;
        private Task releasing;

        /// <summary>Larger than all earlier ones: store it with the data that is protected, and refuse smaller ones there.</summary>
        public long Token { get; }

        /// <summary>The whole answer of the cluster.</summary>
        public JObject Result { get; }

        /// <summary><paramref name="operation"/> has asked for it with the fields <paramref name="asked"/>.</summary>
        internal Held(Owner owner, Grants grants, string operation, JObject asked, JObject result)
        {
            this.owner = owner;
            this.grants = grants;
            this.operation = operation;
            Result = result;
            Token = (long?)result["token"] ?? 0;
            fields = Undo.FieldsOf(operation, asked, result);
            release = Undo.Of(operation, owner.Name, asked, result);
        }

        /// <summary>An exclusive lock becomes shared: others read as well, and nobody gets in between.</summary>
        public Task DowngradeAsync()
        {
            if (operation != "lock.acquire") throw new InvalidOperationException("Only a lock can be downgraded.");
            return owner.RequestAsync("lock.downgrade", fields);
        }

        /// <summary>A license is still in use: its idle time begins again.</summary>
        public Task RenewAsync()
        {
            if (operation != "license.checkout") throw new InvalidOperationException("Only a license can be renewed.");
            return owner.RequestAsync("license.renew", fields);
        }

        /// <summary>
        /// Gives it back, once. A second call waits for the first one, and tries again if that has failed. After the client was
        /// closed, it does nothing. <see cref="SessionLostException"/>: it may have been somebody else's by now.
        /// </summary>
        public Task ReleaseAsync()
        {
            lock (release)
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

        private async Task GiveBackAsync(bool blocks)
        {
            if (isReleased) return;
            try
            {
                if (blocks) grants.GiveBack(release);
                else await grants.GiveBackAsync(release).ConfigureAwait(false);
            }
            catch (TrancaException error) when (error.Code == "closed")
            {
                // It was given back with everything else.
            }
            isReleased = true;
        }
    }
}
