using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>Whether a number has come back because a stored document has it. The text of an error only says where to look.</summary>
    internal sealed class RollbackCause
    {
        private const string Stored = "numberStored";
        /// <summary>A key of the number, alone or with company and branch, whose row nobody could look for.</summary>
        private const string NumberKey = "numberKey";
        private const string Violated = "keyViolated";
        private const string Other = "other";
        /// <summary>MariaDB names no table, so several keys may have the name in its error.</summary>
        private const int KeysMax = 20;
        private const int MessageMax = 2000;
        private const int LookS = 2;
        /// <summary>Other values would need each engine's and each provider's escapes.</summary>
        private const string PlainValue = @"\A[\p{L}\p{N}_ ./#-]*\z";

        private readonly DrawnNumber number;
        private readonly Sequence sequence;
        private readonly Dialect dialect;
        /// <summary>Null: no error was seen. Empty: it was not about a unique key.</summary>
        private string violation;
        private string key = "";
        private string cause;

        internal RollbackCause(DrawnNumber number, Sequence sequence, Dialect dialect)
        {
            this.number = number;
            this.sequence = sequence;
            this.dialect = dialect;
        }

        /// <summary>Whether a look may find the number stored. It then joins no block, which has one cause for all its numbers.</summary>
        internal bool IsSuspect => key == "" ? sequence.HasDocument != null && !string.IsNullOrEmpty(violation) : IsInKey(number.Reservation);

        /// <summary>Takes note of the error that has ended the transaction.</summary>
        internal void Note(Exception error)
        {
            var message = DriverErrors.ViolationOf(error, dialect);
            violation = message.Substring(0, Math.Min(message.Length, MessageMax));
            key = Regex.Match(violation, dialect.KeyValues).Groups[1].Value;
        }

        /// <summary>Call it when the table has said that the number is aborted. It never throws.</summary>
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

        /// <summary>Completes the fields of a rollback. A cluster below feature level 8 knows only the evidence.</summary>
        internal JObject AddTo(JObject why)
        {
            var fields = new JObject(why);
            if ((cause == Stored || cause == NumberKey) && why["evidence"] != null) fields["evidence"] = "duplicateKey";
            if (cause != null && cause != NumberKey) fields["cause"] = cause;
            return fields;
        }

        private bool IsInKey(BoundReservation one) => key.Contains(one.Row.Value.TrimStart('0'));

        private async Task<string> OfErrorAsync(Sql sql)
        {
            if (key == "") return violation == "" ? Other : Violated;
            var companions = number.Reservation.Companions;
            if (!IsInKey(number.Reservation) && !companions.Any(IsInKey)) return Other;
            var scope = new[] { (sequence.Company ?? "").Trim(), (sequence.Branch ?? "").Trim() };
            // A prefix or a company may have the separator.
            var separator = dialect.KeySeparator[0];
            var known = new[] { number.Text }.Concat(scope).Where(one => one != "");
            var masked = known.Aggregate(key, (all, one) => all.Replace(one, one.Replace(separator, '\0')));
            var values = masked.Split(separator).Select(part => part.Replace('\0', separator).Trim()).ToList();
            var found = await LookUpAsync(sql, values).ConfigureAwait(false);
            if (found.Count > 0 && !found.Contains(true)) return Other;
            if (values.RemoveAll(one => one == number.Text || one == number.Value) == 0 || companions.Count > 0) return Violated;
            if (found.Count == 1) return Stored;
            return values.Count <= scope.Length && !values.Except(scope).Any() ? NumberKey : Violated;
        }

        /// <summary>For each unique key that the message may name: whether a row has these values. Empty: nobody can look.</summary>
        private async Task<List<bool>> LookUpAsync(Sql sql, List<string> values)
        {
            var found = new List<bool>();
            if (dialect.UniqueKeys == "" || !values.All(one => Regex.IsMatch(one, PlainValue))) return found;
            var names = ListOf(Regex.Matches(violation, "[A-Za-z0-9_]+").Cast<Match>().Select(word => word.Value));
            try
            {
                var ofKeys = dialect.UniqueKeys.Replace("{count}", Sql.Text(values.Count)).Replace("{names}", names);
                var keys = await sql.QueryAsync(ofKeys).ConfigureAwait(false);
                if (keys.Count > KeysMax) return found;
                foreach (var start in keys)
                {
                    found.Add(await sql.CountAsync(Sql.Text(start[0]) + " = (" + ListOf(values) + ") LIMIT 1").ConfigureAwait(false) > 0);
                }
            }
            catch (Exception)
            {
                // The user may lack the right to read.
                found.Clear();
            }
            return found;
        }

        private static string ListOf(IEnumerable<string> texts) => "'" + string.Join("', '", texts) + "'";
    }
}
