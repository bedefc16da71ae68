using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Http;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;
using static System.FormattableString;

namespace Tranca
{
    /// <summary>
    /// An edit lock: an exclusive lock that belongs to a user for a time, on every server of an application. Its calls never wait.
    /// </summary>
    /// <example><code>
    /// var lease = tranca.LockLease("order/42").ForUser("shop", "maria");
    /// await lease.AcquireAsync(TimeSpan.FromMinutes(10)); // put lease.Token into the form
    /// await lease.SaveAsync(form.Token, scope => StoreAsync(form)); // in a later request
    /// </code></example>
    public sealed class UserLease
    {
        private const int HolderSizeMax = 200;
        private static long saveCount;

        private readonly ICaller caller;
        private readonly Func<string, Owner> ownerOf;
        private readonly IReadOnlyList<string> names;
        private readonly string application;
        private readonly string user;
        private JObject grant = new JObject { ["token"] = 0, ["sinceMs"] = 0, ["untilMs"] = 0 };

        internal UserLease(ICaller caller, Func<string, Owner> ownerOf, IReadOnlyList<string> names, string application, string user)
        {
            this.caller = caller;
            this.ownerOf = ownerOf;
            this.names = names;
            this.application = Checked(nameof(application), application);
            this.user = Checked(nameof(user), user);
        }

        /// <summary>The fencing token of this object's last acquisition, renewal or take-over, or 0. A save needs it.</summary>
        public long Token => (long)grant["token"];

        /// <summary>The time at which the user got the lease, as of the call that set <see cref="Token"/>.</summary>
        public DateTimeOffset Since => DateTimeOffset.FromUnixTimeMilliseconds((long)grant["sinceMs"]);

        /// <summary>When the lease ends, as of the call that set <see cref="Token"/>.</summary>
        public DateTimeOffset Until => DateTimeOffset.FromUnixTimeMilliseconds((long)grant["untilMs"]);

        /// <summary>
        /// Takes all names or none, and renews those that the user has. The lease ends <paramref name="duration"/> from now: at least
        /// 2 s, and at most 24 h. Refused with <c>held</c>. If a user has the name, the refusal's <c>Problem</c> has <c>user</c>,
        /// <c>application</c>, <c>sinceMs</c> and <c>untilMs</c>.
        /// </summary>
        public async Task AcquireAsync(TimeSpan duration, CancellationToken cancellationToken = default(CancellationToken))
        {
            grant = await SendAsync("acquire", new { durationMs = LockLease.MsOf(duration) }, cancellationToken).ConfigureAwait(false);
        }

        /// <summary>As <see cref="AcquireAsync"/>, but returns false if somebody else has one of the names.</summary>
        public async Task<bool> TryAcquireAsync(TimeSpan duration, CancellationToken cancellationToken = default(CancellationToken))
        {
            try
            {
                await AcquireAsync(duration, cancellationToken).ConfigureAwait(false);
                return true;
            }
            catch (RefusedException refusal) when (refusal.Code == "held" || refusal.Code == "lockDelay")
            {
                return false;
            }
        }

        /// <summary>
        /// Sets the lease to end <paramref name="duration"/> from now. Less than 2 s, also zero or less, counts as 2 s. Refused with
        /// <c>notHolder</c> if the user does not have every name.
        /// </summary>
        public async Task RenewAsync(TimeSpan duration, CancellationToken cancellationToken = default(CancellationToken))
        {
            var durationMs = duration > TimeSpan.Zero ? LockLease.MsOf(duration) : 1;
            grant = await SendAsync("acquire", new { durationMs, renewOnly = true }, cancellationToken).ConfigureAwait(false);
        }

        /// <summary>
        /// As <see cref="AcquireAsync"/>, even if another user of the application has the lease. The cluster's history names both users,
        /// and the reason. Refused with <c>held</c> while a save runs (<c>isSaving</c>), or if anything else holds a name.
        /// </summary>
        public async Task TakeOverAsync(TimeSpan duration, string reason = "", CancellationToken cancellationToken = default(CancellationToken))
        {
            grant = await SendAsync("take-over", new { durationMs = LockLease.MsOf(duration), reason }, cancellationToken).ConfigureAwait(false);
        }

