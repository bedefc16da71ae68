using System;
using System.Collections.Generic;
using System.Data;
using System.Data.Common;
using System.Globalization;
using System.Linq;
using System.Text.RegularExpressions;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>The values for the placeholders in a statement of <see cref="Dialect"/>.</summary>
    internal sealed class Row
    {
        internal string Counter;
        internal string Value;
        internal string Last;
        internal string Marks;
        internal string Mark;
        internal long Reservation;
        internal long ReservedMs;
    }

    /// <summary>Runs the statements of a <see cref="Dialect"/> on one connection, with the placeholders of its provider.</summary>
    internal sealed class Sql
    {
        /// <summary>The declared size of every text parameter. SQL Server makes a separate plan for each size.</summary>
        private const int TextSize = 100;
        private static readonly Regex Placeholder = new Regex(@"(?<!:):(\w+)");
        private static readonly Regex Plain = new Regex(@"\A[A-Za-z0-9_./#-]*\z");

        private readonly DbConnection connection;
        private readonly DbTransaction transaction;

        internal DbConnection Connection => connection;

        internal DbTransaction Transaction => transaction;

        /// <summary>
        /// True if each statement runs on the calling thread, so that its task is complete when the call returns.
        /// </summary>
        internal bool Blocks { get; set; }

        /// <summary>The time limit for each statement in seconds, or null for the provider's default.</summary>
        internal int? TimeoutS { get; set; }

        /// <summary>True if each statement runs in its own transaction, at READ COMMITTED.</summary>
        internal bool CommitsEach { get; set; }

        /// <summary>A callback that runs before each statement.</summary>
        internal Action OnStep { get; set; }

        internal Sql(DbConnection connection, DbTransaction transaction = null)
        {
            this.connection = connection;
            this.transaction = transaction;
        }

        /// <summary>
        /// Returns true for an error of the database. Providers throw <see cref="InvalidOperationException"/> for a broken
        /// connection or an ended transaction.
        /// </summary>
        internal static bool IsFailure(Exception error)
        {
            return error is DbException || error is InvalidOperationException;
        }

        internal static long Whole(object value)
        {
            return Convert.ToInt64(value, CultureInfo.InvariantCulture);
        }

        internal static string Text(object value)
        {
            return Convert.ToString(value, CultureInfo.InvariantCulture).Trim();
        }

        /// <summary>Fills in a statement for many rows of one counter. With <paramref name="bindsFirst"/>, it keeps one placeholder.</summary>
        internal static string WithRows(string statement, List<Row> rows, bool bindsFirst = false)
        {
            var counter = Literal(rows[0].Counter);
            Func<Row, string> counterOf = row => bindsFirst && row == rows[0] ? ":counter" : counter;
            var items = new Dictionary<string, Func<Row, string>>
            {
                ["{values}"] = row => Literal(row.Value),
                ["{reservations}"] = row => Literal(row.Reservation),
                ["{rows}"] = row => $"({counterOf(row)}, {Literal(row.Value)}, {Literal(row.Reservation)}, 0, {Literal(row.ReservedMs)})",
            };
            return Regex.Replace(
                statement, @"\{\w+\}", found => found.Value == "{counter}" ? counter : string.Join(", ", rows.Select(items[found.Value])));
        }

        /// <summary>Runs a statement, and returns the provider's count of changed rows.</summary>
        internal Task<int> ExecuteAsync(string statement, Row row = null)
        {
            return RunAsync(statement, row, command => Blocks ? Task.FromResult(command.ExecuteNonQuery()) : command.ExecuteNonQueryAsync());
        }

        /// <summary>Runs a statement that may fail. Returns its error, or null if it has succeeded.</summary>
        internal async Task<DbException> TryAsync(string statement, Row row = null)
        {
            try
            {
                await ExecuteAsync(statement, row).ConfigureAwait(false);
                return null;
            }
            catch (DbException error)
            {
                return error;
            }
        }

        internal async Task<long> CountAsync(string statement, Row row = null)
        {
            var rows = await QueryAsync(statement, row).ConfigureAwait(false);
            return rows.Count == 0 ? 0 : Whole(rows[0][0]);
        }

        /// <summary>
        /// Runs a query, and returns its rows. If given, <paramref name="read"/> reads each column instead of the provider's
        /// default.
        /// </summary>
        internal Task<List<object[]>> QueryAsync(string statement, Row row = null, Func<DbDataReader, int, object> read = null)
        {
            return RunAsync(statement, row, async command =>
            {
                var rows = new List<object[]>();
                using (var reader = Blocks ? command.ExecuteReader() : await command.ExecuteReaderAsync().ConfigureAwait(false))
                {
                    while (Blocks ? reader.Read() : await reader.ReadAsync().ConfigureAwait(false))
                    {
                        rows.Add(Enumerable.Range(0, reader.FieldCount).Select(at => read == null ? reader.GetValue(at) : read(reader, at)).ToArray());
                    }
                }
                return rows;
            });
        }

        private async Task<T> RunAsync<T>(string statement, Row row, Func<DbCommand, Task<T>> run)
        {
            OnStep?.Invoke();
            using (var own = CommitsEach ? connection.BeginTransaction(IsolationLevel.ReadCommitted) : null)
            using (var command = connection.CreateCommand())
            {
                command.Transaction = own ?? transaction;
                command.CommandText = Placeholder.Replace(statement, found => Bind(command, ValueOf(row, found.Groups[1].Value)));
                if (TimeoutS != null) command.CommandTimeout = TimeoutS.Value;
                var result = await run(command).ConfigureAwait(false);
                own?.Commit();
                return result;
            }
        }

        private static object ValueOf(Row row, string name)
        {
            switch (name)
            {
                case "counter": return row.Counter;
                case "value": return row.Value;
                case "last": return row.Last;
                case "marks": return row.Marks;
                case "mark": return row.Mark;
                case "reservedMs": return row.ReservedMs;
                default: return row.Reservation;
            }
        }

        /// <summary>
        /// Adds a parameter, and returns its placeholder. No parameter is used twice, so the provider may bind by name or by
        /// position.
        /// </summary>
        private static string Bind(DbCommand command, object value)
        {
            var sign = SignOf(command.GetType().Name);
            if (sign == null) return Literal(value);
            var parameter = command.CreateParameter();
            var name = "p" + command.Parameters.Count.ToString(CultureInfo.InvariantCulture);
            parameter.ParameterName = sign == "@" ? sign + name : name;
            if (value is string)
            {
                parameter.DbType = DbType.AnsiString;
                parameter.Size = TextSize;
            }
            // Oracle's driver for ODBC has no BIGINT.
            parameter.Value = sign == "?" && value is long ? (decimal)(long)value : value;
            command.Parameters.Add(parameter);
            return sign == "?" ? sign : sign + name;
        }

        /// <summary>
        /// Returns the character with which a provider's placeholders begin, or null for an unknown provider or wrapper.
        /// </summary>
        private static string SignOf(string command)
        {
            switch (command)
            {
                case "OdbcCommand":
                case "OleDbCommand":
                    return "?";
                case "OracleCommand":
                    return ":";
                case "SqlCommand":
                case "NpgsqlCommand":
                case "MySqlCommand":
                case "SqliteCommand":
                case "SQLiteCommand":
                    return "@";
                default:
                    return null;
            }
        }

        private static string Literal(object value)
        {
            var text = Convert.ToString(value, CultureInfo.InvariantCulture);
            if (Plain.IsMatch(text)) return value is string ? "'" + text + "'" : text;
            throw new TrancaException("invalid", "tranca_numbers: '" + text + "', expected only A-Z, a-z, 0-9 and _./#-");
        }
    }
}
