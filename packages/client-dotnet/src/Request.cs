using System;
using System.Net.Http;
using System.Text;
using Newtonsoft.Json;

namespace Tranca
{
    /// <summary>A request to a gateway. It has the same key however often it is sent, and the same bytes until one is refused.</summary>
    internal sealed class Request
    {
        internal HttpMethod Method { get; }
        internal string Path { get; }
        internal byte[] Body { get; private set; }
        internal string Owner { get; private set; }

        /// <summary>Only a command has one. With it the cluster executes the command once.</summary>
        internal string Key { get; private set; }

        /// <summary>It is about the session of a lease, so its answer says nothing about the caller's session.</summary>
        internal bool IsDetached { get; private set; }
        internal string DetachedSession { get; private set; }

        /// <summary>The gateway may hold it open.</summary>
        internal bool Waits { get; }

        internal bool IsForEvents => Path.StartsWith("/v1/events", StringComparison.Ordinal);

        internal bool IsConfirmation =>
            Path.StartsWith("/v1/reservations/", StringComparison.Ordinal) && Path.EndsWith("/confirm", StringComparison.Ordinal);

        /// <summary>How long it is tried. By default, as long as the session lives.</summary>
        internal int PatienceMs { get; set; } = int.MaxValue;

        internal Request(HttpMethod method, string path, object body = null)
        {
            Method = method;
            Path = path;
            var fields = body == null ? null : Json.From(body);
            var waitMs = (long?)fields?["waitMs"] ?? 0;
            // Its deadline has passed. Only -1 is the protocol's wait without end.
            if (waitMs < -1) fields["waitMs"] = waitMs = 0;
            Body = fields == null ? null : Encoding.UTF8.GetBytes(fields.ToString(Formatting.None));
            Waits = waitMs != 0 || IsForEvents;
        }

        /// <summary>
        /// An older gateway refuses a field that it does not know. True: the command is also right without that field, and has it no
        /// more.
        /// </summary>
        internal bool DropHint(RefusedException refusal)
        {
            var field = (string)refusal.Problem["field"];
            var isHint = Path == "/v1/ops/lock.acquire" ? field == "scoped" || field == "inside" || field == "unsure"
                : Path.EndsWith("/rollback", StringComparison.Ordinal) ? field == "cause"
                : field == "mode" && (Path == "/v1/ops/lock.release" || Path == "/v1/ops/lock.downgrade");
            var fields = isHint ? Json.Parse(Encoding.UTF8.GetString(Body)) : null;
            if (fields == null || !fields.Remove(field)) return false;
            Body = Encoding.UTF8.GetBytes(fields.ToString(Formatting.None));
            return true;
        }

        /// <summary>Null: it opens that session.</summary>
        internal Request In(string session)
        {
            IsDetached = true;
            DetachedSession = session;
            return this;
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
