using System;
using System.Collections.Generic;
using System.Data.Common;
using System.Linq;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using static System.FormattableString;

namespace Tranca
{
    /// <summary>
    /// The client of a server: it starts without the cluster, and opens a new session whenever one is lost. Its owners and numbers
    /// stay valid. A lock or a license ends with the session that took it, and <see cref="Held.Lost"/> says so. While no session is
    /// open, a call waits for <see cref="ClientOptions.Patience"/>, and then fails with the code <c>unreachable</c>.
    /// </summary>
    /// <example><code>
    /// services.AddSingleton(new Connector("http://127.0.0.1:8080", "erp"));
    /// </code></example>
    public sealed partial class Connector : IDisposable
    {
        private const int UserSizeMax = 200;

        private readonly Sessions sessions;
        private readonly string @namespace;
        private long callCount;

        /// <param name="gateways">Addresses of one or several nodes, with commas between them.</param>
        /// <param name="namespace">The namespace, which has its own locks and sequences.</param>
        /// <param name="options">The settings, or null for the defaults.</param>
        public Connector(string gateways, string @namespace, ClientOptions options = null)
        {
            this.@namespace = @namespace;
            sessions = new Sessions(gateways, @namespace, options ?? new ClientOptions(), () => Lost?.Invoke(this, EventArgs.Empty));
        }

        /// <summary>Raised on a separate thread for each lost session. The connector then opens a new session.</summary>
        public event EventHandler Lost;

        /// <summary>True if a session is open, and its gateway is not in emergency mode.</summary>
        public bool IsConnected => sessions.Open?.Caller.IsAlone == false;

        /// <summary>
        /// Returns a handle for the seat of a user: a license that belongs to the user's name for a time. Creating the handle
        /// acquires nothing.
        /// </summary>
        public Seat Seat(int product, string user, string group = "", string company = "")
        {
            return Seat(new { product, user, group, company });
        }

        /// <summary>Returns a seat with any fields of <c>seat.acquire</c>, such as <c>new { feature = "fiscal", user }</c>.</summary>
        public Seat Seat(object fields)
        {
            return new Seat(sessions, fields);
        }

        /// <summary>
        /// Runs the work under a lock, and returns the work's result. Every other call waits, also in this process. If the
        /// lock was lost meanwhile, the call throws after the work.
        /// </summary>
        /// <param name="name">The name of the lock. <see cref="Tranca.Owner.Scoped"/> makes a name for one company and branch.</param>
        /// <param name="work">The work. Put a database transaction inside it, so that the next holder sees the committed rows.</param>
        /// <param name="user">The user whom the monitor shows as the holder.</param>
        /// <param name="wait">After this time the call is refused with <c>timeout</c>; with zero, at once with <c>held</c>. Null: no limit.</param>
        /// <param name="shared">If true, other shared holders work at the same time.</param>
        /// <param name="cancellationToken">Cancels the wait for the lock, and not the work.</param>
        /// <param name="within">The enclosing lock, whose names the call gets again: see <see cref="LockOptions.Within"/>.</param>
        /// <param name="guardsRows">False permits the call inside a transaction: see <see cref="LockOptions.GuardsRows"/>.</param>
        public Task<T> WithLockAsync<T>(
            string name, Func<LockScope, Task<T>> work, string user = null, TimeSpan? wait = null, bool shared = false,
            CancellationToken cancellationToken = default(CancellationToken), LockScope within = null, bool guardsRows = true)
        {
            return WithLockAsync(new[] { name }, work, user, wait, shared, cancellationToken, within, guardsRows);
        }

        /// <summary>Runs a function that returns no result while holding a lock.</summary>
        public Task WithLockAsync(
            string name, Func<LockScope, Task> work, string user = null, TimeSpan? wait = null, bool shared = false,
            CancellationToken cancellationToken = default(CancellationToken), LockScope within = null, bool guardsRows = true)
        {
            return WithLockAsync(new[] { name }, work, user, wait, shared, cancellationToken, within, guardsRows);
        }

        /// <summary>Runs the work under several locks, which it takes all at once. An empty list locks nothing.</summary>
        public Task<T> WithLockAsync<T>(
            IEnumerable<string> names, Func<LockScope, Task<T>> work, string user = null, TimeSpan? wait = null, bool shared = false,
            CancellationToken cancellationToken = default(CancellationToken), LockScope within = null, bool guardsRows = true)
        {
            var options = new LockOptions { Wait = wait ?? Timeout.InfiniteTimeSpan, Shared = shared, Within = within, GuardsRows = guardsRows };
            return RunLockedAsync(names, work, user, options, cancellationToken);
        }

