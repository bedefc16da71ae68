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

        private Task<Held> LockAsync(
            LockForm form, string mode, long waitMs, string[] names, CancellationToken cancellation, bool isScoped = false)
        {
            var call = TakeAsync(form, mode, waitMs, names.Distinct().ToArray(), isScoped, cancellation);
            if (form != LockForm.Reentrant) TaskLocks.Remember(call);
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
                var held = await HoldAsync("lock.acquire", LockFields(form, mode, waitMs, names, false), cancellation)
                    .ConfigureAwait(false);
                if (!IsShared(held, names, null)) return held;
                await held.ReleaseAsync().ConfigureAwait(false);
            }
            var within = waitMs == 0 ? null : TaskLocks.TokensOf(this);
            var turn = holdings.Queue(Name, names, form, within, false);
            // After a cancellation, until the grant that was on its way is back.
            var abandoned = Task.CompletedTask;
            try
            {
                for (var strangers = 0; ;)
                {
                    await WaitAsync(turn, leftMs, cancellation).ConfigureAwait(false);
                    var fields = LockFields(form, mode, leftMs(), names, isScoped);
                    var held = await HoldAsync("lock.acquire", fields, cancellation, task => abandoned = task).ConfigureAwait(false);
                    if (!IsShared(held, names, turn))
                    {
                        if (form == LockForm.Alone) holdings.KeepAlone(turn, (long)held.Result["token"]);
                        return held;
                    }
                    // Another call was on its way.
                    await held.ReleaseAsync().ConfigureAwait(false);
                    var before = turn;
                    turn = holdings.Queue(Name, names, form, within, form != LockForm.Reentrant);
                    holdings.Leave(before);
                    if (turn.Begun.Task.IsCompleted && ++strangers == StrangersMax) throw holdings.Refusal("held", turn);
                }
            }
            finally
            {
                _ = abandoned.ContinueWith(
                    task => holdings.Leave(turn), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously,
                        TaskScheduler.Default);
            }
        }

        /// <summary>Whether two tasks would work under this grant that must not.</summary>
        private bool IsShared(Held held, string[] names, Turn turn)
        {
            var mayEnter = turn == null || turn.Form == LockForm.Reentrant;
            return names.Where((name, at) => (!mayEnter || holdings.BarsReentry(Name, name, turn)) && (int)held.Result["counts"][at] > 1).Any();
        }

        private async Task WaitAsync(Turn turn, Func<long> leftMs, CancellationToken cancellation)
        {
            while (!turn.Begun.Task.IsCompleted)
            {
                var ms = leftMs();
                if (ms == 0) throw holdings.Refusal("held", turn);
                using (var timer = CancellationTokenSource.CreateLinkedTokenSource(cancellation))
                {
                    await Task.WhenAny(turn.Begun.Task, Task.Delay((int)Math.Min(ms, int.MaxValue), timer.Token)).ConfigureAwait(false);
                    timer.Cancel();
                }
                cancellation.ThrowIfCancellationRequested();
                if (!turn.Begun.Task.IsCompleted && ms <= int.MaxValue) throw holdings.Refusal("timeout", turn);
            }
            await turn.Begun.Task.ConfigureAwait(false);
        }
    }
}
