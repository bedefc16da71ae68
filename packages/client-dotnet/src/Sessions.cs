using System;
using System.Diagnostics;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>
    /// The successive sessions of a connector. When a session is lost, it ends that session at the cluster and opens a new one.
    /// A failed attempt is repeated after a pause.
    /// </summary>
    internal sealed class Sessions : ICaller
    {
        /// <summary>The pause after a failed attempt doubles between these limits.</summary>
        private const int PauseMinMs = 100;
        private const int PauseMaxMs = 5000;
        private const int LookMs = 100;
        /// <summary>
        /// The time for which one attempt to open a session looks for a gateway. A waiting call has its own time limit.
        /// </summary>
        private static readonly TimeSpan Attempt = TimeSpan.FromSeconds(30);

        private readonly Func<Caller> newCaller;
        private readonly string @namespace;
        private readonly ClientOptions options;
        private readonly Action onLost;
        private readonly CancellationTokenSource closed = new CancellationTokenSource();
        private readonly object guard = new object();
        /// <summary>
        /// The source of the current session. It fails only if the cluster refuses the session, or if the connector is closed.
        /// </summary>
        private TaskCompletionSource<Client> opened;
        /// <summary>
        /// The outage detector of the current session, which may still be opening. Null without
        /// <see cref="ClientOptions.FailFast"/>.
        /// </summary>
        private OutageDetector outage;
        /// <summary>The caller of the latest attempt to open a session. It knows what each address has answered.</summary>
        private volatile Caller searching;
        /// <summary>
        /// The lost session that the cluster may still have, or null. Each new attempt ends it first, until a session opens
        /// outside emergency mode.
        /// </summary>
        private volatile LostSession unended;

        internal Sessions(string gateways, string @namespace, ClientOptions options, Action onLost)
        {
            this.@namespace = @namespace;
            this.options = options;
            this.onLost = onLost;
            newCaller = () => Client.CallerOf(gateways, options, Attempt);
            // Make the first caller here, so that the constructor throws for a wrong address or certificate file.
            searching = newCaller();
            ExpectSession();
            Start(searching);
        }

        public bool HasEnded => closed.IsCancellationRequested;

        /// <summary>True while the gateway of the open session is in emergency mode, and so works without the cluster.</summary>
        internal bool IsEmergency => Open?.Caller.IsAlone == true;

        /// <summary>The open session, or null if there is none.</summary>
        internal Client Open
        {
            get
            {
                var current = Current();
                return current.Status == TaskStatus.RanToCompletion && !HasEnded ? current.Result : null;
            }
        }

        /// <summary>Waits for an open session, at most for the patience of the options.</summary>
        internal async Task<Client> LiveAsync(CancellationToken cancellation, int limitMs = int.MaxValue)
        {
            if (HasEnded) throw TrancaException.Closed();
            Task<Client> current;
            OutageDetector detector;
            lock (guard)
            {
                current = Current();
                detector = outage;
            }
            if (current.IsCompleted) return await current.ConfigureAwait(false);
            using (var timer = CancellationTokenSource.CreateLinkedTokenSource(cancellation))
            {
                var patience = detector?.BeginOpeningWait() ?? new Countdown((long)options.Patience.TotalMilliseconds);
                var waited = Stopwatch.StartNew();
                while (!current.IsCompleted && !timer.IsCancellationRequested)
                {
                    var leftMs = Math.Min(patience.LeftMs(), limitMs - waited.ElapsedMilliseconds);
                    if (leftMs <= 0) break;
                    await Task.WhenAny(current, Task.Delay((int)Math.Min(leftMs, Countdown.ReadMs), timer.Token)).ConfigureAwait(false);
                }
                timer.Cancel();
            }
            cancellation.ThrowIfCancellationRequested();
            if (current.IsCompleted) return await current.ConfigureAwait(false);
            throw searching.Unreachable();
        }

        /// <summary>
        /// Waits for an open session whose gateway is not in emergency mode. In that mode, a request for a lock or a number
        /// would be retried without end.
        /// </summary>
        internal async Task<Client> WithClusterAsync(CancellationToken cancellation, int limitMs = int.MaxValue)
        {
            var waited = Stopwatch.StartNew();
            Func<int> leftMs = () => (int)(Math.Min(options.Patience.TotalMilliseconds, limitMs) - waited.ElapsedMilliseconds);
            for (var waitMs = limitMs; ; waitMs = leftMs())
            {
                var client = await LiveAsync(cancellation, waitMs).ConfigureAwait(false);
                if (!client.Caller.IsAlone) return client;
                if (options.FailFast || leftMs() <= 0)
                {
                    throw new TrancaException("unreachable", "No member answers: the gateway grants only licenses.");
                }
                await Task.Delay(LookMs, cancellation).ConfigureAwait(false);
            }
        }

        public async Task<JObject> SendAsync(Request request, CancellationToken cancellation = default(CancellationToken))
        {
            if (request.IsConfirmation) return await ConfirmAsync(request).ConfigureAwait(false);
            var client = await WithClusterAsync(cancellation, request.PatienceMs).ConfigureAwait(false);
            // `mayLeave` is true if the call may stop waiting for its answer, and fail, once the cluster is known to be down. A
            // `lock.lease` must keep waiting: the cluster may have granted it, and the lock would stay held for hours without the
            // caller's knowledge.
            var mayLeave = request.Method == HttpMethod.Get || request.IsOfUserLease
                || (request.IsDetached && request.Path != "/v1/ops/lock.lease");
            var answer = mayLeave ? client.Caller.SendUnlessDownAsync(request, cancellation) : client.Caller.SendAsync(request, cancellation);
            return await answer.ConfigureAwait(false);
        }

        /// <summary>Stops opening sessions. Returns the open session, which the caller must close, or null.</summary>
        internal Client Stop()
        {
            closed.Cancel();
            lock (guard)
            {
                opened.TrySetException(TrancaException.Closed());
                return opened.Task.Status == TaskStatus.RanToCompletion ? opened.Task.Result : null;
            }
        }

        /// <summary>
        /// Sends the confirmation of a number. If no session is open, it throws <c>unreachable</c>, and the confirmation
        /// continues in the background.
        /// </summary>
        private async Task<JObject> ConfirmAsync(Request request)
        {
            var sessionless = new TaskCompletionSource<JObject>(TaskCreationOptions.RunContinuationsAsynchronously);
            var delivered = DeliverAsync(request, () => sessionless.TrySetResult(null));
            await Task.WhenAny(delivered, sessionless.Task).ConfigureAwait(false);
            if (delivered.IsCompleted) return await delivered.ConfigureAwait(false);
            _ = delivered.ContinueWith(task => task.Exception, TaskScheduler.Default);
            throw searching.Unreachable();
        }

        /// <summary>
        /// Any session may confirm a number by its id, and a second confirmation does no harm. So it is sent until a session has
        /// delivered it.
        /// </summary>
        private async Task<JObject> DeliverAsync(Request request, Action onWait)
        {
            while (true)
            {
                var current = Current();
                if (!current.IsCompleted) onWait();
                var client = await current.ConfigureAwait(false);
                // Stop the caller's wait in emergency mode, in which the gateway cannot confirm a number and the session does
                // not end.
                if (client.Caller.IsAlone) onWait();
                try
                {
                    return await client.Caller.SendAsync(request).ConfigureAwait(false);
                }
                catch (SessionLostException) when (!HasEnded)
                {
                    // The next session sends it again.
                }
            }
        }

        /// <summary>Returns the task of the current session. If that session has ended, it starts to open the next one.</summary>
        private Task<Client> Current()
        {
            lock (guard)
            {
                var task = opened.Task;
                if (HasEnded || task.Status != TaskStatus.RanToCompletion || !task.Result.Caller.HasEnded) return task;
                ExpectSession();
                var lost = task.Result.Caller;
                // Keep an earlier lost session. Any later one was opened in emergency mode, so the cluster does not know it.
                if (lost.IsGivenUp && unended == null) unended = new LostSession(lost.Session, options);
                lost.Disconnect();
                Start(null);
                return opened.Task;
            }
        }

        /// <summary>Makes further calls wait for the next session. The caller must hold the mutex <see cref="guard"/>.</summary>
        private void ExpectSession()
        {
            opened = NewSource();
            if (options.FailFast) outage = new OutageDetector(options.Patience, opened.Task, outage);
        }

        /// <summary>Opens a session in the background, outside any transaction of the task that has noticed the loss.</summary>
        private void Start(Caller first)
        {
            _ = NumberTable.WithoutContext(() => OpenAsync(first));
        }

        private async Task<bool> OpenAsync(Caller caller)
        {
            for (var pauseMs = PauseMinMs; !HasEnded; pauseMs = Math.Min(2 * pauseMs, PauseMaxMs), caller = null)
            {
                try
                {
                    searching = caller = caller ?? newCaller();
                    if (unended != null) await EndLostAsync(caller).ConfigureAwait(false);
                    var client = await Client.OpenAsync(caller, @namespace, options, closed.Token).ConfigureAwait(false);
                    if (!caller.IsAlone) unended = null;
                    return await AdoptAsync(client);
                }
                catch (Exception error)
                {
                    var isAway = (error as TrancaException)?.Code == "unreachable";
                    if (!isAway) lock (guard) opened.TrySetException(error);
                }
                await Task.WhenAny(Task.Delay(pauseMs, closed.Token)).ConfigureAwait(false);
                lock (guard)
                {
                    if (opened.Task.Exception != null && !HasEnded) ExpectSession();
                }
            }
            return false;
        }

        private async Task EndLostAsync(Caller caller)
        {
            try
            {
                await unended.EndAsync(caller, NewSearching, closed.Token).ConfigureAwait(false);
                searching = caller;
            }
            catch
            {
                caller.Dispose();
                throw;
            }
        }

        private Caller NewSearching()
        {
            return searching = newCaller();
        }

        private async Task<bool> AdoptAsync(Client client)
        {
            client.Lost += (sender, nothing) =>
            {
                Current();
                onLost();
            };
            lock (guard)
            {
                client.Caller.Outage = outage;
                if (!HasEnded) return opened.TrySetResult(client);
            }
            await client.CloseAsync().ConfigureAwait(false);
            return false;
        }

        private static TaskCompletionSource<Client> NewSource()
        {
            return new TaskCompletionSource<Client>(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }
}
