using System;
using System.Data.Common;
using System.Linq;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>What the client reads about a server before it writes there. A row that is written on a replica can stop its replication.</summary>
    internal sealed class DatabaseServer
    {
        private readonly bool isReadOnly;

        internal string Address { get; }
        internal string Catalog { get; }

        private DatabaseServer(string[] row)
        {
            isReadOnly = row[0] == "1";
            Address = row[1];
            Catalog = row[2];
        }

        /// <summary>
        /// A file of SQLite has no replica, so a read is never old. And a write on another connection fails each transaction that
        /// has read before it. So the library reads where it would write on a server.
        /// </summary>
        internal static bool IsFile(Dialect dialect) => dialect.Name == "sqlite";

        /// <summary>Whether a read is never dirty, and leaves no transaction open on a connection that had none.</summary>
        internal static bool HasHarmlessReads(Dialect dialect) => dialect.Name.StartsWith("postgresql", StringComparison.Ordinal);

        /// <summary>A read-only server may let a privileged user write.</summary>
        internal static async Task<DatabaseServer> MustBeWritableAsync(Sql sql, Dialect dialect)
        {
            var server = await OfAsync(sql, dialect).ConfigureAwait(false);
            return server.isReadOnly ? throw Mistake.ReadOnly(server.Address) : server;
        }

        /// <summary>For a server that the table has not recorded.</summary>
        internal static async Task MustBePrimaryAsync(Sql sql, Dialect dialect)
        {
            var server = await OfAsync(sql, dialect).ConfigureAwait(false);
            var replica = await ReadAsync(sql, dialect.IsReplica, "0").ConfigureAwait(false);
            if (server.isReadOnly || replica[0] == "1") throw Mistake.Replica(server.Address);
        }

        /// <summary>A server that cannot be named fails the check, because it may be another one.</summary>
        internal sealed class Timeline
        {
            private volatile bool isHidden;

            internal async Task<string> NameAsync(Sql sql, Dialect dialect)
            {
                if (dialect.Timeline == "") return "-";
                var name = isHidden ? "" : (await ReadAsync(sql, dialect.Timeline, "").ConfigureAwait(false))[0];
                if (name != "") return name;
                var rows = await sql.QueryAsync(dialect.Started == "" ? dialect.Timeline : dialect.Started).ConfigureAwait(false);
                isHidden = true;
                return Sql.Text(rows[0][0]);
            }
        }

        private static async Task<DatabaseServer> OfAsync(Sql sql, Dialect dialect)
        {
            return new DatabaseServer(await ReadAsync(sql, dialect.Server, "0", "-", "-").ConfigureAwait(false));
        }

        /// <summary>Gives <paramref name="unknown"/> if the engine has no such statement, or if this user or a hosted edition gets no answer.</summary>
        private static async Task<string[]> ReadAsync(Sql sql, string statement, params string[] unknown)
        {
            if (statement == "") return unknown;
            try
            {
                var rows = await sql.QueryAsync(statement).ConfigureAwait(false);
                return rows.Select(row => row.Select(Sql.Text).ToArray()).FirstOrDefault(row => row[0] != "") ?? unknown;
            }
            catch (DbException)
            {
                return unknown;
            }
        }
    }
}
