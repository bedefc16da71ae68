using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Net;
using System.Net.Http;
using System.Net.Sockets;
using System.Text;

namespace Tranca
{
    /// <summary>One connection that speaks HTTP/1.1 on the calling thread. See <see cref="BlockingHttp"/>.</summary>
    internal sealed class BlockingConnection : IDisposable
    {
        private const int AnswerSizeMax = 1024 * 1024;
        /// <summary>
        /// The age at which an idle connection is no longer used, because a firewall may have dropped it silently.
        /// </summary>
        private const int IdleMaxMs = 30000;

        private readonly Stopwatch clock = Stopwatch.StartNew();
        private readonly byte[] buffer = new byte[4096];
        private Socket socket;
        private Stream stream;
        private int start;
        private int end;
        private int received;
        private long untilMs;
        private long usedMs;
        private bool isKeptAlive;

        /// <summary>
        /// True if the connection can take another request. An idle socket is readable only if the gateway has closed it.
        /// </summary>
        internal bool IsUsable =>
            isKeptAlive && clock.ElapsedMilliseconds - usedMs < IdleMaxMs && !socket.Poll(0, SelectMode.SelectRead);

        private int LeftMs
        {
            get
            {
                var leftMs = untilMs - clock.ElapsedMilliseconds;
                return leftMs > 0 ? (int)leftMs : throw new IOException("no answer in time");
            }
        }

        /// <summary>
        /// Sends a request and reads its answer. The first call connects, and passes the stream through
        /// <paramref name="secure"/> for TLS.
        /// </summary>
        internal HttpResponseMessage Send(HttpRequestMessage request, byte[] body, int limitMs, Func<Stream, Stream> secure)
        {
            untilMs = clock.ElapsedMilliseconds + limitMs;
            received = 0;
            if (stream == null)
            {
                Connect(request.RequestUri);
                socket.SendTimeout = socket.ReceiveTimeout = LeftMs;
                stream = secure(new NetworkStream(socket));
            }
            Write(request, body ?? new byte[0]);
            var answer = ReadAnswer();
            usedMs = clock.ElapsedMilliseconds;
            return answer;
        }

        internal static string HostOf(Uri uri)
        {
            var host = uri.HostNameType == UriHostNameType.Dns ? uri.IdnHost : uri.Host;
            return host + (uri.IsDefaultPort ? "" : ":" + uri.Port.ToString(CultureInfo.InvariantCulture));
        }

        public void Dispose()
        {
            stream?.Dispose();
            socket?.Dispose();
        }

        /// <summary>
        /// Connects to the first address of the host that answers. Usually <see cref="Gateways"/> has already chosen one
        /// address.
        /// </summary>
        private void Connect(Uri target)
        {
            var addresses = IPAddress.TryParse(target.DnsSafeHost, out var given) ? new[] { given } : Gateways.Resolver(target.IdnHost);
            for (var at = 0; at < addresses.Length; at++)
            {
                try
                {
                    Connect(new IPEndPoint(addresses[at], target.Port), LeftMs / (addresses.Length - at));
                    return;
                }
                catch (SocketException) when (at + 1 < addresses.Length)
                {
                    socket?.Dispose();
                }
            }
            throw new SocketException((int)SocketError.HostNotFound);
        }

        /// <summary>
        /// Connects within a time limit. The socket is non-blocking meanwhile, because a blocking <c>Connect</c> has no limit.
        /// </summary>
        private void Connect(IPEndPoint address, int limitMs)
        {
            socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true, Blocking = false };
            try
            {
                socket.Connect(address);
            }
            catch (SocketException error)
                when (error.SocketErrorCode == SocketError.WouldBlock || error.SocketErrorCode == SocketError.InProgress)
            {
                var writable = new List<Socket> { socket };
                Socket.Select(null, writable, new List<Socket> { socket }, 1000 * limitMs);
                var code = (int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error);
                if (code != 0) throw new SocketException(code);
                if (writable.Count == 0) throw new SocketException((int)SocketError.TimedOut);
            }
            socket.Blocking = true;
        }

