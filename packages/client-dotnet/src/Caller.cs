using System;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Net.Http.Headers;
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
        /// <summary>Text that looks like a date stays text.</summary>
        private static readonly JsonSerializerSettings Plain =
            new JsonSerializerSettings { DateParseHandling = DateParseHandling.None };

        private readonly HttpClient http;
        private readonly Uri[] gateways;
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

        /// <summary>Called once.</summary>
        internal Action OnLost { private get; set; }

        internal TimeSpan Remaining =>
            isLost || isClosed || isAlone || Session == null
                ? TimeSpan.Zero
                : TimeSpan.FromMilliseconds(Math.Max(0, LeftMs));

        /// <summary>The session was lost or closed.</summary>
        internal bool HasEnded => isLost || isClosed;

        private long LeftMs => Interlocked.Read(ref untilMs) - clock.ElapsedMilliseconds;

        internal Caller(Uri[] gateways, ClientOptions options)
        {
            this.gateways = gateways;
            ttlMs = (long)options.TimeToLive.TotalMilliseconds;
            untilMs = (long)options.Patience.TotalMilliseconds;
            // .NET Framework opens two connections to a server: two requests that wait would hold up all others.
            http = options.Handler == null
                ? new HttpClient(new HttpClientHandler { MaxConnectionsPerServer = int.MaxValue })
                : new HttpClient(options.Handler, false);
            http.Timeout = Timeout.InfiniteTimeSpan;
            var headers = http.DefaultRequestHeaders;
            headers.ExpectContinue = false;
            // Events would come as a stream without an end.
            headers.Accept.ParseAdd("application/json");
            headers.AcceptLanguage.ParseAdd(options.Language);
            if (options.Token != null) headers.Authorization = new AuthenticationHeaderValue("Bearer", options.Token);
        }

        internal Task<JObject> CommandAsync(string path, string owner, object body, HttpMethod method = null)
        {
            return SendAsync(method ?? HttpMethod.Post, path, body, owner, Guid.NewGuid().ToString());
        }

        internal async Task<JObject> SendAsync(
            HttpMethod method, string path, object body = null, string owner = null, string key = null)
        {
            var fields = body == null ? null : JObject.FromObject(body);
            // Once, so that a request that is sent again has the same bytes.
            var text = fields?.ToString(Formatting.None);
            var waits = path.StartsWith("/v1/events", StringComparison.Ordinal) || ((long?)fields?["waitMs"] ?? 0) != 0;
            var pauseMs = PauseMinMs;
            var said = "no gateway has answered";
            while (!isLost && !isClosed && LeftMs > 0)
            {
                var used = current;
                var gateway = gateways[(used & int.MaxValue) % gateways.Length];
                var retryMs = 0;
                try
                {
                    using (var limit = new CancellationTokenSource(LimitMs(waits)))
                    using (var answer = await AskAsync(gateway, method, path, text, owner, key, limit).ConfigureAwait(false))
                    {
                        said = gateway + " was heard too late";
                        // This process may have stood still since: what the answer grants may be somebody else's by now.
                        if (answer.StatusCode == HttpStatusCode.Accepted || LeftMs <= 0) continue;
                        var read = IsPassing(answer.StatusCode) ? null : await ReadAsync(answer).ConfigureAwait(false);
                        if (read != null) return read;
                        said = gateway + " answered " + (int)answer.StatusCode;
                        retryMs = (int)(answer.Headers.RetryAfter?.Delta?.TotalMilliseconds ?? 0);
                    }
                }
                catch (Exception error) when (IsBreak(error))
                {
                    said = gateway + ": " + (error.InnerException ?? error).Message;
                }
                // Others may have left this gateway already.
                Interlocked.CompareExchange(ref current, used + 1, used);
                var leftMs = Math.Max(0, LeftMs);
                await Task.Delay((int)Math.Min(Math.Max(pauseMs, retryMs), leftMs)).ConfigureAwait(false);
                pauseMs = Math.Min(2 * pauseMs, PauseMaxMs);
            }
            if (isClosed) throw new TrancaException("closed", "The program has closed the client.");
            if (Session == null) throw new TrancaException("unreachable", said);
            throw Lose("The session is no longer sure: " + said);
        }

        /// <summary>A gateway that hangs is left before the session ends.</summary>
        private int LimitMs(bool waits)
        {
            var answerMs = waits ? HeldAnswerMs : Math.Min(AnswerMs, ttlMs / 6);
            return (int)Math.Max(1, Math.Min(answerMs, LeftMs));
        }

        private async Task<HttpResponseMessage> AskAsync(
            Uri gateway, HttpMethod method, string path, string text, string owner, string key, CancellationTokenSource limit)
        {
            using (var request = new HttpRequestMessage(method, new Uri(gateway, path)))
            {
                if (text != null) request.Content = new StringContent(text, Encoding.UTF8, "application/json");
                if (Session != null) request.Headers.Add("Tranca-Session", Session);
                // Names may have letters that no header takes.
                if (owner != null) request.Headers.Add("Tranca-Owner", Uri.EscapeDataString(owner));
                if (key != null) request.Headers.Add("Idempotency-Key", key);
                var sentMs = clock.ElapsedMilliseconds;
                var answer = await http.SendAsync(request, limit.Token).ConfigureAwait(false);
                Learn(answer, sentMs);
                return answer;
            }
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
                said = text.Length == 0 ? new JObject() : JsonConvert.DeserializeObject<JObject>(text, Plain);
            }
            catch (JsonException)
            {
                if ((int)answer.StatusCode / 100 != 4) return null;
                throw new TrancaException("badAnswer", "An answer with status " + (int)answer.StatusCode + " that is no JSON");
            }
            return answer.IsSuccessStatusCode ? said : throw new RefusedException(said);
        }

        private SessionLostException Lose(string message)
        {
            lock (clock)
            {
                if (!isLost && OnLost != null) Task.Run(OnLost);
                isLost = true;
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
                || error is WebException || error is ObjectDisposedException;
        }

        /// <summary>Requests that are on their way end with <c>closed</c>.</summary>
        public void Dispose()
        {
            isClosed = true;
            http.Dispose();
        }
    }
}
