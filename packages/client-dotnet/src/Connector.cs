using System;
using System.Data.Common;
using System.Threading;
using System.Threading.Tasks;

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
        private readonly Sessions sessions;
        private readonly string @namespace;

        /// <param name="gateways">Addresses of one or several nodes, with commas between them.</param>
        /// <param name="namespace">Names of locks and sequences are apart in each namespace.</param>
        /// <param name="options">Null: the defaults.</param>
        public Connector(string gateways, string @namespace, ClientOptions options = null)
        {
            this.@namespace = @namespace;
            sessions = new Sessions(gateways, @namespace, options ?? new ClientOptions(), () => Lost?.Invoke(this, EventArgs.Empty));
        }

        /// <summary>Raised for each lost session, from a thread of its own. The connector opens a new one.</summary>
        public event EventHandler Lost;

        /// <summary>A session is open, and its gateway is in no emergency.</summary>
        public bool IsConnected => sessions.Open?.Caller.IsAlone == false;

        /// <summary>A user or a thread. Each of its calls uses the session of that moment.</summary>
        public Owner Owner(string name)
        {
            return new Owner(sessions, name);
        }

        /// <summary>As that of <see cref="Client"/>.</summary>
        public LockLease LockLease(params string[] names)
        {
            return new LockLease(sessions, @namespace, names, Guid.NewGuid().ToString());
        }

        /// <summary>As that of <see cref="Client"/>. It needs no cluster to open, and settles numbers until the connector is closed.</summary>
        public Task<Numbers> NumbersAsync(DbProviderFactory provider, string connectionString, Action<Exception> onError = null)
        {
            return NumbersAsync(NumberTable.Connector(provider, connectionString), onError);
        }

#if NET
        /// <summary>The same, with the provider's data source.</summary>
        public Task<Numbers> NumbersAsync(DbDataSource source, Action<Exception> onError = null)
        {
            return NumbersAsync(source.CreateConnection, onError);
        }

#endif
        /// <summary>The same, with a function that makes a new connection, open or not. The library disposes of it.</summary>
        public Task<Numbers> NumbersAsync(Func<DbConnection> connect, Action<Exception> onError = null)
        {
            return Client.NumbersAsync(sessions, connect, onError);
        }

        /// <summary>The session of the moment, for example for <c>GetAsync</c>. Do not keep it, and do not close it.</summary>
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

        /// <summary>As <see cref="Dispose"/>, without holding up a thread.</summary>
        public Task CloseAsync()
        {
            return EndAsync();
        }

        private async Task EndAsync()
        {
            await ReportedCommit.FinishAsync(sessions).ConfigureAwait(false);
            await (sessions.Stop()?.CloseAsync() ?? Task.CompletedTask).ConfigureAwait(false);
        }
    }
}
