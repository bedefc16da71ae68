using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>
    /// Everything that one user or one thread holds. A call that ends with <see cref="OperationCanceledException"/> leaves nothing
    /// behind: its request leaves the queue, and a grant that was on its way is given back. A call that cannot be undone is
    /// canceled only before it is sent.
    /// </summary>
    public sealed partial class Owner
    {
        private readonly Caller caller;
        private readonly Grants grants;
        private readonly Holdings holdings;
        /// <summary>Only the owner of a connector has them, and it has none of the fields above.</summary>
        private readonly Sessions sessions;

        internal string Name { get; }

        internal Owner(Caller caller, Grants grants, string name)
        {
            this.caller = caller;
            this.grants = grants;
            holdings = grants.Holdings;
            Name = name;
        }

        internal Owner(Sessions sessions, string name)
        {
            this.sessions = sessions;
            Name = name;
        }

        /// <summary>
        /// True if this owner (the name under which the cluster records locks) was created for one call of
        /// <c>Connector.WithLockAsync</c> and the calls nested in it. Such an owner never takes a re-entrant lock.
        /// </summary>
        internal bool IsOfOneTask { get; set; }

        /// <summary>For requests that any session may send.</summary>
        private ICaller AnySession => (ICaller)sessions ?? caller;

        /// <summary>
        /// Takes one lock or several, all or none, and waits until they are free. A repeated name counts once. An empty list
        /// locks nothing.
        /// </summary>
        public Task<Held> LockAsync(params string[] names)
        {
            return LockAsync(Timeout.InfiniteTimeSpan, names);
        }

        /// <summary>Waits until the lock is free, or until it is canceled.</summary>
        public Task<Held> LockAsync(string name, CancellationToken cancellationToken)
        {
            return LockAsync(Timeout.InfiniteTimeSpan, cancellationToken, name);
        }

        /// <summary>
        /// Refused with <c>timeout</c> when the wait is over, and at once with <c>held</c> if it is zero or less.
        /// </summary>
        public Task<Held> LockAsync(TimeSpan wait, params string[] names)
        {
            return LockAsync(wait, CancellationToken.None, names);
        }

        /// <summary>The same, until it is canceled.</summary>
        public Task<Held> LockAsync(TimeSpan wait, CancellationToken cancellationToken, params string[] names)
        {
            return LockAsync("exclusive", wait, names, cancellationToken);
        }

        /// <summary>With <c>Reentrant = false</c>, one task at a time has the lock, also among the tasks of this owner.</summary>
        public Task<Held> LockAsync(LockOptions options, params string[] names)
        {
            return LockAsync(options, CancellationToken.None, names);
        }

        /// <summary>The same, until it is canceled.</summary>
        public Task<Held> LockAsync(LockOptions options, CancellationToken cancellationToken, params string[] names)
        {
            var form = options.Reentrant ? LockForm.Reentrant : LockForm.Alone;
            return LockAsync(form, options.Mode, Ms(options.Wait), names, cancellationToken);
        }

        /// <summary>
        /// Runs the work while holding the lock. Several tasks may share this owner, so the request tells the cluster which task
        /// holds the lock. If another task of this owner then waits for a lock, the cluster does not mistake that wait for a
        /// deadlock. The waiting task may still be refused with <c>deadlock</c> after 10 seconds or at its time limit, because the
        /// holder might be waiting for that task.
        /// </summary>
        public async Task WithLockAsync(LockOptions options, Func<Held, Task> work, CancellationToken cancellationToken, params string[] names)
        {
            var held = await LockForWorkAsync(options, names, cancellationToken);
            try
            {
                await work(held).ConfigureAwait(false);
            }
            catch
            {
                // The error of the work says more than that of the release.
                await Grants.Quietly(held.ReleaseAsync()).ConfigureAwait(false);
                throw;
            }
            await held.ReleaseAsync().ConfigureAwait(false);
        }

        /// <summary>Others may share it at the same time; nobody has it exclusively.</summary>
        public Task<Held> LockSharedAsync(TimeSpan wait, params string[] names)
        {
            return LockSharedAsync(wait, CancellationToken.None, names);
        }

        /// <summary>The same, until it is canceled.</summary>
        public Task<Held> LockSharedAsync(TimeSpan wait, CancellationToken cancellationToken, params string[] names)
        {
            return LockAsync("shared", wait, names, cancellationToken);
        }

        /// <summary>
        /// The name of a lock of one company and branch, as LockByName makes it:
        /// <c>LockAsync(Owner.Scoped("SA1", "01", "0101"))</c>. An empty branch: a lock of the whole company.
        /// </summary>
        public static string Scoped(string name, string company, string branch = "")
        {
            return name + "@" + company.Trim(' ') + "/" + branch.Trim(' ');
        }

        private Task<Held> LockAsync(string mode, TimeSpan wait, string[] names, CancellationToken cancellation)
        {
            return LockAsync(LockForm.Reentrant, mode, Ms(wait), names, cancellation);
        }

        private JObject LockFields(LockForm form, string mode, long waitMs, string[] names, bool isScoped)
        {
            var fields = Json.From(new { locks = names.Select(name => new { name, mode }), waitMs });
            if (form != LockForm.Reentrant) fields["ofTask"] = true;
            isScoped |= form == LockForm.Chain;
            if (isScoped) fields["scoped"] = true;
            var within = TaskLocks.TokensOf(this);
            if (within.Length > 0) fields["within"] = new JArray(within);
            if (waitMs == 0) return fields;
            var inside = TaskLocks.Names(names.Length);
            if (!isScoped && inside.Length == 0) return fields;
            fields["inside"] = new JArray(inside);
            // `inside` lists the locks that this task holds, for the cluster's deadlock detection. `unsure` says that more locks
            // may depend on this request: another task of this owner may hold a lock while it awaits this task.
            if (!IsOfOneTask) fields["unsure"] = true;
            return fields;
        }

        /// <summary>Permits of a semaphore, all or none. <paramref name="total"/> makes the semaphore if there is none.</summary>
        public Task<Held> PermitsAsync(string semaphore, int permits, int total, TimeSpan wait)
        {
            return PermitsAsync(semaphore, permits, total, wait, CancellationToken.None);
        }

        /// <summary>The same, until it is canceled. Without <paramref name="total"/>, the semaphore must exist.</summary>
        public Task<Held> PermitsAsync(string semaphore, int permits, int? total, TimeSpan wait, CancellationToken cancellationToken)
        {
            return HoldAsync("semaphore.acquire", new { name = semaphore, permits, total, waitMs = Ms(wait) }, cancellationToken);
        }

        /// <summary>MayIUseCode. Refused with <c>codeHeld</c> if somebody else uses it.</summary>
        public Task ReserveCodeAsync(string code)
        {
            return ReserveCodeAsync(code, CancellationToken.None);
        }

        /// <summary>The same, unless it is canceled before it is sent.</summary>
        public Task ReserveCodeAsync(string code, CancellationToken cancellationToken)
        {
            return RequestAsync("code.reserve", new { code }, cancellationToken);
        }

        /// <summary>The same, as an object that tells its loss, and gives the code back.</summary>
        public Task<Held> HoldCodeAsync(string code, CancellationToken cancellationToken = default(CancellationToken))
        {
            return HoldAsync("code.reserve", new { code }, cancellationToken);
        }

        /// <summary>Leave1Code.</summary>
        public Task ReleaseCodeAsync(string code)
        {
            return RequestAsync("code.release", new { code });
        }

        /// <summary>FreeUsedCode.</summary>
        public Task ReleaseCodesAsync()
        {
            return RequestAsync("code.releaseAll", new { });
        }

        /// <summary>A unit of a license. <paramref name="fields"/>: those of the API, such as <c>product</c> and <c>user</c>.</summary>
        public Task<Held> LicenseAsync(object fields)
        {
            return LicenseAsync(fields, CancellationToken.None);
        }

        /// <summary>The same, until it is canceled.</summary>
        public Task<Held> LicenseAsync(object fields, CancellationToken cancellationToken)
        {
            return HoldAsync("license.checkout", fields, cancellationToken);
        }

        /// <summary>Gives back everything that this owner holds, and ends what it waits for.</summary>
        public Task ReleaseAllAsync()
        {
            // Without a session an owner holds nothing, so a user can sign out during an outage.
            if (sessions != null && sessions.Open == null) return Task.CompletedTask;
            return RequestAsync("owner.release", new { });
        }

        /// <summary>Any other command of docs/protocol.md, with its fields as they are called there.</summary>
        public Task<JObject> RequestAsync(string operation, object fields)
        {
            return RequestAsync(operation, fields, CancellationToken.None);
        }

        /// <summary>The same, with a cancellation.</summary>
        public Task<JObject> RequestAsync(string operation, object fields, CancellationToken cancellationToken)
        {
            return CommandAsync(operation, "/v1/ops/" + operation, fields == null ? null : Json.From(fields), cancellationToken);
        }

        private async Task<JObject> CommandAsync(
            string operation, string path, JObject asked, CancellationToken cancellation, Action<Task> onAbandon = null)
        {
            cancellation.ThrowIfCancellationRequested();
            if (sessions != null)
            {
                return await InSessionAsync(live => live.CommandAsync(operation, path, asked, cancellation, onAbandon), cancellation, operation)
                    .ConfigureAwait(false);
            }
            var request = Request.Command(path, Name, asked);
            if (operation == "owner.release") holdings.EndOwner(Name);
            if (operation == "code.release") holdings.GiveBackCodes(Name, (string)asked?["code"] ?? "");
            if (operation == "code.releaseAll") holdings.GiveBackCodes(Name, null);
            if (!Undo.GivesBack(operation)) caller.Outage?.ThrowIfDown(caller);
            var answer = Undo.Exists(operation)
                ? grants.TakeAsync(request, granted => Undo.Of(operation, Name, asked, granted), cancellation, onAbandon)
                : caller.SendAsync(request);
            // A command that cannot be undone always waits for its answer, even in an outage. Let the outage detector watch
            // that answer anyway, so that later calls can fail fast.
            if (!Undo.Exists(operation)) _ = Grants.Quietly(caller.Outage?.WatchAsync(caller, answer) ?? Task.CompletedTask);
            return await answer.ConfigureAwait(false);
        }

        private async Task<Held> HoldAsync(string operation, object fields, CancellationToken cancellation, Action<Task> onAbandon = null)
        {
            if (sessions != null)
            {
                return await InSessionAsync(live => live.HoldAsync(operation, fields, cancellation, onAbandon), cancellation, operation)
                    .ConfigureAwait(false);
            }
            var asked = Json.From(fields ?? new object());
            Func<Task<Held>> take = async () =>
            {
                var watch = grants.Expect(operation, Name, asked);
                var result = await CommandAsync(operation, "/v1/ops/" + operation, asked, cancellation, onAbandon).ConfigureAwait(false);
                return new Held(this, grants, watch(result), operation, asked, result);
            };
            return await (operation == "code.reserve" ? grants.Codes.RunAsync(Name, (string)asked["code"], take) : take()).ConfigureAwait(false);
        }

        /// <summary>The owner of a connector leaves each call to the same owner of the open session.</summary>
        private async Task<T> InSessionAsync<T>(Func<Owner, Task<T>> call, CancellationToken cancellation, string operation = "")
        {
            var worksAlone = operation == "license.checkout" || operation == "owner.release";
            var client = await (worksAlone ? sessions.LiveAsync(cancellation) : sessions.WithClusterAsync(cancellation)).ConfigureAwait(false);
            return await call(client.Owner(Name)).ConfigureAwait(false);
        }

        /// <summary>A wait that is computed from a deadline is negative when that has passed.</summary>
        internal static long Ms(TimeSpan wait)
        {
            if (wait == Timeout.InfiniteTimeSpan || wait == TimeSpan.MaxValue) return -1;
            return Math.Max(0, (long)Math.Ceiling(wait.TotalMilliseconds));
        }
    }
}
