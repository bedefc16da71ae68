using System;
using System.Net.Http;
using System.Text;
using Newtonsoft.Json;

namespace Tranca
{
    /// <summary>An HTTP request to a gateway. Each retry sends the same key and the same body.</summary>
    internal sealed class Request
    {
        internal HttpMethod Method { get; }
        internal string Path { get; }
        internal byte[] Body { get; }
        internal string Owner { get; private set; }

        /// <summary>The idempotency key, with which the cluster executes a command only once. Null for a read.</summary>
        internal string Key { get; private set; }

        /// <summary>
        /// True if the request belongs to the session of a lease. Its answer then says nothing about the client's own session.
        /// </summary>
        internal bool IsDetached { get; private set; }
        internal string DetachedSession { get; private set; }

        /// <summary>True if the gateway may hold the request open, as while it waits for a lock.</summary>
        internal bool Waits { get; }

        internal bool IsForEvents => Path.StartsWith("/v1/events", StringComparison.Ordinal);

        internal bool IsOfUserLease => Path.StartsWith("/v1/user-leases/", StringComparison.Ordinal);

        internal bool IsConfirmation =>
            Path.StartsWith("/v1/reservations/", StringComparison.Ordinal) && Path.EndsWith("/confirm", StringComparison.Ordinal);

        /// <summary>
        /// The time for which the request is retried. By default, it is retried for as long as the session lives.
        /// </summary>
        internal int PatienceMs { get; set; } = int.MaxValue;

        /// <summary>False for a read of the library's own, which would otherwise cost a Raft entry for renewing the session.</summary>
        internal bool Renews { get; set; } = true;

        /// <summary>The header <c>Tranca-Confirm</c>, with the numbers that this command confirms on the way, or null.</summary>
        internal string Confirmations { get; set; }

        /// <summary>True once a gateway has answered that all <see cref="Confirmations"/> have succeeded.</summary>
        internal bool HasConfirmed { get; set; }

        internal Request(HttpMethod method, string path, object body = null)
        {
            Method = method;
            Path = path;
            var fields = body == null ? null : Json.From(body);
            var waitMs = (long?)fields?["waitMs"] ?? 0;
            // A wait below -1 comes from a deadline that has passed, so do not wait. Only -1 means an unlimited wait.
            if (waitMs < -1) fields["waitMs"] = waitMs = 0;
            Body = fields == null ? null : Encoding.UTF8.GetBytes(fields.ToString(Formatting.None));
            Waits = waitMs != 0 || IsForEvents;
        }

        /// <summary>
        /// Returns true if the refusal shows that the gateway is older than this library: it has no seats, or does not know a
        /// field of a request for a lock or a number.
        /// </summary>
        internal bool IsTooNewFor(RefusedException refusal)
        {
            if (Path == "/v1/ops/seat.acquire" || Path == "/v1/ops/seat.release" || IsOfUserLease) return refusal.Code == "notFound";
            var field = (string)refusal.Problem["field"];
            var isNew = Path == "/v1/ops/lock.acquire"
                ? field == "call" || field == "proofs" || field == "hints" || field == "lease"
                : field == "reuse" && Path.StartsWith("/v1/sequences/", StringComparison.Ordinal);
            return isNew && (string)refusal.Problem["expectation"]?["code"] == "field";
        }

        /// <summary>
        /// Makes this a request in the session of a lease. <paramref name="session"/> is null for the request that opens that
        /// session.
        /// </summary>
        internal Request In(string session)
        {
            IsDetached = true;
            DetachedSession = session;
            return this;
        }

        /// <summary>Returns a read that tests a gateway and its cluster: only a leader with a majority answers it.</summary>
        internal static Request Probe()
        {
            return new Request(HttpMethod.Get, "/v1/ops/lock.get?name=probe") { Renews = false };
        }

        internal static Request Command(string path, string owner, object body, HttpMethod method = null)
        {
            return new Request(method ?? HttpMethod.Post, path, body) { Owner = owner, Key = Guid.NewGuid().ToString() };
        }

        internal static Request Operation(string operation, string owner, object fields)
        {
            return Command("/v1/ops/" + operation, owner, fields);
        }
    }
}
