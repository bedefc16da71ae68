using System;
using System.Collections.Generic;
using System.Data.Common;
using System.Globalization;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>
    /// Finds out whether a number's transaction has failed because a stored document already has that number. The text of the
    /// error only says where to look.
    /// </summary>
    internal sealed class RollbackCause
    {
        private const string Stored = "numberStored";
        /// <summary>
        /// The cause if the violated key contains the number, but no stored document was found. If that recurs, the cluster
        /// skips the number.
        /// </summary>
        private const string NumberKey = "numberKey";
        private const string Violated = "keyViolated";
        private const string Other = "other";
        private const int LookS = 2;
        /// <summary>
        /// Matches a value that is safe to search for. Other characters would need the escapes of each engine and provider. It
        /// excludes <c>null</c>, and a value that the error has cut short with three dots.
        /// </summary>
        private const string PlainValue = @"\A(?!null\z|.*\.{3}\z)[\p{L}\p{N}_ ./#-]*\z";

        private readonly DrawnNumber number;
        private readonly Sequence sequence;
        private readonly Dialect dialect;
        /// <summary>The message about a violated unique key. Empty after any other error, and null if there was no error.</summary>
        private string violation;
        private string key = "";
        private string cause;

        internal RollbackCause(DrawnNumber number, Sequence sequence, Dialect dialect)
        {
            this.number = number;
            this.sequence = sequence;
            this.dialect = dialect;
        }

        /// <summary>
        /// True if a stored document may have this number. The number is then returned alone, because a block has one cause for
        /// all its numbers.
        /// </summary>
        internal bool IsSuspect => key == "" ? sequence.HasDocument != null && !string.IsNullOrEmpty(violation) : IsInKey(number.Reservation);

        /// <summary>Records the error that has ended the transaction.</summary>
        internal void Note(Exception error)
        {
            var message = DriverErrors.ViolationOf(error, dialect);
            violation = message.Substring(0, Math.Min(message.Length, Tuning.MessageMax));
            key = Regex.Match(violation, dialect.KeyValues).Groups[1].Value;
        }

        /// <summary>
        /// Searches for a stored document with the number, once the table has shown that it is uncommitted. It never throws.
        /// </summary>
        internal async Task FindAsync(Sql sql, Action<Exception> onError)
        {
            if (sequence.HasDocument != null && number.Reservation.Companions.Count == 0)
            {
                try
                {
                    cause = await sequence.HasDocument(sql.Connection, number).ConfigureAwait(false) ? Stored : Other;
                }
                catch (Exception error)
                {
                    onError(error);
                }
            }
            if (cause == null && violation != null) cause = await OfErrorAsync(new Sql(sql.Connection) { TimeoutS = LookS }).ConfigureAwait(false);
        }

        /// <summary>
        /// Adds the cause to the fields of a rollback. The protocol has no cause <c>numberKey</c>, so that is sent as
        /// <c>keyViolated</c> with the evidence <c>duplicateKey</c>.
        /// </summary>
        internal JObject AddTo(JObject why)
        {
            var fields = new JObject(why);
            if ((cause == Stored || cause == NumberKey) && why["evidence"] != null) fields["evidence"] = "duplicateKey";
            if (cause != null) fields["cause"] = cause == NumberKey ? Violated : cause;
            return fields;
        }

        /// <summary>Returns true if the violated key contains the number, even as an integer or with fewer leading zeros.</summary>
        private bool IsInKey(BoundReservation one)
        {
            return key.Contains(one.Row.Value) || Regex.IsMatch(key, "(?<![0-9])0*" + Regex.Escape(one.Row.Value.TrimStart('0')) + "(?![0-9])");
        }

        /// <summary>
        /// Returns true if the error message has this text as a whole value, between the separators that engines use.
        /// </summary>
        private bool IsValueInMessage(string text) => Regex.IsMatch(violation, "[(' -]" + Regex.Escape(text) + " *[)',-]");

        private async Task<string> OfErrorAsync(Sql sql)
        {
            if (violation == "") return Other;
            var companions = number.Reservation.Companions;
            var forms = new[] { number.Text, number.Value };
            var unexplained = companions.Count == 0 && forms.Any(IsValueInMessage) ? NumberKey : Violated;
            if (key == "") return unexplained;
            // A key without the number proves nothing: the database may have cut it short, or store the number in another form.
            if (!IsInKey(number.Reservation) && !companions.Any(IsInKey)) return Violated;

            var values = SplitKey();
            var looks = await LookUpAsync(sql, values).ConfigureAwait(false);
            if (looks.Count > 0 && looks.All(look => look.Row == null)) return Other;
            var whole = looks.Where(look => look.Columns == values.Count).ToList();
            if (whole.Count != 1 || whole[0].Row == null || companions.Count > 0) return unexplained;
            var trimmed = values.Select(one => one.Trim()).ToList();
            return trimmed.Intersect(forms).Any() && !whole[0].Row.Except(trimmed).Any(IsRecentNumber) ? Stored : unexplained;
        }

        /// <summary>
        /// Splits the violated key into its values. The number, company and branch stay whole, because they may contain the
        /// separator.
        /// </summary>
        private List<string> SplitKey()
        {
            var separator = dialect.KeySeparator;
            var known = new[] { number.Text, sequence.Company, sequence.Branch }.Select(one => (one ?? "").Trim()).Where(one => one != "");
            var masked = known.Aggregate(key, (all, one) => all.Replace(one, one.Replace(separator, "\0")));
            return masked.Split(new[] { separator }, StringSplitOptions.None).Select(part => part.Replace("\0", separator)).ToList();
        }

        /// <summary>
        /// Whether a column has a number that the counter has issued shortly before. Its row is then probably the document of that
        /// number, and the violated key is another one, such as the number of its order.
        /// </summary>
        private bool IsRecentNumber(string column)
        {
            var value = number.Value;
            if (column.Length < value.Length) return false;
            var start = column.Substring(0, column.Length - value.Length);
            var ending = column.Substring(start.Length);
            var isPrefix = start + value == number.Text || !Regex.IsMatch(start, @"[0-9.]\z");
            var isEarlier = Regex.IsMatch(ending, @"\A[0-9][0-9A-Z]*\z") && string.CompareOrdinal(ending, value) < 0;
            // Numbers with letters have no such distance, so all earlier ones count.
            return isPrefix && isEarlier && !(DecimalOf(value) - DecimalOf(ending) > Tuning.RecentMax);
        }

        private static decimal? DecimalOf(string text)
        {
            return decimal.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var parsed) ? parsed : (decimal?)null;
        }

        /// <summary>
        /// Searches each unique key that the message may be about for a row with these values. The result is empty if no search
        /// is possible.
        /// </summary>
        private async Task<List<KeyLook>> LookUpAsync(Sql sql, List<string> values)
        {
            var looks = new List<KeyLook>();
            if (dialect.UniqueKeys == "" || values.Count > Tuning.KeyValuesMax || !values.All(one => Regex.IsMatch(one, PlainValue))) return looks;
            var names = ListOf(Regex.Matches(violation, "[A-Za-z0-9_]+").Cast<Match>().Select(word => word.Value));
            try
            {
                var ofKeys = dialect.UniqueKeys.Replace("{count}", Sql.Text(values.Count)).Replace("{names}", names).Replace("{key}", key);
                var keys = await sql.QueryAsync(ofKeys).ConfigureAwait(false);
                if (keys.Count > Tuning.KeysMax) return looks;
                foreach (var found in keys)
                {
                    var columns = (int)Sql.Whole(found[1]);
                    var choices = string.Join(", ", Divide(values, columns).Select(row => "(" + ListOf(row) + ")"));
                    var rows = await sql.QueryAsync(Sql.Text(found[0]) + " IN (" + choices + ") LIMIT 1", null, TextOf).ConfigureAwait(false);
                    looks.Add(new KeyLook { Columns = columns, Row = rows.FirstOrDefault()?.Select(Sql.Text).ToList() });
                }
            }
            catch (Exception)
            {
                // The user may lack the right to read.
                looks.Clear();
            }
            return looks;
        }

        /// <summary>
        /// Returns all ways to join neighboring values into <paramref name="columns"/> values, because a value may contain the
        /// separator.
        /// </summary>
        private IEnumerable<IEnumerable<string>> Divide(List<string> values, int columns)
        {
            if (columns == 1) return new[] { new[] { string.Join(dialect.KeySeparator, values) } };
            return Enumerable.Range(1, values.Count - columns + 1).SelectMany(size => Divide(values.Skip(size).ToList(), columns - 1)
                .Select(rest => new[] { string.Join(dialect.KeySeparator, values.Take(size)) }.Concat(rest)));
        }

        /// <summary>
        /// Reads a column of the application's table, which can have any type. A value that is neither text nor number becomes
        /// an empty text.
        /// </summary>
        private static object TextOf(DbDataReader reader, int column)
        {
            try
            {
                var value = reader.GetValue(column);
                if (value is byte[] bytes) return Encoding.UTF8.GetString(bytes);
                return value is string || value is decimal || value.GetType().IsPrimitive ? value : "";
            }
            catch (Exception)
            {
                // The provider has no .NET type for this value.
                return "";
            }
        }

        private static string ListOf(IEnumerable<string> texts) => "'" + string.Join("', '", texts) + "'";

        /// <summary>The result of the search in one unique key.</summary>
        private sealed class KeyLook
        {
            /// <summary>The number of columns in the key.</summary>
            internal int Columns;
            /// <summary>The columns of the row that has the error's values, or null if there is no such row.</summary>
            internal List<string> Row;
        }
    }
}