        /// <summary>Ends the user's lease. Returns false if the user did not have every name. Other holders keep their names.</summary>
        public async Task<bool> ReleaseAsync(CancellationToken cancellationToken = default(CancellationToken))
        {
            return (bool)(await SendAsync("release", new object(), cancellationToken).ConfigureAwait(false))["wasHeld"];
        }

        /// <summary>Returns the user who has a lease of one of the names, whoever that is, or null if there is none.</summary>
        public async Task<LeaseHolder> HolderAsync(CancellationToken cancellationToken = default(CancellationToken))
        {
            foreach (var name in names)
            {
                var request = new Request(HttpMethod.Get, "/v1/ops/lock.get?name=" + Uri.EscapeDataString(name));
                var found = await caller.SendAsync(request, cancellationToken).ConfigureAwait(false);
                var holder = found["holders"].FirstOrDefault(each => each["untilMs"] != null);
                if (holder != null) return new LeaseHolder(holder);
            }
            return null;
        }

        /// <summary>
        /// Runs the work under the user's lease, like <c>WithLockAsync</c>. Nobody else gets the names until the work has ended, even if
        /// the lease ends first. Put the transaction inside the work. The work does not run if the call is refused: with
        /// <c>notHolder</c> if the user has lost the lease since <paramref name="token"/>, and with <c>held</c> while another save runs.
        /// </summary>
        /// <param name="token">The lease's <see cref="Token"/> from the time at which the page read the record.</param>
        /// <param name="work">The work that stores the change.</param>
        /// <param name="cancellationToken">Cancels the call until the work begins.</param>
        public Task<T> SaveAsync<T>(long token, Func<LockScope, Task<T>> work, CancellationToken cancellationToken = default(CancellationToken))
        {
            if (work == null) throw new ArgumentNullException(nameof(work));
            var owner = ownerOf(Invariant($"{user} (task {Interlocked.Increment(ref saveCount)})"));
            owner.IsSingleUse = true;
            owner.Lease = new { application, user, token };
            return owner.RunBlockAsync(new LockOptions { Wait = TimeSpan.Zero }, names.ToArray(), held => work(held), cancellationToken);
        }

        /// <summary>Runs work without a result under the user's lease.</summary>
        public Task SaveAsync(long token, Func<LockScope, Task> work, CancellationToken cancellationToken = default(CancellationToken))
        {
            if (work == null) throw new ArgumentNullException(nameof(work));
            Func<LockScope, Task<bool>> withResult = async scope =>
            {
                await work(scope).ConfigureAwait(false);
                return true;
            };
            return SaveAsync(token, withResult, cancellationToken);
        }

        private Task<JObject> SendAsync(string verb, object more, CancellationToken cancellation)
        {
            var fields = Json.From(new { names, application, user });
            fields.Merge(Json.From(more));
            return caller.SendAsync(Request.Command("/v1/user-leases/" + verb, null, fields), cancellation);
        }

        private static string Checked(string field, string value)
        {
            var size = Encoding.UTF8.GetByteCount(value ?? "");
            if (size > 0 && size <= HolderSizeMax) return value;
            throw new ArgumentException(Invariant($"{field}: {size} bytes, expected a text of 1 to {HolderSizeMax}"));
        }
    }

    /// <summary>The user who has a lease.</summary>
    public sealed class LeaseHolder
    {
        private readonly JToken fields;

        internal LeaseHolder(JToken fields)
        {
            this.fields = fields;
        }

        /// <summary>The user's name, as the application has given it.</summary>
        public string User => (string)fields["owner"];

        /// <summary>The application that has taken the lease for the user.</summary>
        public string Application => (string)fields["client"];

        /// <summary>The time at which the user got the lease.</summary>
        public DateTimeOffset Since => DateTimeOffset.FromUnixTimeMilliseconds((long)fields["sinceMs"]);

        /// <summary>When the lease ends, unless the user renews it.</summary>
        public DateTimeOffset Until => DateTimeOffset.FromUnixTimeMilliseconds((long)fields["untilMs"]);
    }
}
