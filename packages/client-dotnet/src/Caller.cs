using System;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>
    /// Sends requests to any gateway of the cluster. A request without an answer is sent again with the same key, so that the
    /// cluster executes it once (docs/http.md, "Three rules").
    /// </summary>
    internal sealed class Caller : IDisposable
    {
        /// <summary>A gateway answers within 10 s, and holds a request that waits for 25 s.</summary>
        private const int AnswerMs = 12000;
        private const int HeldAnswerMs = 35000;
        private const int PauseMinMs = 50;
        private const int PauseMaxMs = 1000;

        private readonly HttpClient http;
        private readonly Uri[] gateways;
        /// <summary>For each gateway; null where only <see cref="http"/> reaches it.</summary>
        private readonly BlockingHttp[] blocking;
        private readonly string language;
        private readonly string token;
        private readonly long ttlMs;
        private readonly Stopwatch clock = Stopwatch.StartNew();
        private int current;
        /// <summary>Until when a request is sent again, by <see cref="clock"/>: then the session counts as lost.</summary>
        private long untilMs;
        private volatile bool isLost;
        private volatile bool isClosed;
        /// <summary>The gateway works without the cluster: it gives out licenses, but no lock is sure.</summary>
        private volatile bool isAlone;

        internal string Session { get; set; }

        /// <summary>Called once. It must not wait.</summary>
        internal Action OnLost { private get; set; }

        internal TimeSpan Remaining =>
            isLost || isClosed || isAlone || Session == null
                ? TimeSpan.Zero
                : TimeSpan.FromMilliseconds(Math.Max(0, LeftMs));

        /// <summary>The session was lost or closed.</summary>
        internal bool HasEnded => isLost || isClosed;

        /// <summary>Even <see cref="Send"/> may wait for the thread pool.</summary>
        internal bool NeedsPool => blocking.Contains(null);

        internal long LeftMs => Interlocked.Read(ref untilMs) - clock.ElapsedMilliseconds;

        internal Caller(Uri[] gateways, ClientOptions options)
        {
            this.gateways = gateways;
            ttlMs = (long)options.TimeToLive.TotalMilliseconds;
            untilMs = (long)options.Patience.TotalMilliseconds;
            language = options.Language;
            token = options.Token;
            // .NET Framework opens two connections to a server: two requests that wait would hold up all others.
            var handler = options.Handler ?? new HttpClientHandler { MaxConnectionsPerServer = int.MaxValue };
            blocking = gateways.Select(gateway => BlockingHttp.For(gateway, handler)).ToArray();
            http = new HttpClient(handler, options.Handler == null) { Timeout = Timeout.InfiniteTimeSpan };
        }

        /// <summary>After a cancellation nobody knows what became of the request: so only a read may have one.</summary>
        internal Task<JObject> SendAsync(Request request, CancellationToken cancellation = default(CancellationToken))
        {
            return SendAsync(request, false, cancellation);
        }

        /// <summary>Does all the work on the calling thread.</summary>
        internal JObject Send(Request request)
        {
            return SendAsync(request, true, CancellationToken.None).GetAwaiter().GetResult();
        }

        /// <summary>If it <paramref name="blocks"/>, it awaits only tasks that are complete.</summary>
        private async Task<JObject> SendAsync(Request request, bool blocks, CancellationToken cancellation)
        {
            var endMs = clock.ElapsedMilliseconds + request.PatienceMs;
            Func<long> leftMs = () => Math.Max(0, Math.Min(LeftMs, endMs - clock.ElapsedMilliseconds));
            var pauseMs = PauseMinMs;
            var said = "no gateway has answered";
            while (!HasEnded && leftMs() > 0)
            {
                cancellation.ThrowIfCancellationRequested();
                var used = current;
                var place = (used & int.MaxValue) % gateways.Length;
                var gateway = gateways[place];
                var retryMs = 0;
                try
                {
                    // A gateway that hangs is left before the session ends.
                    var answerMs = request.Waits ? HeldAnswerMs : Math.Min(AnswerMs, ttlMs / 6);
                    var limitMs = (int)Math.Max(1, Math.Min(answerMs, leftMs()));
                    var sentMs = clock.ElapsedMilliseconds;
                    var asking = blocks
                        ? Task.FromResult(Ask(place, request, limitMs))
                        : AskAsync(gateway, request, limitMs, cancellation);
                    using (var answer = await asking.ConfigureAwait(false))
                    {
                        Learn(answer, sentMs);
                        said = gateway + " was heard too late";
                        // This process may have stood still since: what the answer grants may be somebody else's by now.
                        if (answer.StatusCode == HttpStatusCode.Accepted || isLost || LeftMs <= 0) continue;
                        var read = IsPassing(answer.StatusCode) ? null : await ReadAsync(answer).ConfigureAwait(false);
                        if (read != null) return read;
                        said = gateway + " answered " + (int)answer.StatusCode;
                        retryMs = (int)(answer.Headers.RetryAfter?.Delta?.TotalMilliseconds ?? 0);
                    }
                }
                catch (Exception error) when (IsBreak(error))
                {
                    cancellation.ThrowIfCancellationRequested();
                    said = gateway + ": " + (error.InnerException ?? error).Message;
                }
                // Others may have left this gateway already.
                Interlocked.CompareExchange(ref current, used + 1, used);
                var delayMs = (int)Math.Min(Math.Max(pauseMs, retryMs), leftMs());
                if (blocks) Thread.Sleep(delayMs);
                else await Task.Delay(delayMs, cancellation).ConfigureAwait(false);
                pauseMs = Math.Min(2 * pauseMs, PauseMaxMs);
            }
            if (isClosed) throw new TrancaException("closed", "The program has closed the client.");
            if (Session == null || (!isLost && LeftMs > 0)) throw new TrancaException("unreachable", said);
            throw Lose("The session is no longer sure: " + said);
        }

        private HttpResponseMessage Ask(int place, Request request, int limitMs)
        {
            using (var message = MessageOf(gateways[place], request))
            {
                var answer = blocking[place]?.Send(message, request.Body, limitMs);
                if (answer != null) return answer;
            }
            // On the pool, so that the application's handler does not wait for this thread's context.
            var asking = Task.Run(() => AskAsync(gateways[place], request, limitMs, CancellationToken.None));
            if (Task.WaitAny(new Task[] { asking }, limitMs) == 0) return asking.GetAwaiter().GetResult();
            asking.ContinueWith(task => task.Exception, TaskScheduler.Default);
            throw new IOException("no answer in time");
        }

        private async Task<HttpResponseMessage> AskAsync(Uri gateway, Request request, int limitMs, CancellationToken cancellation)
        {
            using (var message = MessageOf(gateway, request))
            using (var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation))
            {
                limit.CancelAfter(limitMs);
                return await http.SendAsync(message, limit.Token).ConfigureAwait(false);
            }
        }

        private HttpRequestMessage MessageOf(Uri gateway, Request request)
        {
            var message = new HttpRequestMessage(request.Method, new Uri(gateway, request.Path));
            if (request.Body != null)
            {
                message.Content = new ByteArrayContent(request.Body);
                message.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
            }
            var headers = message.Headers;
            headers.ExpectContinue = false;
            // Events would come as a stream without an end.
            headers.Accept.ParseAdd("application/json");
            headers.AcceptLanguage.ParseAdd(language);
            if (token != null) headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
            if (Session != null) headers.Add("Tranca-Session", Session);
            // Names may have letters that no header takes.
            if (request.Owner != null) headers.Add("Tranca-Owner", Uri.EscapeDataString(request.Owner));
            if (request.Key != null) headers.Add("Idempotency-Key", request.Key);
            return message;
        }

        /// <summary>
        /// The answer says for how long the session is sure, counted from the sending of the request. Answers may come in
        /// another order than their requests were sent.
        /// </summary>
        private void Learn(HttpResponseMessage answer, long sentMs)
        {
            if (!answer.Headers.TryGetValues("Tranca-Safe-Ms", out var values)) return;
            var safeMs = long.Parse(values.First(), CultureInfo.InvariantCulture);
            isAlone = safeMs == 0;
            var newMs = sentMs + (isAlone ? ttlMs : safeMs);
            var known = Interlocked.Read(ref untilMs);
            while (newMs > known || Session == null)
            {
                var found = Interlocked.CompareExchange(ref untilMs, newMs, known);
                if (found == known) return;
                known = found;
            }
        }

        /// <summary>
        /// Null: the page of something between, which does not say whether the request was done. With a status such as 403, it was
        /// not.
        /// </summary>
        private async Task<JObject> ReadAsync(HttpResponseMessage answer)
        {
            if (answer.StatusCode == HttpStatusCode.Gone) throw Lose("The cluster has ended the session.");
            // As text, it could not be read if something between says "charset=utf8", and the session would renew itself no more.
            var bytes = answer.Content == null ? new byte[0] : await answer.Content.ReadAsByteArrayAsync().ConfigureAwait(false);
            var text = Encoding.UTF8.GetString(bytes);
            JObject said;
            try
            {
                said = text.Length == 0 ? new JObject() : Json.Parse(text);
            }
            catch (JsonException)
            {
                if ((int)answer.StatusCode / 100 != 4) return null;
                throw new TrancaException("badAnswer", "An answer with status " + (int)answer.StatusCode + " that is no JSON");
            }
            return answer.IsSuccessStatusCode ? said : throw new RefusedException(said);
        }

        internal SessionLostException Lose(string message)
        {
            lock (clock)
            {
                var wasLost = isLost;
                isLost = true;
                if (!wasLost) OnLost?.Invoke();
            }
            return new SessionLostException(message);
        }

        private static bool IsPassing(HttpStatusCode status)
        {
            return status == HttpStatusCode.BadGateway
                || status == HttpStatusCode.ServiceUnavailable
                || status == HttpStatusCode.GatewayTimeout;
        }

        private static bool IsBreak(Exception error)
        {
            return error is HttpRequestException || error is OperationCanceledException || error is IOException
                || error is WebException || error is SocketException || error is ObjectDisposedException;
        }

        /// <summary>Requests that are on their way end with <c>closed</c>.</summary>
        public void Dispose()
        {
            isClosed = true;
            http.Dispose();
            foreach (var one in blocking) one?.Dispose();
        }
    }
}
