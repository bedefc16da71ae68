using System;
using System.Diagnostics;

namespace Tranca
{
    /// <summary>
    /// The time until which the session is guaranteed. On Linux, the monotonic clock stops while the machine sleeps. So after
    /// the wall clock has jumped ahead, nothing is guaranteed until the cluster has answered a later request.
    /// </summary>
    internal sealed class Deadline
    {
        private const int JumpMinMs = 1000;
        /// <summary>
        /// The time that the cluster gets after a jump to confirm the session, because somebody may only have set the clock.
        /// </summary>
        private const int GraceMs = 2000;

        /// <summary>The wall clock. Tests replace it to imitate a sleep of the machine.</summary>
        internal static Func<DateTime> WallClock = () => DateTime.UtcNow;

        private readonly Stopwatch clock = Stopwatch.StartNew();
        private long untilMs;
        private long aheadMs;
        private long sleptMs;
        private int jumps;
        private int provenJumps;

        internal Deadline(long untilMs)
        {
            this.untilMs = untilMs;
            aheadMs = AheadMs();
        }

        internal long NowMs => clock.ElapsedMilliseconds;

        /// <summary>The time since the start, including the time for which the machine has slept.</summary>
        internal long ElapsedMs => Look(() => NowMs + sleptMs);

        internal long LeftMs => Look(() => untilMs - NowMs);

        /// <summary>The number of times that the wall clock has jumped ahead.</summary>
        internal int Jumps => Look(() => jumps);

        internal bool IsProven => Look(() => provenJumps == jumps);

        /// <summary>
        /// Moves the deadline to a later time. Returns false, and changes nothing, if the clock has jumped since the request
        /// was sent.
        /// </summary>
        internal bool Extend(long newMs, int jumpsAtSending, bool isFirst)
        {
            return Look(() =>
            {
                if (jumpsAtSending != jumps) return false;
                provenJumps = jumps;
                untilMs = isFirst ? newMs : Math.Max(untilMs, newMs);
                return true;
            });
        }

        private T Look<T>(Func<T> read)
        {
            lock (clock)
            {
                var jumpMs = AheadMs() - aheadMs;
                aheadMs += jumpMs;
                if (jumpMs > JumpMinMs)
                {
                    jumps++;
                    sleptMs += jumpMs;
                    untilMs = Math.Min(untilMs, Math.Max(untilMs - jumpMs, NowMs + GraceMs));
                }
                return read();
            }
        }

        private long AheadMs()
        {
            return WallClock().Ticks / TimeSpan.TicksPerMillisecond - NowMs;
        }
    }
}