        private void Write(HttpRequestMessage request, byte[] body)
        {
            var uri = request.RequestUri;
            var head = new StringBuilder(request.Method.Method + " " + uri.PathAndQuery + " HTTP/1.1\r\n");
            if (request.Headers.Host == null) head.Append("Host: " + HostOf(uri) + "\r\n");
            foreach (var header in request.Headers) head.Append(header.Key + ": " + string.Join(", ", header.Value) + "\r\n");
            if (body.Length > 0) head.Append("Content-Type: application/json\r\n");
            head.Append("Content-Length: " + body.Length.ToString(CultureInfo.InvariantCulture) + "\r\n\r\n");
            var bytes = new List<byte>(Encoding.ASCII.GetBytes(head.ToString()));
            bytes.AddRange(body);
            socket.SendTimeout = LeftMs;
            stream.Write(bytes.ToArray(), 0, bytes.Count);
        }

        private HttpResponseMessage ReadAnswer()
        {
            var line = ReadLine();
            if (!line.StartsWith("HTTP/1.", StringComparison.Ordinal) || line.Length < 12) throw new IOException("the answer is not HTTP");
            var status = Whole(line.Substring(9, 3), NumberStyles.None);
            var answer = new HttpResponseMessage((HttpStatusCode)status);
            int? size = null;
            isKeptAlive = line[7] == '1';
            while ((line = ReadLine()) != "")
            {
                var parts = line.Split(new[] { ':' }, 2);
                var value = parts[parts.Length - 1].Trim();
                if (parts[0].Equals("Content-Length", StringComparison.OrdinalIgnoreCase)) size = Whole(value, NumberStyles.None);
                else answer.Headers.TryAddWithoutValidation(parts[0], value);
            }
            if (status < 200) return ReadAnswer();
            if (answer.Headers.ConnectionClose == true) isKeptAlive = false;
            var body = new MemoryStream();
            if (status == 204) size = 0;
            else if (answer.Headers.TransferEncodingChunked == true) size = -1;
            if (size == -1) ReadChunks(body);
            else if (size != null) Copy(size.Value, body);
            else ReadToEnd(body);
            answer.Content = new ByteArrayContent(body.ToArray());
            return answer;
        }

        private void ReadChunks(Stream body)
        {
            int size;
            while ((size = Whole(ReadLine().Split(';')[0].Trim(), NumberStyles.AllowHexSpecifier)) > 0)
            {
                Copy(size, body);
                ReadLine();
            }
            while (ReadLine() != "")
            {
                // Skip the trailer fields, which the client does not use.
            }
        }

        private void ReadToEnd(Stream body)
        {
            isKeptAlive = false;
            while (HasMore()) body.WriteByte(buffer[start++]);
        }

        private void Copy(int size, Stream body)
        {
            for (var at = 0; at < size; at++) body.WriteByte(ReadByte());
        }

        private string ReadLine()
        {
            var line = new StringBuilder();
            for (var next = ReadByte(); next != '\n'; next = ReadByte()) line.Append((char)next);
            return line.ToString().TrimEnd('\r');
        }

        private byte ReadByte()
        {
            return HasMore() ? buffer[start++] : throw new IOException("the answer was cut off");
        }

        private bool HasMore()
        {
            if (start < end) return true;
            if (received > AnswerSizeMax) throw new IOException("the answer has more than 1 MB");
            socket.ReceiveTimeout = LeftMs;
            start = 0;
            end = stream.Read(buffer, 0, buffer.Length);
            received += end;
            return end > 0;
        }

        private static int Whole(string text, NumberStyles style)
        {
            if (int.TryParse(text, style, CultureInfo.InvariantCulture, out var value) && value >= 0) return value;
            throw new IOException("the answer has '" + text + "', expected a number");
        }
    }
}
