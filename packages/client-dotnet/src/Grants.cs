using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>
    /// Requests and releases locks, permits, licenses and numbers. If a call is canceled, it releases whatever the call is
    /// still granted.
    /// </summary>
    internal sealed class Grants
    {
        private const int PauseMinMs = 20;
        private const int PauseMaxMs = 2000;

        private readonly Caller caller;
        private readonly object gate = new object();
        /// <summary>The releases that run in the background. This task never fails.</summary>
        private Task releases = Task.CompletedTask;

        internal Holdings Holdings { get; }
        internal LossWatch Watch { get; }
        internal CodeTurns Codes { get; } = new CodeTurns();

        internal Grants(Caller caller)
        {
            this.caller = caller;
            Holdings = new Holdings(caller);
            Watch = new LossWatch(caller, Holdings);
        }

        /// <summary>
        /// Returns a function that records a grant from its answer, and watches it for a loss. Call this before the request is
        /// sent.
        /// </summary>
        internal Func<JObject, Holding> Expect(string operation, string owner, JObject asked)
        {
            var lists = Holdings.Lists;
            var sentMs = caller.Deadline.ElapsedMs;
            return result =>
            {
                var holding = Holding.Of(operation, owner, asked, result, sentMs);
                var isRaced = Holdings.Add(holding, FreshOf(holding, asked, result)) != lists;
                if (isRaced && !caller.IsAlone) Watch.CheckSoon(holding);
                return holding;
            };
        }

        /// <summary>
        /// Sends a request for a grant. After a cancellation, <paramref name="undo"/> builds the request that releases a late
        /// grant.
        /// </summary>
        internal async Task<JObject> TakeAsync(Request request, Func<JObject, Request> undo, CancellationToken cancellation)
        {
            caller.Outage?.ThrowIfDown(caller);
            await WaitAsync(Volatile.Read(ref releases), cancellation).ConfigureAwait(false);
            cancellation.ThrowIfCancellationRequested();
            var answer = caller.SendAsync(request);
            try
            {
                await WaitAsync(answer, cancellation).ConfigureAwait(false);
            }
            catch
            {
                _ = Quietly(AbandonAsync(request, answer, undo));
                throw;
            }
            return await answer.ConfigureAwait(false);
        }

        internal Task GiveBackAsync(Request release)
        {
            return caller.SendAsync(release);
        }

        /// <summary>
        /// Sends a release, and blocks until its answer comes. A pool thread that would need another pool thread does not
        /// block. Later requests for a grant then wait for the release, so that they do not overtake it.
        /// </summary>
        internal void GiveBack(Request release)
        {
            if (caller.NeedsPool && Thread.CurrentThread.IsThreadPoolThread && !caller.HasEnded)
            {
                var sent = Quietly(caller.SendAsync(release));
                lock (gate) releases = Task.WhenAll(releases, sent);
            }
            else
            {
                caller.Send(release);
            }
        }

        /// <summary>Returns the names that the owner did not hold before this grant, according to the answer.</summary>
        private static IEnumerable<string> FreshOf(Holding holding, JObject asked, JObject result)
        {
            if (holding.Kind == "lock" && !holding.IsOfCall)
            {
                return asked["locks"].Where((one, at) => (int?)result["counts"]?[at] == 1).Select(one => (string)one["name"]);
            }
            return holding.Entries.Keys.Where(name => holding.Kind == "semaphore" && (int?)result["held"] == ((int?)asked["permits"] ?? 1));
        }

        /// <summary>Waits for the answer to a canceled request, and releases what it has granted.</summary>
        private async Task AbandonAsync(Request request, Task<JObject> answer, Func<JObject, Request> undo)
        {
            if (request.Waits) _ = Quietly(LeaveQueueAsync(request, answer));
            await caller.SendAsync(undo(await answer.ConfigureAwait(false))).ConfigureAwait(false);
        }

        /// <summary>
        /// Cancels a waiting request at the cluster. It repeats that until the request has its answer, because the cancellation
        /// may arrive first.
        /// </summary>
        private async Task LeaveQueueAsync(Request request, Task answer)
        {
            var cancel = new Request(HttpMethod.Delete, "/v1/requests/" + request.Key);
            for (var pauseMs = PauseMinMs; !answer.IsCompleted; pauseMs = Math.Min(2 * pauseMs, PauseMaxMs))
            {
                await caller.SendAsync(cancel).ConfigureAwait(false);
                await Task.Delay(pauseMs).ConfigureAwait(false);
            }
        }

        /// <summary>
        /// Waits until the task has ended, and ignores an error of the task. This method throws only if the wait is canceled
        /// or the cluster is down.
        /// </summary>
        private async Task WaitAsync(Task task, CancellationToken cancellation)
        {
            var ends = EndsBeforeAsync(task, cancellation);
            if (caller.Outage != null && !ends.IsCompleted) await caller.Outage.WatchAsync(caller, ends).ConfigureAwait(false);
            if (!await ends.ConfigureAwait(false)) throw new OperationCanceledException(cancellation);
        }

        private static async Task<bool> EndsBeforeAsync(Task task, CancellationToken cancellation)
        {
            var canceled = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            using (cancellation.Register(() => canceled.TrySetResult(true)))
            {
                return await Task.WhenAny(task, canceled.Task).ConfigureAwait(false) == task;
            }
        }

        internal static async Task Quietly(Task task)
        {
            try
            {
                await task.ConfigureAwait(false);
            }
            catch (Exception)
            {
                // Ignore the error. After a refusal nothing is held, and the end of the session releases everything.
            }
        }
    }
}
