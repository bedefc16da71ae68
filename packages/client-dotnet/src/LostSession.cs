using System;
using System.Diagnostics;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// A session that a connector has given up, and that the cluster may still have. A new leader restarts its time to live, so
    /// its locks would block the connector's next session.
    /// </summary>
    internal sealed class LostSession
    {
        private readonly string path;
        /// <summary>The time after the loss for which the application may still be working under the session's locks.</summary>
        private readonly double graceMs;
        private readonly Stopwatch sinceLoss = Stopwatch.StartNew();

        internal LostSession(string session, ClientOptions options)
        {
            path = "/v1/sessions/" + session;
            graceMs = Math.Max(250, options.TimeToLive.TotalMilliseconds / 10) + (options.LockDelay?.TotalMilliseconds ?? 0);
        }

        private int GraceLeftMs => (int)Math.Max(0, Math.Ceiling(graceMs - sinceLoss.ElapsedMilliseconds));

        /// <summary>Ends the session after its grace time. A gateway in emergency mode ends it when the cluster is back.</summary>
        /// <exception cref="TrancaException"><c>unreachable</c>.</exception>
        internal async Task EndAsync(Caller caller, Func<Caller> newCaller, CancellationToken cancellation)
        {
            try
            {
                if (GraceLeftMs > 0)
                {
                    // Ask first whether the session still exists, to avoid a needless wait. Use a separate caller, because a
                    // 410 ends the caller that gets it.
                    using (var asking = newCaller())
                    {
                        await asking.SendAsync(new Request(HttpMethod.Put, path + "/alive"), cancellation).ConfigureAwait(false);
                    }
                    await Task.Delay(GraceLeftMs, cancellation).ConfigureAwait(false);
                }
                await caller.SendAsync(new Request(HttpMethod.Delete, path), cancellation).ConfigureAwait(false);
            }
            catch (Exception error) when (error is SessionLostException || error is RefusedException)
            {
                // The session has already ended, or these credentials may not end it.
            }
        }
    }
}
