using System;
using System.Collections;
using System.Collections.Generic;
using System.Data.Common;
using System.Linq;
using System.Net.Sockets;
using System.Text.RegularExpressions;

namespace Tranca
{
    /// <summary>
    /// Classifies the errors of ADO.NET providers. It uses reflection, because the providers have no common field for the code.
    /// </summary>
    internal static class DriverErrors
    {
        private const int CausesMax = 8;
        private const string SqliteReadOnly = "8";
        /// <summary>
        /// Matches the message about a missing table. SQLite has no code for it, and some wrappers keep only the message.
        /// </summary>
        private const string NoTable = "42P01|42S02|tranca_numbers' doesn't exist|no such table|Invalid object name|ORA-00942";
        /// <summary>SQLite's message for a violated unique key. Its providers use different codes for that.</summary>
        private const string DuplicateKey = "UNIQUE constraint failed";
        /// <summary>
        /// Matches the SQL states, and the error numbers of MySQL and SQL Server, for a server that is down, starting or full.
        /// It leaves out 08004, which is a refused sign-in.
        /// </summary>
        private const string Unreachable = "^(08(?!004)...|57P0[123]|53300|1042|200[23]|-2|53|258|1006[01]|11001)$";
        private const string Credentials = @"(?i)(?<=//)\S*@|(password|pwd)\s*=.*";

        /// <summary>
        /// Returns true if the database has refused a write, for example because it is read-only. The write has then left no
        /// row and no lock.
        /// </summary>
        internal static bool IsWriteRefused(Exception error, Dialect dialect)
        {
            return LayersOf(error).OfType<DbException>()
                .Any(one => CodesOf(one, dialect).Intersect(ErrorCodes.WriteRefused).Any() || Regex.IsMatch(one.Message, NoTable));
        }

        /// <summary>Whether the database is down or out of reach. A refused password or a missing database is not such an error.</summary>
        internal static bool IsUnreachable(Exception error)
        {
            return LayersOf(error).Any(one => one is SocketException || one is TimeoutException || one is DbException && SourcesOf(one)
                .SelectMany(source => ValuesOf(source, "SqlState", "SQLState", "Number", "NativeError"))
                .Any(code => Regex.IsMatch(Sql.Text(code), Unreachable)));
        }

        /// <summary>
        /// Returns true if InnoDB has refused a read because the table is newer than the snapshot. That proves that the
        /// transaction is still open.
        /// </summary>
        internal static bool IsTableTooNew(Exception error, Dialect dialect)
        {
            return LayersOf(error).OfType<DbException>().Any(one => CodesOf(one, dialect).Intersect(ErrorCodes.TableTooNew).Any());
        }

        /// <summary>Returns the database's message about a violated unique key, or an empty text for any other error.</summary>
        internal static string ViolationOf(Exception error, Dialect dialect)
        {
            var violation = LayersOf(error).OfType<DbException>()
                .LastOrDefault(one => CodesOf(one, dialect).Intersect(ErrorCodes.DuplicateKey).Any() || one.Message.Contains(DuplicateKey));
            return violation?.Message ?? "";
        }

        /// <summary>The provider's message in one line, without the credentials of a URL or a connection string.</summary>
        internal static string SummaryOf(Exception error)
        {
            return Regex.Replace(Regex.Replace(LayersOf(error).Last().Message, Credentials, ""), @"\s+", " ").Trim();
        }

        /// <summary>Returns the error and its inner errors, because a framework may have wrapped the provider's error.</summary>
        private static IEnumerable<Exception> LayersOf(Exception error)
        {
            for (var count = 0; error != null && count < CausesMax; count++, error = error.InnerException) yield return error;
        }

        /// <summary>
        /// Returns the objects that may have an error code: the error itself, and the list of errors of ODBC and OLE DB.
        /// </summary>
        private static IEnumerable<object> SourcesOf(Exception error)
        {
            return ValuesOf(error, "Errors").OfType<IEnumerable>().SelectMany(list => list.Cast<object>()).Concat(new[] { error });
        }

        private static IEnumerable<string> CodesOf(DbException error, Dialect dialect)
        {
            return SourcesOf(error).SelectMany(source => ValuesOf(source, "SqlState", "SQLState").Select(Sql.Text)
                .Concat(ValuesOf(source, "Number", "NativeError", "SqliteErrorCode").Select(number => CodeOf(Sql.Text(number), dialect))));
        }

        private static string CodeOf(string number, Dialect dialect)
        {
            if (dialect.Name == "sqlserver") return "MSSQL-" + number;
            if (dialect.Name == "oracle") return "ORA-" + number.PadLeft(5, '0');
            return DatabaseServer.IsFile(dialect) && number == SqliteReadOnly ? "SQLITE_READONLY" : number;
        }

        private static IEnumerable<object> ValuesOf(object source, params string[] names)
        {
            var properties = source.GetType().GetProperties().Where(property => names.Contains(property.Name));
            return properties.Select(property => property.GetValue(source)).Where(value => value != null);
        }
    }
}
