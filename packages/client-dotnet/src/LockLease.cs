using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Net.Http;
using System.Security.Cryptography;
using System.Text;
using System.Threading;
using System.Threading.Tasks;

namespace Tranca
{
    // A lease is a separate session that holds the lock. All clients derive the same session from the same key and names: see
    // docs/scheduled-jobs.md. Until lock.lease sets its duration, the session ends two seconds after its last request. So a
    // call that fails halfway has nothing to release.

    /// <summary>An exclusive lock that is held for a time, whatever becomes of the process. It survives its client, and a crash.</summary>
    /// <example><code>
    /// if (await tranca.LockLease("nightly").TryAcquireAsync(TimeSpan.FromHours(1))) await Nightly();
    /// </code></example>
    public sealed class LockLease
    {
        private const string Holder = "lease";
        private const int KeySize = 16;
        private const int TtlMs = 2000;
        /// <summary>
        /// The number of attempts of a call without a wait. The lease's session may end between two steps, as in a failover.
        /// </summary>
        private const int TriesMax = 3;

        private readonly ICaller caller;
        private readonly Func<string, Owner> ownerOf;
        private readonly string @namespace;
        private readonly bool isKeyGiven;
        /// <summary>Set to 1 when an acquisition has used the first random key.</summary>
        private int isKeyUsed;

        /// <summary>The names of the locks, without repetitions.</summary>
        public IReadOnlyList<string> Names { get; }

        /// <summary>
        /// With this key and the names, another process renews or releases the lease. Without <see cref="WithKey"/> it is random, and
        /// changes with each later acquisition that succeeds.
        /// </summary>
        public string Key { get; private set; }

        /// <summary>The fencing token of this object's last acquisition or renewal, or 0 before the first one.</summary>
        public long Token { get; private set; }

        internal LockLease(ICaller caller, Func<string, Owner> ownerOf, string @namespace, IEnumerable<string> names, string key)
        {
            Names = names.Distinct().ToArray();
            if (Names.Count == 0) throw new ArgumentException("names: none is given, expected at least one");
            this.caller = caller;
            this.ownerOf = ownerOf;
            this.@namespace = @namespace;
            isKeyGiven = key != null;
            Key = key ?? Guid.NewGuid().ToString();
        }

        /// <summary>
        /// Returns a lease of the same names with this key, which is any text. Objects with the same names and key are the same
        /// holder.
        /// </summary>
        public LockLease WithKey(string key)
        {
            if (string.IsNullOrEmpty(key)) throw new ArgumentException("key: it is null or empty, expected a text");
            return new LockLease(caller, ownerOf, @namespace, Names, key);
        }

        /// <summary>Returns the edit lock of these names: a lease that belongs to a user, on every server of an application.</summary>
        /// <param name="application">The same text on all servers of the application, in at most 200 bytes.</param>
        /// <param name="user">The text that other users see, in at most 200 bytes.</param>
        public UserLease ForUser(string application, string user)
        {
            if (isKeyGiven) throw new ArgumentException("key: it is given, expected none in the lease of a user");
            return new UserLease(caller, ownerOf, Names, application, user);
        }

        /// <summary>
        /// Takes all names or none, for <paramref name="duration"/> from the grant: at least 2 s, and at most 24 h. If a given key
        /// has the lease already, its time begins anew. Without a given key, the call is a new holder, which also waits for an earlier
        /// one of this object. Refused with <c>held</c>, or with <c>timeout</c> when the wait is over. After an error that is no
        /// refusal, the lease may be held: <see cref="ReleaseAsync"/> ends it.
        /// </summary>
        public async Task AcquireAsync(
            TimeSpan duration, TimeSpan wait = default(TimeSpan), CancellationToken cancellationToken = default(CancellationToken))
        {
            var terms = TermsOf(duration);
            var locks = Names.Select(name => new { name, mode = "exclusive" }).ToArray();
            var limitMs = Owner.Ms(wait);
            var waited = Stopwatch.StartNew();
            var key = isKeyGiven || Interlocked.Exchange(ref isKeyUsed, 1) == 0 ? Key : Guid.NewGuid().ToString();
            for (var tries = 1; ; tries++)
            {
                var session = await BeginAsync(key, cancellationToken).ConfigureAwait(false);
                var waitMs = Math.Min(limitMs, Math.Max(1, limitMs - waited.ElapsedMilliseconds));
                try
                {
                    // The gateway keeps the session alive while the request waits.
                    var request = Request.Operation("lock.acquire", Holder, new { locks, waitMs }).In(session);
                    await caller.SendAsync(request, cancellationToken).ConfigureAwait(false);
                    Key = key;
                    // Do not cancel this step. The caller would get an error although it may hold a lease for hours.
                    Token = await ProlongAsync(session, terms, CancellationToken.None).ConfigureAwait(false);
                    return;
                }
                catch (RefusedException refusal) when (refusal.Code == "sessionUnknown")
                {
                    if (tries >= TriesMax && limitMs >= 0 && waited.ElapsedMilliseconds >= limitMs) throw;
                }
            }
        }

