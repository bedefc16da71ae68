using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Tranca
{
    // Locks that also exclude the tasks of their own owner. The cluster lets an owner in again, so these queue in the client.

    public sealed partial class Owner
    {
        /// <summary>So often the owner may have the lock without an object, as after <c>RequestAsync</c>. Nothing tells its end.</summary>
        private const int StrangersMax = 3;
        /// <summary>
        /// The interval at which a queued lock call whose task already holds locks tries to overtake the older calls of its
        /// owner.
        /// </summary>
        private const int PassMs = 1000;

        /// <summary>Takes a lock for a block of work. The calling method must run that work, and release the lock.</summary>
        internal Task<Held> LockForWorkAsync(LockOptions options, string[] names, CancellationToken cancellation)
        {
            var form = options.Reentrant ? LockForm.Reentrant : LockForm.Alone;
            return LockAsync(form, options.Mode, Ms(options.Wait), names, cancellation, true);
        }

        private Task<Held> LockAsync(
            LockForm form, string mode, long waitMs, string[] names, CancellationToken cancellation, bool isScoped = false)
        {
            var different = names.Distinct().ToArray();
            if (different.Length == 0)
            {
                return cancellation.IsCancellationRequested ? Task.FromCanceled<Held>(cancellation) : Task.FromResult(Held.Nothing(this));
            }
            var call = TakeAsync(form, mode, waitMs, different, isScoped, cancellation);
            if (form != LockForm.Reentrant) TaskLocks.Remember(call);
            else if (isScoped) TaskLocks.RememberReentrant(call);
            return call;
        }

        private async Task<Held> TakeAsync(
            LockForm form, string mode, long waitMs, string[] names, bool isScoped, CancellationToken cancellation)
        {
            if (sessions != null)
            {
                return await InSessionAsync(live => live.TakeAsync(form, mode, waitMs, names, isScoped, cancellation), cancellation)
                    .ConfigureAwait(false);
            }
            var endMs = caller.Deadline.NowMs + waitMs;
            Func<long> leftMs = () => waitMs <= 0 ? waitMs : Math.Max(1, endMs - caller.Deadline.NowMs);
            if (form == LockForm.Reentrant && !names.Any(name => holdings.BarsReentry(Name, name, null)))
            {
                var held = await HoldAsync("lock.acquire", LockFields(form, mode, waitMs, names, isScoped), cancellation)
                    .ConfigureAwait(false);
                if (TryKeep(held, names, null)) return held;
                await held.ReleaseAsync().ConfigureAwait(false);
            }
            var within = waitMs == 0 ? null : TaskLocks.TokensOf(this);
            var turn = holdings.Queue(Name, names, form, within);
            // After a cancellation, until the grant that was on its way is back.
            var abandoned = Task.CompletedTask;
            try
            {
                for (var strangers = 0; ;)
                {
                    await WaitAsync(turn, leftMs, cancellation).ConfigureAwait(false);
                    var fields = LockFields(form, mode, leftMs(), names, isScoped);
                    Held held;
                    try
                    {
                        held = await HoldAsync("lock.acquire", fields, cancellation, task => abandoned = task).ConfigureAwait(false);
                    }
                    catch (RefusedException refusal) when (waitMs != 0 && form != LockForm.Reentrant && IsDueToRival(refusal, turn))
                    {
                        turn = holdings.Repeat(turn);
                        continue;
                    }
                    if (TryKeep(held, names, turn)) return held;
                    // Another call was on its way.
                    var hadRival = holdings.HadRival(turn, held.Holding);
                    await held.ReleaseAsync().ConfigureAwait(false);
                    turn = holdings.Repeat(turn);
                    if (!hadRival && turn.Begun.Task.IsCompleted && ++strangers == StrangersMax) throw holdings.Refusal("held", turn);
                }
            }
            finally
            {
                _ = abandoned.ContinueWith(
                    task => holdings.Leave(turn), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously,
                        TaskScheduler.Default);
            }
        }

        /// <summary>
        /// Returns true if this call may keep the lock that the cluster has just granted. Returns false if the same owner already
        /// held the lock through another call, and one of the two calls is not re-entrant and needs the lock for itself.
        /// </summary>
        private bool TryKeep(Held held, string[] names, Turn turn)
        {
            return holdings.TryKeep(held.Holding, names.Where((name, at) => (int)held.Result["counts"][at] > 1), turn);
        }

        /// <summary>
        /// Returns true if the cluster may have refused the lock only because another call of this owner got one of its names
        /// first.
        /// </summary>
        private bool IsDueToRival(RefusedException refusal, Turn turn)
        {
            return (refusal.Code == "upgrade" || refusal.Code == "held") && holdings.HadRival(turn, null);
        }

        private async Task WaitAsync(Turn turn, Func<long> leftMs, CancellationToken cancellation)
        {
            while (!turn.Begun.Task.IsCompleted)
            {
                var ms = leftMs();
                if (ms == 0) throw holdings.Refusal("held", turn);
                var holdsLocks = TaskLocks.Names(turn.Names.Count).Length > 0;
                var stepMs = (int)Math.Min(ms < 0 ? long.MaxValue : ms, holdsLocks ? PassMs : int.MaxValue);
                using (var timer = CancellationTokenSource.CreateLinkedTokenSource(cancellation))
                {
                    await Task.WhenAny(turn.Begun.Task, Task.Delay(stepMs, timer.Token)).ConfigureAwait(false);
                    timer.Cancel();
                }
                cancellation.ThrowIfCancellationRequested();
                if (!turn.Begun.Task.IsCompleted && stepMs == ms) throw holdings.Refusal("timeout", turn);
                // If this task already holds locks, try to overtake the calls ahead in the local queue. They may be waiting,
                // directly or through other owners, for one of those locks.
                if (holdsLocks) holdings.CheckNested(turn);
            }
            await turn.Begun.Task.ConfigureAwait(false);
        }
    }
}
