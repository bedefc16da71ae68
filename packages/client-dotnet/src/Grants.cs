using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>Asks for what can be given back, and sees to it that a caller that has left holds nothing.</summary>
    internal sealed class Grants
    {
        private const int PauseMinMs = 20;
        private const int PauseMaxMs = 2000;

        private readonly Caller caller;
        private readonly object gate = new object();
        /// <summary>The releases that nobody waits for. It never fails.</summary>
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
        /// Call it before a request for a grant is sent. The function takes the answer, and watches the grant from then on.
        /// </summary>
        internal Func<JObject, Holding> Expect(string operation, string owner, JObject asked)
        {
            var lists = Holdings.Lists;
            var sentMs = caller.Deadline.ElapsedMs;
            return result =>
            {
                var holding = Holding.Of(operation, owner, asked, result, sentMs);
                var isRaced = Holdings.Add(holding, FreshOf(holding, asked, result)) != lists;
                if (isRaced && !caller.IsAlone) _ = Quietly(Watch.CheckAsync(holding));
                return holding;
            };
        }

        /// <summary><paramref name="undo"/> makes the request that gives a result back.</summary>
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
        /// Waits for the answer, unless this pool thread would wait for another one. Then later requests for a grant wait for
        /// it instead, so that this program never finds held what it has given back.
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

        /// <summary>The names of which the answer says that the owner had nothing before.</summary>
        private static IEnumerable<string> FreshOf(Holding holding, JObject asked, JObject result)
        {
            if (holding.Kind == "lock" && !holding.IsOfCall)
            {
                return asked["locks"].Where((one, at) => (int?)result["counts"]?[at] == 1).Select(one => (string)one["name"]);
            }
            return holding.Entries.Keys.Where(name => holding.Kind == "semaphore" && (int?)result["held"] == ((int?)asked["permits"] ?? 1));
        }

        /// <summary>The request goes on without its caller, because only its answer says whether something was granted.</summary>
        private async Task AbandonAsync(Request request, Task<JObject> answer, Func<JObject, Request> undo)
        {
            if (request.Waits) _ = Quietly(LeaveQueueAsync(request, answer));
            await caller.SendAsync(undo(await answer.ConfigureAwait(false))).ConfigureAwait(false);
        }

        /// <summary>It asks until the request has its answer, because it may overtake the request.</summary>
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
                // Nobody waits for it. After a refusal nothing is held, and the end of the session gives back everything.
            }
        }
    }
}
