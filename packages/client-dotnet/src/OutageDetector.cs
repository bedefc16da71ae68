using System;
using System.Diagnostics;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// Decides for one session of a connector with <see cref="ClientOptions.FailFast"/> whether the cluster is known to be down. That
    /// is so while the opening of the session, or a probe, has had no answer for the whole patience. The time that a call itself waits
    /// does not count, because the call may be waiting for a busy lock.
    /// </summary>
    internal sealed class OutageDetector
    {
        /// <summary>The interval at which a session with waiting calls checks that the cluster still answers.</summary>
        private const int ProbeMs = 500;
        /// <summary>The shortest wait for the answer to a probe. A failover takes less, so it is no outage even with a short patience.</summary>
        private const int ProbeWaitMinMs = 3000;
        /// <summary>The longest normal time between two checks for an answer. A longer gap counts as a pause of the process.</summary>
        private const int GapMaxMs = 2 * ProbeMs;
        private const long Never = long.MaxValue;
        private static readonly Stopwatch Clock = Stopwatch.StartNew();

        private readonly long patienceMs;
        private readonly object guard = new object();
        /// <summary>The awaited answer: the opening of the session, or the latest probe.</summary>
        private Task awaited;
        /// <summary>The time from which the cluster counts as down if <see cref="awaited"/> has no answer.</summary>
        private long downAtMs;
        private long nextProbeAtMs;
        /// <summary>The time of the latest check for the answer to a probe.</summary>
        private long checkedAtMs = Never;

        /// <summary>The outage of the previous session's detector <paramref name="before"/> continues until this session opens.</summary>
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
                    // A refusal also ends the outage, because it shows that the cluster answers.
                    if (awaited.IsCompleted && !(awaited.Exception?.InnerException is SessionLostException)) return Never;
                    if (checkedAtMs >= downAtMs) return downAtMs;
                    // A pause of the process extends the wait for a probe, because the answer may still be unread in the socket.
                    var gapMs = Clock.ElapsedMilliseconds - checkedAtMs;
                    checkedAtMs += gapMs;
                    if (gapMs > GapMaxMs) downAtMs += gapMs;
                    return downAtMs;
                }
            }
        }

        /// <summary>Notes that a call waits for the session to open, and returns how long that call may wait.</summary>
        internal long BeginOpeningWait()
        {
            lock (guard)
            {
                if (downAtMs == Never) downAtMs = Clock.ElapsedMilliseconds + patienceMs;
                return Math.Min(patienceMs, DownAtMs - Clock.ElapsedMilliseconds);
            }
        }

        /// <summary>Throws <c>unreachable</c> if the cluster is down. A gateway in emergency mode still grants licenses and seats.</summary>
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

        /// <summary>Sends a read, unless one is on its way or was sent a moment ago. Only a leader with a majority answers a read.</summary>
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
