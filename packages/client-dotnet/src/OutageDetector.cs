using System;
using System.Diagnostics;
using System.Net.Http;
using System.Threading;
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
        private const int ProbeMs = 500;
        /// <summary>
        /// The shortest wait for the answer to a probe, which is a read that tests whether the cluster answers. A failover
        /// takes less time, so it does not count as an outage even if <see cref="ClientOptions.Patience"/> is short.
        /// </summary>
        private const int ProbeWaitMinMs = 3000;
        /// <summary>
        /// The longest normal time between two checks of whether the cluster has answered. A longer gap means that this
        /// process was paused, and is not counted toward an outage.
        /// </summary>
        private const int GapMaxMs = 2 * ProbeMs;
        private const long Never = long.MaxValue;
        private static readonly Stopwatch Clock = Stopwatch.StartNew();

        private readonly long patienceMs;
        private readonly object guard = new object();
        /// <summary>
        /// The request whose answer would show that the cluster is up: the opening of the session, or the latest probe (a
        /// test read).
        /// </summary>
        private Task awaited;
        /// <summary>The time from which the cluster counts as down if <see cref="awaited"/> has no answer.</summary>
        private long downAtMs;
        private long nextProbeAtMs;
        /// <summary>The time of the latest check of whether the cluster has answered a probe (a test read).</summary>
        private long checkedAtMs = Never;

        /// <summary>
        /// Creates the outage detector of one session. <paramref name="before"/> is the detector of the previous session, or
        /// null. An outage that it has detected lasts until the new session opens.
        /// </summary>
        internal OutageDetector(TimeSpan patience, Task opened, OutageDetector before)
        {
            patienceMs = (long)patience.TotalMilliseconds;
            awaited = opened;
            downAtMs = before?.DownAtMs ?? Never;
        }

        private long DownAtMs
        {
            get
            {
                lock (guard)
                {
                    // Any answer of the cluster ends the outage, even a refusal, because it shows that the cluster is up.
                    if (awaited.IsCompleted && !(awaited.Exception?.InnerException is SessionLostException)) return Never;
                    if (checkedAtMs >= downAtMs) return downAtMs;
                    // Extend the wait for a probe (a test read) by the time for which this process was paused. After a pause,
                    // the answer may have arrived and still be unread in the socket.
                    var gapMs = Clock.ElapsedMilliseconds - checkedAtMs;
                    checkedAtMs += gapMs;
                    if (gapMs > GapMaxMs) downAtMs += gapMs;
                    return downAtMs;
                }
            }
        }

        /// <summary>
        /// Returns how many milliseconds a call may wait for the session to open. The first such call starts the countdown after
        /// which the cluster counts as down.
        /// </summary>
        internal long BeginOpeningWait()
        {
            lock (guard)
            {
                if (downAtMs == Never) downAtMs = Clock.ElapsedMilliseconds + patienceMs;
                return Math.Min(patienceMs, DownAtMs - Clock.ElapsedMilliseconds);
            }
        }

        /// <summary>
        /// Throws <c>unreachable</c> if the cluster is down, unless the session has ended or its HTTP gateway works
        /// without the cluster (emergency mode). Such a gateway still grants licenses and seats.
        /// </summary>
        internal void ThrowIfDown(Caller caller)
        {
            if (Clock.ElapsedMilliseconds >= DownAtMs && !caller.IsAlone && !caller.HasEnded) throw caller.Unreachable();
        }

        /// <summary>Waits until the task has ended, and throws <c>unreachable</c> if the cluster turns out to be down before that.</summary>
        internal async Task WatchAsync(Caller caller, Task task)
        {
            using (var timer = new CancellationTokenSource())
            {
                while (await Task.WhenAny(task, Task.Delay(ProbeMs, timer.Token)).ConfigureAwait(false) != task)
                {
                    MaybeProbe(caller);
                    ThrowIfDown(caller);
                }
                timer.Cancel();
            }
        }

        /// <summary>
        /// Sends a probe, unless one is in flight or was sent a moment ago. A probe is a read that tests the cluster: only a
        /// leader with a majority answers it.
        /// </summary>
        private void MaybeProbe(Caller caller)
        {
            lock (guard)
            {
                if (DownAtMs != Never || Clock.ElapsedMilliseconds < nextProbeAtMs || caller.IsAlone) return;
                checkedAtMs = Clock.ElapsedMilliseconds;
                nextProbeAtMs = checkedAtMs + ProbeMs;
                downAtMs = Clock.ElapsedMilliseconds + Math.Max(patienceMs, ProbeWaitMinMs);
                awaited = Task.Run(() => caller.SendAsync(new Request(HttpMethod.Get, "/v1/ops/lock.get?name=probe")));
            }
        }
    }
}
