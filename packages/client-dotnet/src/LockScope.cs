using System.Collections.Generic;
using System.Threading;

namespace Tranca
{
    /// <summary>The lock under which the work of <c>Connector.WithLockAsync</c> runs. It is released when the work ends.</summary>
    public sealed class LockScope
    {
        /// <summary>
        /// The value of <see cref="LockOptions.Within"/> for a call that is independent of the enclosing locks and of its
        /// owner's other locks. Pass it in a job that a lock's work starts and does not wait for.
        /// </summary>
        public static LockScope None { get; } = Held.Nothing(null);

        private LockScope(Held held)
        {
            Held = held;
        }

        internal Held Held { get; }

        /// <summary>The locked names, each once.</summary>
        public IReadOnlyList<string> Names => Held.Names;

        /// <summary>The fencing token: store it with the protected data, and refuse smaller tokens there. 0 for an empty list of names.</summary>
        public long Token => Held.Token;

        /// <summary>
        /// True while all the locks are held. False once one is released or lost, and also while the client cannot be sure
        /// that its session is alive, as after the machine has slept.
        /// </summary>
        public bool IsHeld => Held.IsHeld;

        /// <summary>A token that is canceled as soon as one of the locks is lost during the work.</summary>
        public CancellationToken Lost => Held.Lost;

        /// <summary>Lets a program pass the lock of an owner as <see cref="LockOptions.Within"/>.</summary>
        public static implicit operator LockScope(Held held) => held == null ? null : new LockScope(held);
    }
}
