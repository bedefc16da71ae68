using System;
using System.Data.Common;
using System.Linq;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// The facts that the client reads about a database server before it writes there. A write on a replica can stop its
    /// replication.
    /// </summary>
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
        /// Returns true for SQLite, where the library reads instead of writing tombstones and marks. A file has no replica, so
        /// a read is never stale. A write would make every other transaction fail that has already read.
        /// </summary>
        internal static bool IsFile(Dialect dialect) => dialect.Name == "sqlite";

        /// <summary>Returns true if the engine never reads uncommitted rows, and a read leaves no transaction open.</summary>
        internal static bool HasHarmlessReads(Dialect dialect) => dialect.Name.StartsWith("postgresql", StringComparison.Ordinal);

        /// <summary>
        /// Throws if the server is read-only. The library must check this itself, because such a server may let a privileged
        /// user write.
        /// </summary>
        internal static async Task<DatabaseServer> MustBeWritableAsync(Sql sql, Dialect dialect)
        {
            var server = await OfAsync(sql, dialect).ConfigureAwait(false);
            return server.isReadOnly ? throw Mistake.ReadOnly(server.Address) : server;
        }

        /// <summary>
        /// Throws if the server is a replica or read-only. It is called for a server that the table has not recorded yet.
        /// </summary>
        internal static async Task MustBePrimaryAsync(Sql sql, Dialect dialect)
        {
            var server = await OfAsync(sql, dialect).ConfigureAwait(false);
            var replica = await ReadAsync(sql, dialect.IsReplica, "0").ConfigureAwait(false);
            if (server.isReadOnly || replica[0] == "1") throw Mistake.Replica(server.Address);
        }

        /// <summary>
        /// Reads a name of the server that changes with a failover. If no name can be read, the check of the table fails.
        /// </summary>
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

        /// <summary>
        /// Returns the statement's first row. Returns <paramref name="unknown"/> if the engine has no such statement, or
        /// refuses it.
        /// </summary>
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
