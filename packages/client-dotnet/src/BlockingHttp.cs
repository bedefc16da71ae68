using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Tranca
{
    /// <summary>
    /// Sends requests to one gateway without the thread pool. Even the synchronous <c>Send</c> of <see cref="HttpClient"/>
    /// needs the pool, so an application that fills the pool would stop the renewal of its session.
    /// </summary>
    internal sealed class BlockingHttp : IDisposable
    {
        private const int IdleMax = 16;

        private readonly Func<HttpRequestMessage, Stream, Stream> secure;
        private readonly Stack<BlockingConnection> idle = new Stack<BlockingConnection>();
        private bool isDisposed;

        private BlockingHttp(Func<HttpRequestMessage, Stream, Stream> secure)
        {
            this.secure = secure;
        }

        /// <summary>
        /// Returns true if the handler reaches this address without a proxy, credentials or code of the application.
        /// </summary>
        internal static bool IsDirect(Uri gateway, HttpMessageHandler handler)
        {
#if NET
            if (handler is SocketsHttpHandler sockets)
            {
                var isPlain = sockets.ConnectCallback == null && sockets.PlaintextStreamFilter == null && sockets.Credentials == null;
                return isPlain && !(sockets.UseProxy && HasProxy(sockets.Proxy, gateway));
            }
#endif
            if (handler.GetType() != typeof(HttpClientHandler)) return false;
            var known = (HttpClientHandler)handler;
            return known.Credentials == null && !known.UseDefaultCredentials && !(known.UseProxy && HasProxy(known.Proxy, gateway));
        }

        /// <summary>
        /// Returns a sender with the handler's TLS settings, or null if only the handler itself can reach the gateway.
        /// </summary>
        internal static BlockingHttp For(Uri gateway, HttpMessageHandler handler)
        {
            if (!IsDirect(gateway, handler)) return null;
            if (gateway.Scheme != Uri.UriSchemeHttps) return new BlockingHttp((request, stream) => stream);
#if NET
            if (handler is SocketsHttpHandler sockets)
            {
                return new BlockingHttp((request, stream) => Secure(sockets.SslOptions, gateway, stream));
            }
#else
            // Leave TLS to the handler on Mono, whose TLS reads on the pool anyway. Do the same if the application has a global
            // certificate callback, which must see each certificate.
            if (MonoTrust.IsMono || ServicePointManager.ServerCertificateValidationCallback != null) return null;
#endif
            var known = (HttpClientHandler)handler;
            if (known.ClientCertificateOptions != ClientCertificateOption.Manual) return null;
            return new BlockingHttp((request, stream) => Secure(known, gateway, request, stream));
        }

        /// <summary>
        /// Sends a request. Returns null after a redirection or a failed TLS handshake, so that the handler can try it.
        /// </summary>
        internal HttpResponseMessage Send(HttpRequestMessage request, byte[] body, int limitMs)
        {
            var connection = Take();
            try
            {
                var answer = connection.Send(request, body, limitMs, stream => secure(request, stream));
                if (Keep(connection)) connection = null;
                return (int)answer.StatusCode / 100 == 3 ? null : answer;
            }
            catch (AuthenticationException)
            {
                return null;
            }
            finally
            {
                connection?.Dispose();
            }
        }

        public void Dispose()
        {
            lock (idle)
            {
                isDisposed = true;
                while (idle.Count > 0) idle.Pop().Dispose();
            }
        }

        private BlockingConnection Take()
        {
            lock (idle)
            {
                while (idle.Count > 0)
                {
                    var connection = idle.Pop();
                    if (connection.IsUsable) return connection;
                    connection.Dispose();
                }
            }
            return new BlockingConnection();
        }

        private bool Keep(BlockingConnection connection)
        {
            lock (idle)
            {
                if (isDisposed || idle.Count == IdleMax) return false;
                idle.Push(connection);
                return true;
            }
        }

        private static bool HasProxy(IWebProxy given, Uri gateway)
        {
#if NET
            var proxy = given ?? HttpClient.DefaultProxy;
#else
            var proxy = given ?? WebRequest.DefaultWebProxy;
#endif
            return proxy != null && !proxy.IsBypassed(gateway) && (proxy.GetProxy(gateway) ?? gateway) != gateway;
        }

        private static Stream Secure(HttpClientHandler handler, Uri gateway, HttpRequestMessage request, Stream stream)
        {
            var check = handler.ServerCertificateCustomValidationCallback;
            var own = handler.ClientCertificates;
            var tls = new SslStream(
                stream,
                false,
                (sender, certificate, chain, errors) => check == null
                    ? errors == SslPolicyErrors.None
                    : check(request, certificate as X509Certificate2 ?? new X509Certificate2(certificate), chain, errors),
                (sender, host, local, remote, issuers) => own.OfType<X509Certificate2>().FirstOrDefault(one => one.HasPrivateKey));
            tls.AuthenticateAsClient(gateway.IdnHost, own, handler.SslProtocols, handler.CheckCertificateRevocationList);
            return tls;
        }

#if NET
        private static Stream Secure(SslClientAuthenticationOptions given, Uri gateway, Stream stream)
        {
            var tls = new SslStream(stream);
            tls.AuthenticateAsClient(new SslClientAuthenticationOptions
            {
                TargetHost = gateway.IdnHost,
                CertificateChainPolicy = given.CertificateChainPolicy?.Clone(),
                CertificateRevocationCheckMode = given.CertificateRevocationCheckMode,
                CipherSuitesPolicy = given.CipherSuitesPolicy,
                ClientCertificateContext = given.ClientCertificateContext,
                ClientCertificates = given.ClientCertificates,
                EnabledSslProtocols = given.EnabledSslProtocols,
                LocalCertificateSelectionCallback = given.LocalCertificateSelectionCallback,
                RemoteCertificateValidationCallback = given.RemoteCertificateValidationCallback,
            });
            return tls;
        }
#endif
    }
}
