using System;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>
    /// A license that belongs to a user's name for a time. Any process takes, renews or ends a seat, and the seat outlives a deploy
    /// and a failover. Objects with the same product, user, group, company and host stand for the same seat.
    /// </summary>
    /// <example><code>
    /// await tranca.Seat(4000, user, group: "sales").AcquireAsync(TimeSpan.FromMinutes(30)); // on every request
    /// await tranca.Seat(4000, user, group: "sales").ReleaseAsync(); // at the sign-out
    /// </code></example>
    public sealed class Seat
    {
        private readonly Sessions sessions;
        private readonly JObject fields;

        internal Seat(Sessions sessions, object fields)
        {
            this.sessions = sessions;
            this.fields = Json.From(fields ?? throw new ArgumentNullException(nameof(fields)));
        }

        /// <summary>
        /// Takes the seat, or keeps the grant that the seat already has. The seat then ends after <paramref name="duration"/>, which
        /// is 1 s to 7 days. The call never waits for a free unit. After a cancellation, the seat may be held until its time ends.
        /// </summary>
        /// <exception cref="RefusedException">As for any license, such as <c>exhausted</c>.</exception>
        public async Task<SeatGrant> AcquireAsync(TimeSpan duration, CancellationToken cancellationToken = default(CancellationToken))
        {
            if (duration < TimeSpan.FromSeconds(1) || duration > TimeSpan.FromDays(7))
            {
                throw new ArgumentException("duration: " + duration + ", expected 1 s to 7 days");
            }
            var asked = new JObject(fields) { ["durationMs"] = Owner.Ms(duration) };
            return new SeatGrant(await SendAsync("seat.acquire", asked, cancellationToken).ConfigureAwait(false));
        }

        /// <summary>
        /// Releases the user's license seat, even if another process acquired it. Returns false if the seat was not
        /// held.
        /// </summary>
        public async Task<bool> ReleaseAsync(CancellationToken cancellationToken = default(CancellationToken))
        {
            var asked = new JObject(fields);
            asked.Remove("about");
            return (bool)(await SendAsync("seat.release", asked, cancellationToken).ConfigureAwait(false))["wasHeld"];
        }

        private async Task<JObject> SendAsync(string operation, JObject asked, CancellationToken cancellation)
        {
            // Use any open session, even one at a gateway in emergency mode (without the cluster), because such a gateway
            // grants seats too.
            var client = await sessions.LiveAsync(cancellation).ConfigureAwait(false);
            return await client.Caller.SendUnlessDownAsync(Request.Operation(operation, null, asked), cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>The result of <see cref="Seat.AcquireAsync"/>. It is a plain value, and needs no disposal.</summary>
    public sealed class SeatGrant
    {
        internal SeatGrant(JObject result)
        {
            Result = result;
        }

        /// <summary>True if this call took the seat, and false if the call only renewed the seat.</summary>
        public bool IsNew => (bool)Result["isNew"];

        /// <summary>
        /// True if a gateway in emergency mode granted the seat, without the cluster and so without counting license units.
        /// </summary>
        public bool IsEmergency => (long)Result["grant"] == 0;

        /// <summary>
        /// A cause, such as <c>expired</c>, if the license no longer covers the seat, and null otherwise. The seat then ends at
        /// <see cref="LatestEnd"/> although it is in use, so warn the user.
        /// </summary>
        public string LimitedBy => (string)Result["limitedBy"];

        /// <summary>The time beyond which no call extends the seat, or null if <see cref="LimitedBy"/> is null.</summary>
        public DateTimeOffset? LatestEnd =>
            LimitedBy == null ? (DateTimeOffset?)null : DateTimeOffset.FromUnixTimeMilliseconds((long)Result["latestEndMs"]);

        /// <summary>The whole answer of the cluster, with <c>grant</c>, <c>product</c>, <c>status</c> and <c>units</c>.</summary>
        public JObject Result { get; }
    }
}
