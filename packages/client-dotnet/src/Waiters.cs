using System.Threading;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// Counts the requests of one session that have got a 202, and so still wait in a queue. While they are few, each one is held
    /// for a short time, and itself notices a silent connection. If they are many, they are held for a long time, and one probe
    /// tests the gateway for all of them. When the probe fails, they all move to the next gateway.
    /// </summary>
    internal sealed class Waiters
    {
        private const int FewMax = 8;
        /// <summary>The pause between two probes, and the time limit for the answer to one.</summary>
        private const int ProbeMs = 3000;

        private readonly Caller caller;
        private readonly object guard = new object();
        private int count;
        /// <summary>The number of HTTP requests that are held for a long time now.</summary>
        private int longHolds;
        private bool isProbing;

        internal Waiters(Caller caller)
        {
            this.caller = caller;
        }

        internal void Add() => Interlocked.Increment(ref count);

        internal void Remove() => Interlocked.Decrement(ref count);

        /// <summary>Returns true if a waiter's next HTTP request should be held long. <see cref="EndLongHold"/> must then follow.</summary>
        internal bool TryBeginLongHold()
        {
            if (Volatile.Read(ref count) <= FewMax) return false;
            lock (guard)
            {
                longHolds++;
                if (!isProbing) _ = NumberTable.WithoutContext(ProbeAsync);
                return isProbing = true;
            }
        }

        internal void EndLongHold()
        {
            lock (guard) longHolds--;
        }

        private async Task<bool> ProbeAsync()
        {
            while (true)
            {
                await Task.Delay(ProbeMs).ConfigureAwait(false);
                lock (guard)
                {
                    if (longHolds == 0) return isProbing = false;
                }
                var probe = Request.Probe();
                probe.PatienceMs = ProbeMs;
                await Grants.Quietly(caller.SendAsync(probe)).ConfigureAwait(false);
            }
        }
    }
}
