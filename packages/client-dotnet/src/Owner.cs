using System;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>
    /// One user or thread, which holds locks, licenses and numbers. A call that ends with
    /// <see cref="OperationCanceledException"/> leaves nothing behind: its request leaves the queue, and a late grant is
    /// released. A call that cannot be undone is canceled only before it is sent.
    /// </summary>
    public sealed partial class Owner
    {
        private readonly Caller caller;
        private readonly Grants grants;
        private readonly Holdings holdings;
        /// <summary>
        /// The sessions of a connector, or null for the owner of a single client. A connector's owner has no caller, grants or
        /// holdings.
        /// </summary>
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

        /// <summary>The sender for requests that need not stay in one session.</summary>
        private ICaller AnySession => (ICaller)sessions ?? caller;

        /// <summary>
        /// Takes one lock or several, all or none, and waits until they are free. The lock excludes every other call, also those
        /// of this owner. A repeated name counts once. An empty list locks nothing.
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
        /// Takes the locks, with a limited wait. It is refused with <c>timeout</c> after the wait, and at once with <c>held</c>
        /// if the wait is zero or less.
        /// </summary>
        public Task<Held> LockAsync(TimeSpan wait, params string[] names)
        {
            return LockAsync(wait, CancellationToken.None, names);
        }

        /// <summary>Takes the locks with a limited wait, unless the wait is canceled.</summary>
        public Task<Held> LockAsync(TimeSpan wait, CancellationToken cancellationToken, params string[] names)
        {
            return LockAsync(new LockOptions { Wait = wait }, cancellationToken, names);
        }

        /// <summary>Takes a lock with options, such as the enclosing lock.</summary>
        public Task<Held> LockAsync(LockOptions options, params string[] names)
        {
            return LockAsync(options, CancellationToken.None, names);
        }

        /// <summary>Takes the locks with options, unless the wait is canceled.</summary>
        public Task<Held> LockAsync(LockOptions options, CancellationToken cancellationToken, params string[] names)
        {
            return TakeAsync("handle", options, names, Enclosing.Of(options), cancellationToken);
        }

        /// <summary>
        /// Runs the work while holding the lock. A call inside the work gets the same names again only if it passes the lock as
        /// <see cref="LockOptions.Within"/>. If the lock was lost meanwhile, the call throws after the work.
        /// </summary>
        /// <exception cref="TrancaException"><c>lockInTransaction</c>: see <see cref="LockOptions.GuardsRows"/>.</exception>
        public Task WithLockAsync(LockOptions options, Func<Held, Task> work, CancellationToken cancellationToken, params string[] names)
        {
            Func<Held, Task<bool>> withResult = async held =>
            {
                await work(held).ConfigureAwait(false);
                return true;
            };
            return RunBlockAsync(options, names, withResult, cancellationToken);
        }

        /// <summary>
        /// Takes the locks in shared mode. Other shared holders may have them at the same time, but no exclusive holder.
        /// </summary>
        public Task<Held> LockSharedAsync(TimeSpan wait, params string[] names)
        {
            return LockSharedAsync(wait, CancellationToken.None, names);
        }

        /// <summary>Takes the locks in shared mode, unless the wait is canceled.</summary>
        public Task<Held> LockSharedAsync(TimeSpan wait, CancellationToken cancellationToken, params string[] names)
        {
            return LockAsync(new LockOptions { Wait = wait, Shared = true }, cancellationToken, names);
        }

        /// <summary>
        /// Returns the name of a lock of one company and branch, as AdvPL's <c>LockByName</c> makes it. With an empty branch,
        /// the lock covers the whole company.
        /// </summary>
        public static string Scoped(string name, string company, string branch = "")
        {
            return name + "@" + company.Trim(' ') + "/" + branch.Trim(' ');
        }

        /// <summary>
        /// Takes permits of a semaphore, all or none. A missing semaphore is created with <paramref name="total"/> permits.
        /// </summary>
        public Task<Held> PermitsAsync(string semaphore, int permits, int total, TimeSpan wait)
        {
            return PermitsAsync(semaphore, permits, total, wait, CancellationToken.None);
        }

        /// <summary>
        /// Takes permits, unless the wait is canceled. Without <paramref name="total"/>, the semaphore must exist.
        /// </summary>
        public Task<Held> PermitsAsync(string semaphore, int permits, int? total, TimeSpan wait, CancellationToken cancellationToken)
        {
            return HoldAsync("semaphore.acquire", new { name = semaphore, permits, total, waitMs = Ms(wait) }, cancellationToken);
        }

        /// <summary>
        /// Reserves the key of a new record, as AdvPL's <c>MayIUseCode</c> does. It is refused with <c>codeHeld</c> if another
        /// owner has the code.
        /// </summary>
        public Task ReserveCodeAsync(string code)
        {
            return ReserveCodeAsync(code, CancellationToken.None);
        }

        /// <summary>Reserves a code. The token cancels the call only before it is sent.</summary>
        public Task ReserveCodeAsync(string code, CancellationToken cancellationToken)
        {
            return RequestAsync("code.reserve", new { code }, cancellationToken);
        }

        /// <summary>Reserves a code, and returns an object that reports its loss and releases it.</summary>
        public Task<Held> HoldCodeAsync(string code, CancellationToken cancellationToken = default(CancellationToken))
        {
            return HoldAsync("code.reserve", new { code }, cancellationToken);
        }

        /// <summary>Releases one code, as AdvPL's <c>Leave1Code</c> does.</summary>
        public Task ReleaseCodeAsync(string code)
        {
            return RequestAsync("code.release", new { code });
        }

        /// <summary>Releases all codes of this owner, as AdvPL's <c>FreeUsedCode</c> does.</summary>
        public Task ReleaseCodesAsync()
        {
            return RequestAsync("code.releaseAll", new { });
        }

        /// <summary>
        /// Takes a license unit. <paramref name="fields"/> are those of <c>license.checkout</c>, such as <c>product</c> and
        /// <c>user</c>.
        /// </summary>
        public Task<Held> LicenseAsync(object fields)
        {
            return LicenseAsync(fields, CancellationToken.None);
        }

        /// <summary>Takes a license unit, unless the call is canceled.</summary>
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

        /// <summary>Sends any other command of docs/protocol.md, with the field names that it has there.</summary>
        public Task<JObject> RequestAsync(string operation, object fields)
        {
            return RequestAsync(operation, fields, CancellationToken.None);
        }

        /// <summary>Sends any other command of docs/protocol.md, unless the token is canceled.</summary>
        public Task<JObject> RequestAsync(string operation, object fields, CancellationToken cancellationToken)
        {
            return CommandAsync(operation, "/v1/ops/" + operation, fields == null ? null : Json.From(fields), cancellationToken);
        }

        private async Task<JObject> CommandAsync(string operation, string path, JObject asked, CancellationToken cancellation)
        {
            cancellation.ThrowIfCancellationRequested();
            if (sessions != null)
            {
                return await InSessionAsync(live => live.CommandAsync(operation, path, asked, cancellation), cancellation, operation)
                    .ConfigureAwait(false);
            }
            var request = Request.Command(path, Name, asked);
            if (operation == "owner.release") holdings.EndOwner(Name);
            if (operation == "code.release") holdings.GiveBackCodes(Name, (string)asked?["code"] ?? "");
            if (operation == "code.releaseAll") holdings.GiveBackCodes(Name, null);
            if (!Undo.GivesBack(operation)) caller.Outage?.ThrowIfDown(caller);
            var answer = Undo.Exists(operation)
                ? grants.TakeAsync(request, granted => Undo.Of(operation, Name, asked, granted), cancellation)
                : caller.SendAsync(request);
            // A command that cannot be undone always waits for its answer, even in an outage. Let the outage detector watch
            // that answer anyway, so that later calls can fail fast.
            if (!Undo.Exists(operation)) _ = Grants.Quietly(caller.Outage?.WatchAsync(caller, answer) ?? Task.CompletedTask);
            return await answer.ConfigureAwait(false);
        }

        private async Task<Held> HoldAsync(string operation, object fields, CancellationToken cancellation)
        {
            if (sessions != null)
            {
                return await InSessionAsync(live => live.HoldAsync(operation, fields, cancellation), cancellation, operation)
                    .ConfigureAwait(false);
            }
            var asked = Json.From(fields ?? new object());
            Func<Task<Held>> take = async () =>
            {
                var watch = grants.Expect(operation, Name, asked);
                var result = await CommandAsync(operation, "/v1/ops/" + operation, asked, cancellation).ConfigureAwait(false);
                return new Held(this, grants, watch(result), operation, asked, result);
            };
            return await (operation == "code.reserve" ? grants.Codes.RunAsync(Name, (string)asked["code"], take) : take()).ConfigureAwait(false);
        }

        /// <summary>Runs a call of a connector's owner on the owner with the same name in the open session.</summary>
        private async Task<T> InSessionAsync<T>(Func<Owner, Task<T>> call, CancellationToken cancellation, string operation = "")
        {
            var worksAlone = operation == "license.checkout" || operation == "owner.release";
            var client = await (worksAlone ? sessions.LiveAsync(cancellation) : sessions.WithClusterAsync(cancellation)).ConfigureAwait(false);
            return await call(client.Owner(Name)).ConfigureAwait(false);
        }

        /// <summary>
        /// Converts a wait to milliseconds, with -1 for no limit. A negative wait, as from a deadline that has passed, becomes
        /// 0.
        /// </summary>
        internal static long Ms(TimeSpan wait)
        {
            if (wait == Timeout.InfiniteTimeSpan || wait == TimeSpan.MaxValue) return -1;
            return Math.Max(0, (long)Math.Ceiling(wait.TotalMilliseconds));
        }
    }
}
