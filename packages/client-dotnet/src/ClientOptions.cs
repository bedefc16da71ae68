using System;
using System.Net.Http;

namespace Tranca
{
    /// <summary>How to connect. The defaults fit most programs.</summary>
    public sealed class ClientOptions
    {
        /// <summary>What administrators see as the client. Default: the name of the machine.</summary>
        public string Name { get; set; } = Environment.MachineName;

        /// <summary><c>production</c>, <c>homologation</c> or <c>development</c>.</summary>
        public string Installation { get; set; } = "production";

        /// <summary>How long the session lives without a sign of life.</summary>
        public TimeSpan TimeToLive { get; set; } = TimeSpan.FromSeconds(60);

        /// <summary>How long the locks of this session stay closed if it is lost. Null: not at all.</summary>
        public TimeSpan? LockDelay { get; set; }

        /// <summary>How many codes the session may reserve at a time. Null: the cluster's default.</summary>
        public int? CodesMax { get; set; }

        /// <summary>
        /// How long <see cref="Client.ConnectAsync(string, string, ClientOptions)"/> may look for a gateway that answers, and
        /// how long a call of a <see cref="Connector"/> waits for a session.
        /// </summary>
        public TimeSpan Patience { get; set; } = TimeSpan.FromSeconds(30);

        /// <summary>
        /// If true, calls of a <see cref="Connector"/> fail at once with <c>unreachable</c> while the cluster is known to be
        /// down, so that waiting calls do not use up the application's workers. The cluster counts as down from the moment at
        /// which one call has waited the whole <see cref="Patience"/> without reaching a leader, until it answers again. A
        /// failover, a wait for a busy lock and a stall of this process are no outage. While the HTTP gateway works without the
        /// cluster (emergency mode), only licenses and seats work. With false, each call waits for the whole patience, which
        /// suits a batch job. Default: true.
        /// </summary>
        public bool FailFast { get; set; } = true;

        /// <summary>The language of refusals: <c>pt-BR</c> or <c>en</c>.</summary>
        public string Language { get; set; } = "pt-BR";

        /// <summary>A token of the cluster's configuration.</summary>
        public string Token { get; set; }

        /// <summary>The cluster's <c>ca.crt</c>. Then only this authority counts, and only for this client. Null: the machine's.</summary>
        public string CaFile { get; set; }

        /// <summary>The client's certificate: PEM, or PKCS #12 without a password. New files are used without a restart.</summary>
        public string CertFile { get; set; }

        /// <summary>The key of a certificate in PEM. It needs .NET 8.</summary>
        public string KeyFile { get; set; }

        /// <summary>
        /// For a proxy, or certificates that are not in files. With a proxy or a handler class of your own, the renewal
        /// of the session needs the thread pool.
        /// </summary>
        public HttpMessageHandler Handler { get; set; }
    }
}
