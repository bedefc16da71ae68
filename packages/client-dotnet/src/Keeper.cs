using System;
using System.Diagnostics;
using System.Net.Http;
using System.Threading;

namespace Tranca
{
    /// <summary>
    /// Renews the session, and detects the loss of the session or of a grant. It uses separate threads, because the application
    /// may fill the thread pool. One thread only watches the deadline, because the others may hang in a DNS lookup.
    /// </summary>
    internal sealed class Keeper
    {
        private const int LookMs = 250;

        private readonly Caller caller;
        private readonly Holdings holdings;
        private readonly AutoResetEvent woken = new AutoResetEvent(false);
        /// <summary>
        /// Set when the session has ended. With <c>ManualResetEventSlim</c>, two waiting threads would block Mono's
        /// <c>Environment.Exit</c>.
        /// </summary>
        private readonly ManualResetEvent stopped = new ManualResetEvent(false);

        /// <summary>
        /// True once the runtime shuts down, which is after the handlers of <c>ProcessExit</c>. Mono then aborts each background thread
        /// once, and waits for its end. A thread that is in a request can survive that abort, so its loops must check this property.
        /// </summary>
        internal static bool IsProcessEnding => Environment.HasShutdownStarted;

        internal Keeper(Caller caller, Grants grants, TimeSpan pause, Action onLost)
        {
            this.caller = caller;
            holdings = grants.Holdings;
            caller.OnLost = () =>
            {
                holdings.End(caller.Loss);
                if (!stopped.WaitOne(0)) Start("tranca-lost", onLost);
                Stop();
            };
            Start("tranca-renewal", () => Renew(pause));
            Start("tranca-deadline", Watch);
            Start("tranca-holdings", () =>
            {
                do Survive(() => grants.Watch.Run(stopped));
                while (!IsProcessEnding && !stopped.WaitOne(LookMs));
            });
        }

        internal void Stop()
        {
            stopped.Set();
        }

        private void Renew(TimeSpan pause)
        {
            var alive = new Request(HttpMethod.Put, "/v1/sessions/" + caller.Session + "/alive");
            var signals = new WaitHandle[] { stopped, woken };
            var triedMs = caller.Deadline.NowMs;
            // Each command renews the session too, so a busy session needs no renewal from here.
            Func<long> dueInMs = () => Math.Max(triedMs, caller.RenewedMs) + (long)pause.TotalMilliseconds - caller.Deadline.NowMs;
            while (!IsProcessEnding)
            {
                var signal = WaitHandle.WaitAny(signals, (int)Math.Max(0, dueInMs()));
                if (signal == 0) return;
                if (signal == WaitHandle.WaitTimeout && dueInMs() > 0) continue;
                // After an odd answer of a proxy, the next one may be right.
                Survive(() => caller.Send(alive));
                triedMs = caller.Deadline.NowMs;
            }
        }

        private void Watch()
        {
            var jumps = caller.Deadline.Jumps;
            while (!stopped.WaitOne((int)Math.Max(0, Math.Min(LookMs, caller.LeftMs))))
            {
                if (caller.LeftMs <= 0) caller.LoseBySilence();
                holdings.Expire();
                if (jumps == caller.Deadline.Jumps) continue;
                // The machine has slept, so its connections may be dead. Renew the session now, on a new connection.
                jumps = caller.Deadline.Jumps;
                caller.Reconnect();
                woken.Set();
            }
        }

        internal static void Start(string name, Action work)
        {
            new Thread(() => Survive(work)) { Name = name, IsBackground = true }.Start();
        }

        /// <summary>
        /// Runs the work and logs its exception, because an exception that leaves a thread would end the application.
        /// </summary>
        private static void Survive(Action work)
        {
            try
            {
                work();
            }
            catch (Exception error)
            {
                Trace.TraceWarning("Tranca: {0}: {1}", Thread.CurrentThread.Name, error);
            }
        }
    }
}
