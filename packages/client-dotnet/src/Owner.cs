using System;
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

        /// <summary>For requests that any session may send.</summary>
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
        /// Refused with <c>timeout</c> when the wait is over, and at once with <c>held</c> if it is zero or less.
        /// </summary>
        public Task<Held> LockAsync(TimeSpan wait, params string[] names)
        {
            return LockAsync(wait, CancellationToken.None, names);
        }

        /// <summary>The same, until it is canceled.</summary>
        public Task<Held> LockAsync(TimeSpan wait, CancellationToken cancellationToken, params string[] names)
        {
            return LockAsync(new LockOptions { Wait = wait }, cancellationToken, names);
        }

        /// <summary>Takes a lock with options, such as the enclosing lock.</summary>
        public Task<Held> LockAsync(LockOptions options, params string[] names)
        {
            return LockAsync(options, CancellationToken.None, names);
        }

        /// <summary>The same, until it is canceled.</summary>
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

        /// <summary>Others may share it at the same time; nobody has it exclusively.</summary>
        public Task<Held> LockSharedAsync(TimeSpan wait, params string[] names)
        {
            return LockSharedAsync(wait, CancellationToken.None, names);
        }

        /// <summary>The same, until it is canceled.</summary>
        public Task<Held> LockSharedAsync(TimeSpan wait, CancellationToken cancellationToken, params string[] names)
        {
            return LockAsync(new LockOptions { Wait = wait, Shared = true }, cancellationToken, names);
        }

        /// <summary>
        /// The name of a lock of one company and branch, as LockByName makes it:
        /// <c>LockAsync(Owner.Scoped("SA1", "01", "0101"))</c>. An empty branch: a lock of the whole company.
        /// </summary>
        public static string Scoped(string name, string company, string branch = "")
        {
            return name + "@" + company.Trim(' ') + "/" + branch.Trim(' ');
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
