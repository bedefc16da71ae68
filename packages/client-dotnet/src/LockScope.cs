using System.Collections.Generic;
using System.Linq;
using System.Threading;

namespace Tranca
{
    /// <summary>The locks under which the work of <c>Connector.WithLockAsync</c> runs. They are released when the work ends.</summary>
    public sealed class LockScope
    {
        private readonly IReadOnlyList<Held> locks;

        internal LockScope(IReadOnlyList<string> names, IReadOnlyList<Held> locks, CancellationToken lost)
        {
            this.locks = locks;
            Names = names;
            Lost = lost;
        }

        /// <summary>The locked names, each once.</summary>
        public IReadOnlyList<string> Names { get; }

        /// <summary>The fencing token: store it with the protected data, and refuse smaller tokens there. 0 for an empty list of names.</summary>
        public long Token => locks.Max(held => held.Token);

        /// <summary>
        /// True while all the locks are held. False once one is released or lost, and also while the client cannot be sure
        /// that its session is alive, as after the machine has slept.
        /// </summary>
        public bool IsHeld => locks.All(held => held.IsHeld);

        /// <summary>A token that is canceled as soon as one of the locks is lost during the work.</summary>
        public CancellationToken Lost { get; }
    }
}
