using System;
using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Linq;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>
    /// A session at the cluster, over HTTP. All threads of a program share one. It renews itself, and ends with
    /// <see cref="Dispose"/>.
    /// </summary>
    /// <example><code>
    /// using (var tranca = await Client.ConnectAsync("http://127.0.0.1:8080", "erp"))
    /// using (var held = await tranca.Owner("maria@4711").LockAsync("SA1/000001"))
    ///     Save(record, held.Token);
    /// </code></example>
    public sealed partial class Client : IDisposable
    {
        private const int CloseMs = 5000;

        private readonly Caller caller;
        private readonly string @namespace;
        private readonly Grants grants;
        private readonly Keeper keeper;
        private Task ended;

        private Client(Caller caller, string @namespace, long ttlMs)
        {
            this.@namespace = @namespace;
            this.caller = caller;
            grants = new Grants(caller);
            keeper = new Keeper(caller, grants, TimeSpan.FromMilliseconds(ttlMs / 3.0), () => Lost?.Invoke(this, EventArgs.Empty));
        }

        internal Caller Caller => caller;

        /// <summary>Raised once, on a separate thread, when the session is lost. End all work that relies on its locks.</summary>
        public event EventHandler Lost;

        /// <summary>The reason why the session is lost, with the last answer of each address. Null while it is not lost.</summary>
        public SessionLostException Loss => grants.Holdings.EndError as SessionLostException;

        /// <summary>The number of the session, as <c>tranca session list</c> shows it.</summary>
        public long Session => long.Parse(caller.Session.Split('-')[0], CultureInfo.InvariantCulture);

        /// <summary>
        /// The time for which the session's locks and licenses stay guaranteed if the cluster answers no further request.
        /// </summary>
        public TimeSpan Remaining => caller.Remaining;

        /// <param name="gateways">Addresses of one or several nodes, with commas between them.</param>
        /// <param name="namespace">The namespace, which has its own locks and sequences.</param>
        /// <param name="options">The settings, or null for the defaults.</param>
        /// <exception cref="TrancaException"><c>unreachable</c>: no gateway has answered in time.</exception>
        public static Task<Client> ConnectAsync(string gateways, string @namespace, ClientOptions options = null)
        {
            return ConnectAsync(gateways, @namespace, options, CancellationToken.None);
        }

        /// <summary>
        /// Connects, until the token is canceled. A session that was opened meanwhile holds nothing, and ends by itself.
        /// </summary>
        public static async Task<Client> ConnectAsync(
            string gateways, string @namespace, ClientOptions options, CancellationToken cancellationToken)
        {
            options = options ?? new ClientOptions();
            var caller = CallerOf(gateways, options, options.Patience);
            return await OpenAsync(caller, @namespace, options, cancellationToken).ConfigureAwait(false);
        }

        internal static Caller CallerOf(string gateways, ClientOptions options, TimeSpan patience)
        {
            var addresses = gateways.Split(',').Select(address => ReadAddress(address.Trim(), options.Token)).ToArray();
            return new Caller(addresses, options, patience);
        }

        internal static async Task<Client> OpenAsync(
            Caller caller, string @namespace, ClientOptions options, CancellationToken cancellationToken)
        {
            try
            {
                var ttlMs = (long)options.TimeToLive.TotalMilliseconds;
                // Each retry sends the same key, and so gets the same session.
                var key = Guid.NewGuid().ToString();
                var asked = new
                {
                    @namespace,
                    client = options.Name,
                    type = options.Installation,
                    ttlMs,
                    key,
                    lockDelayMs = (long?)options.LockDelay?.TotalMilliseconds,
                    codesMax = options.CodesMax,
                };
                var opening = new Request(HttpMethod.Post, "/v1/sessions", asked);
                var opened = await caller.SendAsync(opening, cancellationToken).ConfigureAwait(false);
                caller.Session = (string)opened["session"];
                return new Client(caller, @namespace, ttlMs);
            }
            catch
            {
                caller.Dispose();
                throw;
            }
        }

        private static Uri ReadAddress(string text, string token)
        {
            var isAddress = Uri.TryCreate(text, UriKind.Absolute, out var address)
                && (address.Scheme == Uri.UriSchemeHttp || address.Scheme == Uri.UriSchemeHttps);
            if (!isAddress)
            {
                throw new ArgumentException("gateways: '" + text + "', expected http://host:port or https://host:port");
            }
            if (token != null && address.Scheme == Uri.UriSchemeHttp && !address.IsLoopback)
            {
                throw new ArgumentException("gateways: a token for " + text + " is not sent without TLS, expected https://");
            }
            return address;
        }

        /// <summary>Returns an owner, which is a user or a thread that takes locks, numbers and licenses.</summary>
        public Owner Owner(string name)
        {
            return new Owner(caller, grants, name);
        }

        /// <summary>
        /// Returns a lease: a lock that is held for a time, even beyond this session. Creating the object acquires nothing.
        /// </summary>
        public LockLease LockLease(params string[] names)
        {
            return new LockLease(caller, Owner, @namespace, names, null);
        }

        /// <summary>
        /// Returns the object that draws gapless numbers in the transactions of a database. Call it once for each database. It
        /// creates the table <c>tranca_numbers</c> there, and settles the numbers of lost processes while this session lives.
        /// </summary>
        /// <param name="provider">The provider's own factory, such as <c>OdbcFactory.Instance</c>.</param>
        /// <param name="connectionString">The application's connection string.</param>
        /// <param name="onError">Gets each error of settling a number, which is retried. Default: errors go to the trace.</param>
        /// <exception cref="TrancaException"><c>database</c>, <c>databaseCopied</c>.</exception>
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
            return NumbersAsync(caller, Owner(Numbers.OwnerName), connect, onError);
        }

        internal static async Task<Numbers> NumbersAsync(ICaller caller, Owner owner, Func<DbConnection> connect, Action<Exception> onError)
        {
            onError = onError ?? (error => Trace.TraceInformation("Tranca: a number is settled later: {0}", error.Message));
            var opening = new NumbersOpening(caller, connect, Settler.Harmless(onError));
            await opening.BeginAsync().ConfigureAwait(false);
            return new Numbers(owner, opening);
        }

        /// <summary>
        /// Releases everything that is held by owners other than these. Call it once a minute with all users who are signed in.
        /// </summary>
        public Task KeepOwnersAsync(params string[] alive)
        {
            return caller.SendAsync(new Request(HttpMethod.Put, "/v1/owners", new { alive }));
        }

        /// <summary>Sends any read of the HTTP API, such as <c>/v1/licenses/explain?product=4000</c>.</summary>
        public Task<JObject> GetAsync(string path)
        {
            return GetAsync(path, CancellationToken.None);
        }

        /// <summary>Sends a read of the HTTP API that can be canceled.</summary>
        public Task<JObject> GetAsync(string path, CancellationToken cancellationToken)
        {
            return caller.SendAsync(new Request(HttpMethod.Get, path), cancellationToken);
        }

        /// <summary>Ends the session, and gives back everything that it holds.</summary>
        public void Dispose()
        {
            EndAsync(true).GetAwaiter().GetResult();
        }

        /// <summary>
        /// Ends the session as <see cref="Dispose"/> does, without blocking a thread. A second call waits for the first one.
        /// </summary>
        public Task CloseAsync()
        {
            lock (keeper) return ended = ended ?? EndAsync(false);
        }

        private async Task EndAsync(bool blocks)
        {
            if (blocks) ReportedCommit.Finish(caller);
            else await ReportedCommit.FinishAsync(caller).ConfigureAwait(false);
            keeper.Stop();
            grants.Holdings.End(TrancaException.Closed());
            var ending = new Request(HttpMethod.Delete, "/v1/sessions/" + caller.Session) { PatienceMs = CloseMs };
            try
            {
                if (blocks) caller.Send(ending);
                else await caller.SendAsync(ending).ConfigureAwait(false);
            }
            catch (Exception)
            {
                // If the request has failed, the session ends after its time to live.
            }
            caller.Dispose();
        }
    }
}
