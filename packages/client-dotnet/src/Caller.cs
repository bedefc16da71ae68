using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Authentication;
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
    internal sealed class Caller : ICaller, IDisposable
    {
        /// <summary>The time limit for an answer. A gateway answers within 10 s, unless the request waits.</summary>
        private const int AnswerMs = 12000;
        private const int EventsMs = 35000;
        /// <summary>
        /// The seconds for which a gateway holds a waiting request before its 202. A short hold soon reveals a dead connection.
        /// </summary>
        private const int HoldS = 3;
        private const int HeldAnswerMs = 6000;
        private const int OpeningMs = 3000;
        private const int PauseMinMs = 50;
        private const int PauseMaxMs = 1000;
        private const string AtLimit = "this certificate or token has reached its limit of ";

        private readonly Gateways gateways;
        private readonly Waiters waiters;
        private readonly string language;
        private readonly string token;
        private readonly long ttlMs;
        private long renewedMs;
        private volatile SessionLostException loss;
        private volatile bool isClosed;
        /// <summary>True once the cluster has answered that the session has ended.</summary>
        private volatile bool isGone;
        /// <summary>True while the gateway is in emergency mode. It then grants licenses, but no lock is guaranteed.</summary>
        private volatile bool isAlone;

        internal string Session { get; set; }

        /// <summary>
        /// The detector of cluster outages. Null unless the connector has <see cref="ClientOptions.FailFast"/>.
        /// </summary>
        internal OutageDetector Outage { get; set; }

        /// <summary>The callback for the loss of the session. It is called once, under a mutex, and must not block.</summary>
        internal Action OnLost { private get; set; }

        /// <summary>
        /// The time until which the session is guaranteed. Requests are retried until then, and the session then counts as
        /// lost.
        /// </summary>
        internal Deadline Deadline { get; }

        internal TimeSpan Remaining => IsSure(false) ? TimeSpan.FromMilliseconds(Math.Max(0, LeftMs)) : TimeSpan.Zero;

        internal bool IsAlone => isAlone;

        /// <summary>The reason why the session is lost, or null while it is not lost.</summary>
        internal SessionLostException Loss => loss;

        /// <summary>
        /// True if the session was lost because no gateway answered. The cluster may then still have the session.
        /// </summary>
        internal bool IsGivenUp => loss != null && !isGone;

        /// <summary>True if the session was lost or closed.</summary>
        public bool HasEnded => loss != null || isClosed;

        /// <summary>True if even the blocking <see cref="Send"/> needs the thread pool.</summary>
        internal bool NeedsPool => gateways.NeedsPool;

        internal long LeftMs => Deadline.LeftMs;

        /// <summary>The time, by <see cref="Deadline.NowMs"/>, of sending the last answered request that has renewed the session.</summary>
        internal long RenewedMs => Interlocked.Read(ref renewedMs);

        internal Caller(Uri[] addresses, ClientOptions options, TimeSpan patience)
        {
            gateways = new Gateways(addresses, options);
            waiters = new Waiters(this);
            ttlMs = (long)options.TimeToLive.TotalMilliseconds;
            Deadline = new Deadline((long)patience.TotalMilliseconds);
            language = options.Language;
            token = options.Token;
        }

        internal bool IsSure(bool isLicense)
        {
            return !HasEnded && Session != null && (isLicense || !isAlone) && Deadline.IsProven && LeftMs > 0;
        }

        internal void Reconnect()
        {
            gateways.Reconnect();
        }

        /// <summary>
        /// Sends a request, and returns its answer. Pass a token only for a read, because a canceled command may still be
        /// executed.
        /// </summary>
        public Task<JObject> SendAsync(Request request, CancellationToken cancellation = default(CancellationToken))
        {
            return SendAsync(request, false, cancellation);
        }

        /// <summary>
        /// Sends a request that may be canceled. With <see cref="ClientOptions.FailFast"/>, the call also fails when the
        /// cluster turns out to be down.
        /// </summary>
        internal async Task<JObject> SendUnlessDownAsync(Request request, CancellationToken cancellation)
        {
            if (Outage == null) return await SendAsync(request, cancellation).ConfigureAwait(false);
            Outage.ThrowIfDown(this);
            using (var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation))
            {
                var answer = SendAsync(request, stop.Token);
                try
                {
                    await Outage.WatchAsync(this, answer).ConfigureAwait(false);
                }
                catch (TrancaException)
                {
                    stop.Cancel();
                    await Grants.Quietly(answer).ConfigureAwait(false);
                    throw;
                }
                return await answer.ConfigureAwait(false);
            }
        }

        /// <summary>Sends a request, and blocks the calling thread until the answer comes.</summary>
        internal JObject Send(Request request)
        {
            return SendAsync(request, true, CancellationToken.None).GetAwaiter().GetResult();
        }

        /// <summary>
        /// Sends a request until a gateway answers. With <paramref name="blocks"/>, it awaits only complete tasks, and so stays
        /// on the calling thread.
        /// </summary>
        private async Task<JObject> SendAsync(Request request, bool blocks, CancellationToken cancellation)
        {
            var endMs = Deadline.NowMs + request.PatienceMs;
            Func<long> leftMs = () => Math.Max(0, Math.Min(LeftMs, endMs - Deadline.NowMs));
            // Keep the time limit short enough to try another gateway before the session ends.
            var answerMs = request.IsForEvents ? EventsMs : request.Waits ? HeldAnswerMs : Math.Min(AnswerMs, ttlMs / 6);
            var failures = 0;
            var isQueued = false;
            var isLong = false;
            // While the session opens, the first attempts get less time, so that one frozen gateway does not delay the start.
            Func<long> patienceMs = () => Session == null ? Math.Min(answerMs, OpeningMs * (failures + 1L)) : isLong ? EventsMs : answerMs;
            Func<int> limitMs = () => (int)Math.Max(1, Math.Min(patienceMs(), leftMs()));
            var pauseMs = PauseMinMs;
            if (!blocks) await AfterConfirmationsAsync(request, cancellation).ConfigureAwait(false);
            try
            {
                while (!HasEnded && leftMs() > 0)
                {
                    cancellation.ThrowIfCancellationRequested();
                    var line = await gateways.TakeAsync(blocks, limitMs()).ConfigureAwait(false);
                    string failure = null;
                    var retryMs = 0;
                    isLong = isQueued && !blocks && waiters.TryBeginLongHold();
                    try
                    {
                        if (line != null)
                        {
                            var jumps = Deadline.Jumps;
                            var sentMs = Deadline.NowMs;
                            var asking = blocks
                                ? Task.FromResult(Ask(line, request, limitMs()))
                                : AskAsync(line, request, limitMs(), isLong, cancellation);
                            using (var answer = await asking.ConfigureAwait(false))
                            {
                                // Check the deadline before using the answer. If this process was paused, the grant may belong
                                // to another holder by now.
                                var isFresh = Learn(request, answer, sentMs, jumps) && loss == null && LeftMs > 0;
                                var isWaiting = answer.StatusCode == HttpStatusCode.Accepted;
                                if (isWaiting && !isQueued) waiters.Add();
                                isQueued |= isWaiting;
                                if (!isFresh || isWaiting) continue;
                                var text = await TextOfAsync(answer).ConfigureAwait(false);
                                var read = IsPassing(answer.StatusCode) && !IsAtLimitOfLeases(text) ? null : Read(request, answer, text);
                                if (read != null) return read;
                                failure = "answered " + (int)answer.StatusCode + CauseOf(text);
                                retryMs = (int)(answer.Headers.RetryAfter?.Delta?.TotalMilliseconds ?? 0);
                            }
                        }
                    }
                    catch (Exception error) when (IsBreak(error))
                    {
                        cancellation.ThrowIfCancellationRequested();
                        failure = error is OperationCanceledException ? "no answer in time" : error.GetBaseException().Message;
                        line?.Leave(0);
                    }
                    finally
                    {
                        var wasCutShort = leftMs() < PauseMinMs || (isLong && line?.Left.IsCancellationRequested == true);
                        if (line != null) gateways.Return(line, failure, wasCutShort);
                        if (isLong) waiters.EndLongHold();
                        isLong = false;
                    }
                    if (Keeper.IsProcessEnding) break;
                    failures++;
                    var delayMs = (int)Math.Min(Math.Max(pauseMs, retryMs), leftMs());
                    if (blocks) Thread.Sleep(delayMs);
                    else await Task.Delay(delayMs, cancellation).ConfigureAwait(false);
                    pauseMs = Math.Min(2 * pauseMs, PauseMaxMs);
                }
            }
            finally
            {
                if (isQueued) waiters.Remove();
            }
            if (isClosed) throw TrancaException.Closed();
            if (Session != null && (loss != null || LeftMs <= 0)) throw LoseBySilence();
            throw Unreachable();
        }

        /// <summary>Keeps a request of a lock's work from overtaking the confirmations that wait for the release of that lock.</summary>
        private static async Task AfterConfirmationsAsync(Request request, CancellationToken cancellation)
        {
            var sent = request.IsConfirmation ? null : Enclosing.Current.Confirmations?.FlushAsync();
            if (sent == null || sent.IsCompleted) return;
            using (var timer = CancellationTokenSource.CreateLinkedTokenSource(cancellation))
            {
                // In an outage, half of the request's time must remain for its own attempts.
                await Task.WhenAny(sent, Task.Delay(request.PatienceMs / 2, timer.Token)).ConfigureAwait(false);
                timer.Cancel();
            }
        }

        internal TrancaException Unreachable()
        {
            var answers = gateways.Answers;
            var isAtLimit = answers.Values.Any(answer => answer.Contains(AtLimit));
            var what = isAtLimit ? "No session was opened in time" : "No gateway has answered in time";
            return new TrancaException("unreachable", what + Listed(answers)) { Addresses = answers };
        }

        private HttpResponseMessage Ask(Line line, Request request, int limitMs)
        {
            using (var message = MessageOf(line, request, HoldS))
            {
                var answer = line.Blocking?.Send(message, request.Body, limitMs);
                if (answer != null) return answer;
            }
            // Send on the thread pool, so that the application's handler does not wait for this thread's synchronization
            // context.
            var asking = Task.Run(() => AskAsync(line, request, limitMs, false, CancellationToken.None));
            if (Task.WaitAny(new Task[] { asking }, limitMs) == 0) return asking.GetAwaiter().GetResult();
            asking.ContinueWith(task => task.Exception, TaskScheduler.Default);
            throw new IOException("no answer in time");
        }

        private async Task<HttpResponseMessage> AskAsync(Line line, Request request, int limitMs, bool isLong, CancellationToken cancellation)
        {
            using (var message = MessageOf(line, request, isLong ? Math.Max(HoldS, limitMs / 1000 - HoldS) : HoldS))
            using (var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation, isLong ? line.Left : CancellationToken.None))
            {
                limit.CancelAfter(limitMs);
                return await line.Http.SendAsync(message, limit.Token).ConfigureAwait(false);
            }
        }

        private HttpRequestMessage MessageOf(Line line, Request request, int holdS)
        {
            var message = new HttpRequestMessage(request.Method, new Uri(line.Target, request.Path));
            if (request.Body != null)
            {
                message.Content = new ByteArrayContent(request.Body);
                message.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
            }
            var headers = message.Headers;
            headers.ExpectContinue = false;
            // The request goes to an IP address, so name the gateway in the Host header. TLS verifies that name too.
            if (line.Target != line.Gateway) headers.Host = BlockingConnection.HostOf(line.Gateway);
            if (request.Waits && !request.IsForEvents) headers.Add("Prefer", "wait=" + holdS);
            if (!request.Renews) headers.Add("Prefer", "no-renewal");
            if (request.Confirmations != null) headers.TryAddWithoutValidation("Tranca-Confirm", request.Confirmations);
            // Without this header, the gateway would send events as an endless stream.
            headers.Accept.ParseAdd("application/json");
            headers.AcceptLanguage.ParseAdd(language);
            if (token != null) headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
            var session = request.IsDetached ? request.DetachedSession : Session;
            if (session != null) headers.Add("Tranca-Session", session);
            var mark = gateways.Mark;
            if (mark != null) headers.TryAddWithoutValidation("Tranca-Mark", mark);
            // Encode the owner, because a header takes only ASCII.
            if (request.Owner != null) headers.Add("Tranca-Owner", Uri.EscapeDataString(request.Owner));
            if (request.Key != null) headers.Add("Idempotency-Key", request.Key);
            return message;
        }

        /// <summary>
        /// Extends the session's deadline by the answer's <c>Tranca-Safe-Ms</c>, and stores its other headers. Returns false if
        /// the machine has slept since the request was sent.
        /// </summary>
        private bool Learn(Request request, HttpResponseMessage answer, long sentMs, int jumps)
        {
            if (answer.Headers.TryGetValues("Tranca-Mark", out var marks)) gateways.Mark = marks.First();
            if (answer.Headers.Contains("Tranca-Confirmed")) request.HasConfirmed = true;
            if (request.IsDetached || !answer.Headers.TryGetValues("Tranca-Safe-Ms", out var values)) return jumps == Deadline.Jumps;
            var safeMs = long.Parse(values.First(), CultureInfo.InvariantCulture);
            isAlone = safeMs == 0;
            Interlocked.Exchange(ref renewedMs, sentMs);
            return Deadline.Extend(sentMs + (safeMs == 0 ? ttlMs : safeMs), jumps, Session == null);
        }

        /// <summary>Reads the body as UTF-8. <c>ReadAsStringAsync</c> would throw if a proxy wrote "charset=utf8".</summary>
        private static async Task<string> TextOfAsync(HttpResponseMessage answer)
        {
            return answer.Content == null ? "" : Encoding.UTF8.GetString(await answer.Content.ReadAsByteArrayAsync().ConfigureAwait(false));
        }

        private static string CauseOf(string text)
        {
            try
            {
                var problem = Json.Parse(text);
                if (problem["type"]?.ToString() == "busy" && problem["field"]?.ToString() == "sessions")
                {
                    return " busy: " + AtLimit + problem["max"] + " sessions";
                }
                return (" " + problem["type"] + " " + problem["detail"]).TrimEnd();
            }
            catch (JsonException)
            {
                return "";
            }
        }

        /// <summary>
        /// Returns the body of a successful answer, or throws the refusal. Returns null for a proxy's error page, which does
        /// not say whether the request was executed.
        /// </summary>
        private JObject Read(Request request, HttpResponseMessage answer, string text)
        {
            if (answer.StatusCode == HttpStatusCode.Gone && request.IsDetached)
            {
                throw RefusedException.Local("sessionUnknown", "The session of the lease has ended.");
            }
            if (answer.StatusCode == HttpStatusCode.Gone)
            {
                isGone = true;
                throw Lose(new SessionLostException("The cluster has ended the session."));
            }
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
            if (answer.IsSuccessStatusCode) return said;
            var refusal = new RefusedException(said);
            if (!request.IsTooNewFor(refusal)) throw refusal;
            throw RefusedException.Local("levelTooLow", "The gateway is older than this library.");
        }

        internal SessionLostException LoseBySilence()
        {
            var answers = gateways.Answers;
            var message = "The session is no longer sure: no gateway has answered in time" + Listed(answers);
            return Lose(new SessionLostException(message) { Addresses = answers });
        }

        /// <summary>Marks the session as lost, and returns the exception to throw. A later loss keeps the first cause.</summary>
        private SessionLostException Lose(SessionLostException cause)
        {
            lock (gateways)
            {
                if (loss == null)
                {
                    loss = cause;
                    OnLost?.Invoke();
                }
            }
            return new SessionLostException(loss.Message) { Addresses = loss.Addresses };
        }

        private static string Listed(Dictionary<string, string> answers)
        {
            return string.Concat(answers.Select(pair => "; " + pair.Key + ": " + pair.Value));
        }

        private static bool IsPassing(HttpStatusCode status)
        {
            return status == HttpStatusCode.BadGateway
                || status == HttpStatusCode.ServiceUnavailable
                || status == HttpStatusCode.GatewayTimeout;
        }

        /// <summary>
        /// Returns true if a response says that the credential has too many leases. That refusal has the status 503, but it is not
        /// retried, because it can last for hours.
        /// </summary>
        private static bool IsAtLimitOfLeases(string text)
        {
            try
            {
                var problem = Json.Parse(text);
                return problem["type"]?.ToString() == "busy" && problem["field"]?.ToString() == "leases";
            }
            catch (JsonException)
            {
                return false;
            }
        }

        internal static bool IsBreak(Exception error)
        {
            return error is HttpRequestException || error is OperationCanceledException || error is IOException
                || error is WebException || error is SocketException || error is ObjectDisposedException
                || error is AuthenticationException;
        }

        /// <summary>
        /// Closes the connections of a lost session. Its open requests fail with <see cref="SessionLostException"/>.
        /// </summary>
        internal void Disconnect()
        {
            gateways.Dispose();
        }

        /// <summary>Closes the connections. Open requests fail with <c>closed</c>.</summary>
        public void Dispose()
        {
            isClosed = true;
            gateways.Dispose();
        }
    }
}
