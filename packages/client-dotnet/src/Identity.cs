using System;
using System.Collections.Generic;
using System.Data.Common;
using System.Linq;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>The server, catalog and schema that a connection has reached, and the id of its transaction.</summary>
    internal sealed class Place
    {
        internal string[] Parts { get; }

        /// <summary>The id of the connection's transaction, or <c>none</c>, or <c>unknown</c>.</summary>
        internal string Transaction { get; }

        internal Place(IEnumerable<object> columns)
        {
            var texts = columns.Select(Sql.Text).ToArray();
            Parts = texts.Take(3).ToArray();
            Transaction = texts.ElementAtOrDefault(3);
        }

        internal static async Task<Place> ReadAsync(Sql sql, Dialect dialect)
        {
            var rows = await sql.QueryAsync(dialect.Place).ConfigureAwait(false);
            return rows.Count > 0 ? new Place(rows[0]) : throw new TrancaException("database", "tranca_numbers has no row #database");
        }

        /// <summary>Returns whether the connection is inside a transaction, or null if the engine cannot tell.</summary>
        internal async Task<bool?> IsInsideAsync(Sql sql, Dialect dialect)
        {
            if (Transaction != "unknown") return Transaction != "none";
            foreach (var statement in dialect.Outside)
            {
                if (await sql.TryAsync(statement).ConfigureAwait(false) != null) return true;
            }
            return dialect.Outside.Length == 0 ? (bool?)null : false;
        }

        public override string ToString()
        {
            return "server " + Parts[0] + ", catalog " + Parts[1] + ", schema " + Parts[2];
        }
    }

    /// <summary>
    /// The id of a database, and the places that its table has recorded. A copy of the database has the same id in another
    /// place.
    /// </summary>
    internal sealed class Identity
    {
        private const int IdMax = 999999999;
        private static readonly string[] Parts = { "#server", "#catalog", "#schema" };

        private readonly ILookup<string, string> homes;

        internal long Id { get; }
        internal Place Place { get; }

        private Identity(List<object[]> rows, Place place)
        {
            homes = rows.ToLookup(row => Sql.Text(row[0]), row => Sql.Text(row[1]));
            Id = IdOf(rows);
            Place = place;
        }

        internal bool Accepts(Place place)
        {
            return Enumerable.Range(0, Parts.Length).All(at => Accepts(at, place.Parts[at]));
        }

        /// <summary>Returns true if the place differs from a recorded one only in its server, as after a failover.</summary>
        internal bool IsOtherServer(Place place)
        {
            return Enumerable.Range(0, Parts.Length).All(at => Accepts(at, place.Parts[at]) == (at > 0));
        }

        internal static async Task<long> ReadIdAsync(Sql sql, Dialect dialect)
        {
            return IdOf(await sql.QueryAsync(dialect.ReadIdentity).ConfigureAwait(false));
        }

        /// <summary>
        /// Creates the table and the database's id if they are missing. A statement may fail harmlessly if another process was
        /// quicker.
        /// </summary>
        internal static async Task CreateAsync(Sql sql, Dialect dialect)
        {
            var row = new Row { Reservation = 1 + (BitConverter.ToUInt32(Guid.NewGuid().ToByteArray(), 0) % IdMax) };
            DbException failure = null;
            for (var isLast = false; ; isLast = true)
            {
                try
                {
                    if (await ReadIdAsync(sql, dialect).ConfigureAwait(false) != 0) return;
                }
                catch (DbException error)
                {
                    failure = failure ?? error;
                }
                if (isLast) break;
                await DatabaseServer.MustBeWritableAsync(sql, dialect).ConfigureAwait(false);
                var creating = await sql.TryAsync(dialect.CreateTable).ConfigureAwait(false);
                var inserting = await sql.TryAsync(dialect.InsertId, row).ConfigureAwait(false);
                failure = creating ?? inserting;
            }
            var why = failure?.Message ?? "it has no row #database";
            throw new TrancaException("database", "The table tranca_numbers cannot be read or created: " + why, failure);
        }

        /// <summary>
        /// Reads the identity, and throws if the database is a copy. A table without a recorded place gets the current one.
        /// <paramref name="mayMove"/> decides whether the table may be used on a server that it has not recorded.
        /// </summary>
        internal static async Task<Identity> ReadAsync(Sql sql, Dialect dialect, Func<long, Task<bool>> mayMove)
        {
            var place = await Place.ReadAsync(sql, dialect).ConfigureAwait(false);
            var found = new Identity(await sql.QueryAsync(dialect.ReadIdentity).ConfigureAwait(false), place);
            var isOtherServer = found.homes.Contains(Parts[0]) && found.IsOtherServer(place);
            if (isOtherServer) await DatabaseServer.MustBePrimaryAsync(sql, dialect).ConfigureAwait(false);
            if (isOtherServer && await mayMove(found.Id).ConfigureAwait(false))
            {
                // The INSERT fails if another process was quicker, so read the result afterwards.
                await sql.TryAsync(dialect.InsertPlace[0]).ConfigureAwait(false);
                found = new Identity(await sql.QueryAsync(dialect.ReadIdentity).ConfigureAwait(false), place);
            }
            for (var at = 0; at < Parts.Length; at++)
            {
                if (found.Accepts(at, place.Parts[at])) continue;
                if (!found.homes.Contains(Parts[at]))
                {
                    await DatabaseServer.MustBeWritableAsync(sql, dialect).ConfigureAwait(false);
                    var failure = await sql.TryAsync(dialect.InsertPlace[at]).ConfigureAwait(false);
                    found = new Identity(await sql.QueryAsync(dialect.ReadIdentity).ConfigureAwait(false), place);
                    if (!found.homes.Contains(Parts[at]))
                    {
                        throw new TrancaException("database", "tranca_numbers takes no row " + Parts[at] + ": " + failure?.Message,
                            failure);
                    }
                }
                if (!found.Accepts(at, place.Parts[at])) throw found.Copied(at);
            }
            return found;
        }

        /// <summary>
        /// Records a new server in the table, inside a document's transaction. The server counts only if that document commits.
        /// </summary>
        internal static async Task AdoptServerAsync(Sql sql, Dialect dialect, Place place, Row row)
        {
            if (dialect.AdoptServer == "") return;
            var found = new Identity(await sql.QueryAsync(dialect.ReadIdentity).ConfigureAwait(false), place);
            if (found.IsOtherServer(place)) await sql.ExecuteAsync(dialect.AdoptServer, row).ConfigureAwait(false);
        }

        private bool Accepts(int at, string value)
        {
            return value == "-" || homes[Parts[at]].Any(home => home == value || home == "*");
        }

        private TrancaException Copied(int at)
        {
            var made = "the " + Parts[at].Substring(1) + " \"" + string.Join("\" or \"", homes[Parts[at]]) + "\"";
            return Mistake.DatabaseCopied(made + ", and is in \"" + Place.Parts[at] + "\" now");
        }

        private static long IdOf(List<object[]> rows)
        {
            return rows.Where(row => Sql.Text(row[0]) == "#database").Select(row => Sql.Whole(row[2])).FirstOrDefault();
        }
    }
}
