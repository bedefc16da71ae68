using System;
using System.Diagnostics;

namespace Tranca
{
    /// <summary>
    /// Counts down the time for which the cluster may stay silent. The time in which this process is stalled does not count,
    /// because the cluster's answer may have arrived meanwhile and still be unread in the socket.
    /// </summary>
    internal sealed class Countdown
    {
        /// <summary>The longest interval between two readings of a countdown by a waiting call.</summary>
        internal const int ReadMs = 500;
        /// <summary>A longer time between two readings means that this process was stalled.</summary>
        private const int StallMs = 2 * ReadMs;

        private readonly Stopwatch clock = Stopwatch.StartNew();
        private long leftMs;
        private long readAtMs;

        internal Countdown(long durationMs)
        {
            leftMs = durationMs;
        }

        /// <summary>Returns the time that remains, or 0.</summary>
        internal long LeftMs()
        {
            lock (clock)
            {
                var passedMs = clock.ElapsedMilliseconds - readAtMs;
                readAtMs += passedMs;
                if (passedMs <= StallMs) leftMs -= passedMs;
                return Math.Max(0, leftMs);
            }
        }
    }
}
