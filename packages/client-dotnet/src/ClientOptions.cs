using System;
using System.Net.Http;

namespace Tranca
{
    /// <summary>The settings of a client or connector. The defaults fit most programs.</summary>
    public sealed class ClientOptions
    {
        /// <summary>The name under which administrators see this client. Default: the name of the machine.</summary>
        public string Name { get; set; } = Environment.MachineName;

        /// <summary>
        /// The type of installation whose licenses are used: <c>production</c>, <c>homologation</c> or <c>development</c>.
        /// </summary>
        public string Installation { get; set; } = "production";

        /// <summary>The time after which the cluster ends a session that has sent no request.</summary>
        public TimeSpan TimeToLive { get; set; } = TimeSpan.FromSeconds(60);

        /// <summary>The time for which nobody gets this session's locks after it is lost. Default: no delay.</summary>
        public TimeSpan? LockDelay { get; set; }

        /// <summary>The limit on codes that the session may reserve at a time. Default: the cluster's limit.</summary>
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

        /// <summary>The access token with which the program identifies itself, from the cluster's configuration.</summary>
        public string Token { get; set; }

        /// <summary>
        /// The path of the cluster's <c>ca.crt</c>. This client then trusts only that authority. Default: the machine's
        /// authorities.
        /// </summary>
        public string CaFile { get; set; }

        /// <summary>The client's certificate: PEM, or PKCS #12 without a password. New files are used without a restart.</summary>
        public string CertFile { get; set; }

        /// <summary>The path of the private key for a <see cref="CertFile"/> in PEM. It needs .NET 8.</summary>
        public string KeyFile { get; set; }

        /// <summary>
        /// The HTTP handler to use, for a proxy or for certificates that are not in files. With a proxy or your own handler
        /// class, the renewal of the session needs the thread pool.
        /// </summary>
        public HttpMessageHandler Handler { get; set; }
    }
}