        /// <summary>Runs a function that returns no result while holding several locks.</summary>
        public Task WithLockAsync(
            IEnumerable<string> names, Func<LockScope, Task> work, string user = null, TimeSpan? wait = null, bool shared = false,
            CancellationToken cancellationToken = default(CancellationToken), LockScope within = null, bool guardsRows = true)
        {
            if (work == null) throw new ArgumentNullException(nameof(work));
            Func<LockScope, Task<bool>> withResult = async scope =>
            {
                await work(scope).ConfigureAwait(false);
                return true;
            };
            return WithLockAsync(names, withResult, user, wait, shared, cancellationToken, within, guardsRows);
        }

        /// <summary>
        /// Returns an owner, which is a user or a thread. Each of its calls uses the session that is open at that moment.
        /// </summary>
        public Owner Owner(string name)
        {
            return new Owner(sessions, name);
        }

        /// <summary>
        /// Returns a lease: a lock that is held for a time, even beyond this process. Creating the object acquires nothing.
        /// </summary>
        public LockLease LockLease(params string[] names)
        {
            return new LockLease(sessions, Owner, @namespace, names, null);
        }

        /// <summary>
        /// Returns the object that draws gapless numbers in the transactions of a database. It opens even while the cluster or
        /// the database is down, and settles numbers until the connector is closed.
        /// </summary>
        public Task<Numbers> NumbersAsync(DbProviderFactory provider, string connectionString, Action<Exception> onError = null)
        {
            return NumbersAsync(NumberTable.Connector(provider, connectionString), onError);
        }

#if NET
        /// <summary>Returns the object that draws numbers in the database of this data source.</summary>
        public Task<Numbers> NumbersAsync(DbDataSource source, Action<Exception> onError = null)
        {
            return NumbersAsync(source.CreateConnection, onError);
        }

#endif
        /// <summary>
        /// Returns the object that draws numbers in a database. <paramref name="connect"/> makes a new connection, open or not,
        /// and the library disposes of it.
        /// </summary>
        public Task<Numbers> NumbersAsync(Func<DbConnection> connect, Action<Exception> onError = null)
        {
            return Client.NumbersAsync(sessions, Owner(Numbers.OwnerName), connect, onError);
        }

        /// <summary>Returns the current session, for example for <c>GetAsync</c>. Do not keep it, and do not close it.</summary>
        public Task<Client> ClientAsync(CancellationToken cancellationToken = default(CancellationToken))
        {
            return sessions.LiveAsync(cancellationToken);
        }

        /// <summary>Ends the session, and opens no other.</summary>
        public void Dispose()
        {
            ReportedCommit.Finish(sessions);
            sessions.Stop()?.Dispose();
        }

        /// <summary>Closes the connector as <see cref="Dispose"/> does, without blocking a thread.</summary>
        public Task CloseAsync()
        {
            return EndAsync();
        }

        /// <summary>
        /// Runs the work under locks. While the HTTP gateway works without the cluster (emergency mode), it grants no lock, so
        /// the call is refused with <c>emergencyOnly</c>.
        /// </summary>
        private async Task<T> RunLockedAsync<T>(
            IEnumerable<string> names, Func<LockScope, Task<T>> work, string user, LockOptions options, CancellationToken cancellation)
        {
            var wanted = (names ?? throw new ArgumentNullException(nameof(names))).ToArray();
            if (work == null) throw new ArgumentNullException(nameof(work));
            if (Encoding.UTF8.GetByteCount(user ?? "") > UserSizeMax)
            {
                throw new ArgumentException("user: '" + user + "', expected at most " + UserSizeMax + " bytes");
            }
            // Each call gets a new owner, so that releasing the owner with the user's name does not release this lock.
            var owner = new Owner(sessions, Invariant($"{user} (task {Interlocked.Increment(ref callCount)})").TrimStart(' ')) { IsSingleUse = true };
            var hasBegun = false;
            Func<Held, Task<T>> begin = held =>
            {
                hasBegun = true;
                return work(held);
            };
            try
            {
                if (wanted.Length == 0 || !sessions.IsEmergency)
                {
                    return await owner.RunBlockAsync(options, wanted, begin, cancellation).ConfigureAwait(false);
                }
            }
            catch (TrancaException error) when (error.Code == "unreachable" && !hasBegun && sessions.IsEmergency)
            {
                // The gateway has entered emergency mode during the wait for the lock, so the call is refused with
                // `emergencyOnly` below.
            }
            throw RefusedException.Local("emergencyOnly", "No member answers: the gateway grants only licenses and seats.");
        }

        private async Task EndAsync()
        {
            await ReportedCommit.FinishAsync(sessions).ConfigureAwait(false);
            await (sessions.Stop()?.CloseAsync() ?? Task.CompletedTask).ConfigureAwait(false);
        }
    }
}
