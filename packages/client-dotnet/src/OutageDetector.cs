using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// Decides for one session of a connector with <see cref="ClientOptions.FailFast"/> whether the cluster is known to be
    /// down. The cluster counts as down once the opening of the session, or a probe (a test read), has had no answer for the
    /// time limit <see cref="ClientOptions.Patience"/>. The time that a call itself waits does not count, because the call
    /// may be waiting for a busy lock.
    /// </summary>
    internal sealed class OutageDetector
    {
        /// <summary>The interval at which a session with waiting calls checks that the cluster still answers.</summary>
        private const int ProbeMs = Countdown.ReadMs;
        /// <summary>
        /// The shortest wait for the answer to a probe, which is a read that tests whether the cluster answers. A failover
        /// takes less time, so it does not count as an outage even if <see cref="ClientOptions.Patience"/> is short.
        /// </summary>
        private const int ProbeWaitMinMs = 3000;
        private static readonly Stopwatch Clock = Stopwatch.StartNew();

        private readonly long patienceMs;
        private readonly object guard = new object();
        /// <summary>For each waiting call, the signal that ends its wait in an outage, and the time at which the wait began.</summary>
        private readonly Dictionary<TaskCompletionSource<bool>, long> watched = new Dictionary<TaskCompletionSource<bool>, long>();
        private bool isLooking;
        /// <summary>
        /// The request whose answer would show that the cluster is up: the opening of the session, or the latest probe (a
        /// test read).
        /// </summary>
        private Task awaited;
        /// <summary>The time until the cluster counts as down if <see cref="awaited"/> gets no answer, or null.</summary>
        private Countdown untilDown;

        /// <summary>
        /// Creates the outage detector of one session. <paramref name="before"/> is the detector of the previous session, or
        /// null. An outage that it has detected lasts until the new session opens.
        /// </summary>
        internal OutageDetector(TimeSpan patience, Task opened, OutageDetector before)
        {
            patienceMs = (long)patience.TotalMilliseconds;
            awaited = opened;
            untilDown = before?.UntilDown;
        }

        /// <summary>Null while no answer is awaited.</summary>
        private Countdown UntilDown
        {
            get
            {
                lock (guard)
                {
                    // Any answer of the cluster ends the outage, even a refusal, because it shows that the cluster is up.
                    return awaited.IsCompleted && !(awaited.Exception?.InnerException is SessionLostException) ? null : untilDown;
                }
            }
        }

        /// <summary>
        /// Returns the time for which a call may wait for the session to open. The first such call starts the countdown after
        /// which the cluster counts as down.
        /// </summary>
        internal Countdown BeginOpeningWait()
        {
            lock (guard)
            {
                if (UntilDown == null || untilDown.LeftMs() > patienceMs) untilDown = new Countdown(patienceMs);
                return untilDown;
            }
        }

        /// <summary>
        /// Throws <c>unreachable</c> if the cluster is down, unless the session has ended or its HTTP gateway works
        /// without the cluster (emergency mode). Such a gateway still grants licenses and seats.
        /// </summary>
        internal void ThrowIfDown(Caller caller)
        {
            if (IsDown(caller)) throw caller.Unreachable();
        }

        /// <summary>Waits until the task has ended, and throws <c>unreachable</c> if the cluster turns out to be down before that.</summary>
        internal async Task WatchAsync(Caller caller, Task task)
        {
            if (task.IsCompleted) return;
            var down = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            lock (guard)
            {
                watched.Add(down, Clock.ElapsedMilliseconds);
                if (!isLooking) _ = NumberTable.WithoutContext(() => LookAsync(caller));
                isLooking = true;
            }
            var first = await Task.WhenAny(task, down.Task).ConfigureAwait(false);
            lock (guard) watched.Remove(down);
            if (first != task) throw caller.Unreachable();
        }

        /// <summary>Probes the cluster while a call waits, and ends all waits in an outage. One timer serves all calls.</summary>
        private async Task<bool> LookAsync(Caller caller)
        {
            for (long pauseMs = ProbeMs; ;)
            {
                await Task.Delay((int)pauseMs).ConfigureAwait(false);
                lock (guard)
                {
                    if (watched.Count == 0) return isLooking = false;
                    var youngForMs = watched.Values.Min() + ProbeMs - Clock.ElapsedMilliseconds;
                    pauseMs = youngForMs > 0 ? youngForMs : ProbeMs;
                    if (youngForMs > 0) continue;
                    MaybeProbe(caller);
                    if (IsDown(caller)) foreach (var down in watched.Keys.ToList()) down.TrySetResult(true);
                }
            }
        }

        private bool IsDown(Caller caller) => UntilDown?.LeftMs() == 0 && !caller.IsAlone && !caller.HasEnded;

        /// <summary>
        /// Sends a probe, unless one is in flight. A probe is a read that tests the cluster: only a
        /// leader with a majority answers it.
        /// </summary>
        private void MaybeProbe(Caller caller)
        {
            lock (guard)
            {
                if (UntilDown != null || caller.IsAlone) return;
                untilDown = new Countdown(Math.Max(patienceMs, ProbeWaitMinMs));
                awaited = Task.Run(() => caller.SendAsync(Request.Probe()));
            }
        }
    }
}