        /// <summary>As <see cref="AcquireAsync"/>, but false if somebody else has one of the names.</summary>
        public async Task<bool> TryAcquireAsync(
            TimeSpan duration, TimeSpan wait = default(TimeSpan), CancellationToken cancellationToken = default(CancellationToken))
        {
            try
            {
                await AcquireAsync(duration, wait, cancellationToken).ConfigureAwait(false);
                return true;
            }
            catch (RefusedException refusal) when (refusal.Code == "held" || refusal.Code == "timeout" || refusal.Code == "lockDelay")
            {
                return false;
            }
        }

        /// <summary>
        /// Sets the lease to end <paramref name="duration"/> from now, which may be earlier or later than before. Less than 2
        /// s, also zero or less, counts as 2 s. Refused with <c>notHolder</c> if the lease has ended.
        /// </summary>
        public async Task RenewAsync(TimeSpan duration, CancellationToken cancellationToken = default(CancellationToken))
        {
            var terms = TermsOf(duration > TimeSpan.Zero ? duration : TimeSpan.FromMilliseconds(1));
            var session = await BeginAsync(Key, cancellationToken).ConfigureAwait(false);
            try
            {
                Token = await ProlongAsync(session, terms, cancellationToken).ConfigureAwait(false);
            }
            catch (RefusedException refusal) when (refusal.Code == "sessionUnknown")
            {
                throw RefusedException.Local("notHolder", "The lease of '" + Names[0] + "' has ended.");
            }
        }

        /// <summary>
        /// Releases the names that this key still holds. Returns false if it did not hold every name. The lease of another key
        /// stays.
        /// </summary>
        public async Task<bool> ReleaseAsync(CancellationToken cancellationToken = default(CancellationToken))
        {
            var session = await BeginAsync(Key, cancellationToken).ConfigureAwait(false);
            var wasHeld = true;
            try
            {
                // Shorten the lease first. That shows whether it is held, and ends it within two seconds even if the next
                // request is lost.
                await ProlongAsync(session, TermsOf(TimeSpan.FromMilliseconds(1)), cancellationToken).ConfigureAwait(false);
            }
            catch (RefusedException refusal) when (refusal.Code == "notHolder" || refusal.Code == "sessionUnknown")
            {
                wasHeld = false;
            }
            try
            {
                await caller.SendAsync(new Request(HttpMethod.Delete, "/v1/sessions/" + session).In(session)).ConfigureAwait(false);
            }
            catch (RefusedException refusal) when (refusal.Code == "sessionUnknown")
            {
                // The lease's session has already expired.
            }
            return wasHeld;
        }

        private object TermsOf(TimeSpan duration)
        {
            return new { names = Names, durationMs = MsOf(duration) };
        }

        internal static long MsOf(TimeSpan duration)
        {
            if (duration <= TimeSpan.Zero || duration > TimeSpan.FromHours(24))
            {
                throw new ArgumentException("duration: " + duration + ", expected 1 ms to 24 h");
            }
            return Owner.Ms(duration);
        }

        /// <summary>Finds the session of the lease, or opens it.</summary>
        private async Task<string> BeginAsync(string key, CancellationToken cancellation)
        {
            var identity = string.Join("\0", new[] { @namespace, key }.Concat(Names.OrderBy(name => name, StringComparer.Ordinal)));
            string sessionKey;
            using (var hash = SHA256.Create())
            {
                sessionKey = BitConverter.ToString(hash.ComputeHash(Encoding.UTF8.GetBytes(identity)), 0, KeySize).Replace("-", "");
            }
            var asked = new { @namespace, client = Holder, type = "production", ttlMs = TtlMs, key = sessionKey };
            var request = new Request(HttpMethod.Post, "/v1/sessions", asked).In(null);
            return (string)(await caller.SendAsync(request, cancellation).ConfigureAwait(false))["session"];
        }

        /// <summary>Sets the duration of the lease, and returns its fencing token.</summary>
        private async Task<long> ProlongAsync(string session, object terms, CancellationToken cancellation)
        {
            var request = Request.Operation("lock.lease", Holder, terms).In(session);
            return (long)(await caller.SendAsync(request, cancellation).ConfigureAwait(false))["token"];
        }
    }
}
