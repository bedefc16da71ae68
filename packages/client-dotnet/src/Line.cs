using System;
using System.Net;
using System.Net.Http;
using System.Threading;

namespace Tranca
{
    /// <summary>
    /// The connections to one address of a gateway. After a failure, they are all given up, because a firewall that has dropped
    /// one of them has probably dropped the others.
    /// </summary>
    internal sealed class Line : IDisposable
    {
        private readonly CancellationTokenSource left = new CancellationTokenSource();
        private int isLeft;

        internal Uri Gateway { get; }

        /// <summary>Canceled after the client has given these connections up. It ends the requests that are held for a long time.</summary>
        internal CancellationToken Left => left.Token;

        /// <summary>
        /// The address to which requests are sent: the gateway's URL, or one of the IP addresses of its host name.
        /// </summary>
        internal Uri Target { get; }

        internal HttpClient Http { get; }

        /// <summary>The sender that needs no thread pool, or null if only <see cref="Http"/> can reach the gateway.</summary>
        internal BlockingHttp Blocking { get; }

        /// <summary>The modification times of the certificate files with which these connections were made.</summary>
        internal string Stamp { get; set; }

        /// <summary>The number of requests that are using these connections.</summary>
        internal int Users { get; set; }

        internal Line(Uri gateway, Uri target, HttpMessageHandler handler, bool ownsHandler)
        {
            Gateway = gateway;
            Target = target;
            Blocking = BlockingHttp.For(gateway, handler);
            Http = new HttpClient(handler, ownsHandler) { Timeout = System.Threading.Timeout.InfiniteTimeSpan };
        }

        internal static Uri At(Uri gateway, IPAddress address)
        {
            return new UriBuilder(gateway) { Host = address.ToString() }.Uri;
        }

        /// <summary>Cancels <see cref="Left"/> after this time, on a thread of the pool. Only the first call counts.</summary>
        internal void Leave(int afterMs)
        {
            if (Interlocked.Exchange(ref isLeft, 1) == 0) left.CancelAfter(afterMs);
        }

        public override string ToString()
        {
            return Gateway.Authority + (Target == Gateway ? "" : " (" + Target.Host + ")");
        }

        public void Dispose()
        {
            Http.Dispose();
            Blocking?.Dispose();
        }
    }
}
