using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Text;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    internal enum CheckResult
    {
        Checked,
        Copy,
    }

    /// <summary>
    /// Lets the cluster check whether a table has gone back in time (docs/internals/numbers.md). The cluster says which rows to
    /// count, and decides from the counts.
    /// </summary>
    internal sealed class TableCheck
    {
        /// <summary>
        /// The time limit for each answer of the cluster. It is short, because the check holds a database connection meanwhile.
        /// </summary>
        private const int AnswerMs = 2000;
        private const int StatementTimeoutS = 15;
        /// <summary>
        /// The row with the database's id. A read-only check looks for this row instead of a mark that it has written.
        /// </summary>
        private static readonly Row IdRow = new Row { Counter = "#database", Value = "#" };

        private readonly ICaller caller;
        private readonly DatabaseServer.Timeline timeline = new DatabaseServer.Timeline();
        private readonly Action<Exception> onError;
        private volatile bool hasPassed;
        private volatile Stopwatch sinceFailure;
        /// <summary>
        /// The time of the cluster's last restore for which this client has already reported its committed numbers.
        /// </summary>
        private volatile string restoredMs;

        internal TableCheck(ICaller caller, Action<Exception> onError)
        {
            this.caller = caller;
            this.onError = onError;
        }

        /// <summary>
        /// Returns true if an answer to <c>sequence.inDoubt</c> asks for a check. After a restore of the cluster, it first
        /// reports the committed numbers.
        /// </summary>
        internal async Task<bool> NoteAsync(long database, Dialect dialect, JObject page)
        {
            var lastRestoreMs = (string)page["restoredMs"];
            if (lastRestoreMs != null && lastRestoreMs != restoredMs) await SendCommittedAsync(database).ConfigureAwait(false);
            restoredMs = lastRestoreMs;
            return (bool?)page["checkDue"] == true && !IsFinal(dialect);
        }

        /// <summary>Reports the error of a failed check to the cluster, so that <c>tranca doctor</c> can show it.</summary>
        internal void ReportFailure(long database, Exception error)
        {
            if (sinceFailure?.ElapsedMilliseconds < Tuning.FailureReportMs) return;
            sinceFailure = Stopwatch.StartNew();
            _ = TellAsync(new { database, failure = Cut(DriverErrors.SummaryOf(error)) });
        }

        /// <summary>
        /// Tells the cluster that these reservations are uncommitted. Other clients can then return them even after a failover
        /// of the database.
        /// </summary>
        internal async Task ReportUncommittedAsync(long database, List<long> ids)
        {
            for (var at = 0; at < ids.Count; at += Tuning.NumbersPerRequestMax)
            {
                await TellAsync(new { database, uncommitted = ids.Skip(at).Take(Tuning.NumbersPerRequestMax) }).ConfigureAwait(false);
            }
        }

        /// <summary>
        /// Returns true if the cluster takes a table in its recorded place for a copy. Returns false after an error, because
        /// the background checks the table again.
        /// </summary>
        internal async Task<bool> IsCopyAsync(long database, Dialect dialect, Sql sql)
        {
            try
            {
                return await RunAsync(database, dialect, sql, "samePlace").ConfigureAwait(false) == CheckResult.Copy;
            }
            catch (Exception error) when (error is TrancaException || Sql.IsFailure(error))
            {
                onError(error);
                return false;
            }
        }

        /// <summary>
        /// Checks the table on a connection without a transaction. If the database or the cluster fails, it throws, and nothing
        /// is checked.
        /// </summary>
        internal async Task<CheckResult> RunAsync(long database, Dialect dialect, Sql sql, string start = null)
        {
            if (IsFinal(dialect)) return CheckResult.Checked;
            sql.TimeoutS = StatementTimeoutS;
            var server = await DatabaseServer.MustBeWritableAsync(sql, dialect).ConfigureAwait(false);
            var readsOnly = DatabaseServer.IsFile(dialect);
            var fields = Json.From(new { database, address = Cut(server.Address), catalog = Cut(server.Catalog), readsOnly });
            if (start != null) fields["start"] = start;
            string inserted = null;
            while (true)
            {
                var answer = await SendAsync(Request.Operation("sequence.checkTable", null, fields)).ConfigureAwait(false);
                var task = answer["task"] as JObject;
                if (task == null) return await EndAsync(dialect, sql, answer).ConfigureAwait(false);
                await Task.Delay((int)task["waitMs"]).ConfigureAwait(false);
                var mark = new Row { Counter = (string)task["counter"], Value = (string)task["mark"] };
                if (mark.Value != inserted && !readsOnly) await sql.ExecuteAsync(dialect.Tombstone, mark).ConfigureAwait(false);
                inserted = mark.Value;
                fields["task"] = task;
                fields["counts"] = await CountAsync(dialect, sql, task["spans"], readsOnly ? IdRow : mark).ConfigureAwait(false);
                fields["timeline"] = await timeline.NameAsync(sql, dialect).ConfigureAwait(false);
            }
        }

        private async Task SendCommittedAsync(long database)
        {
            var all = CommittedNumbers.OfProcess.Of(database).Select(one => new JObject { ["counter"] = one.Key, ["value"] = one.Value }).ToList();
            for (var at = 0; at < all.Count; at += Tuning.CommittedMax)
            {
                var fields = new JObject { ["database"] = database, ["committed"] = new JArray(all.Skip(at).Take(Tuning.CommittedMax)) };
                await SendAsync(Request.Operation("sequence.checkTable", null, fields)).ConfigureAwait(false);
            }
        }

        private async Task<CheckResult> EndAsync(Dialect dialect, Sql sql, JObject answer)
        {
            var verdict = (string)answer["verdict"];
            if (verdict == "copy") return CheckResult.Copy;
            if (verdict != "checked")
            {
                throw Mistake.UnreadRow();
            }
            hasPassed = true;
            var prune = answer["prune"] as JObject;
            if (prune == null) return CheckResult.Checked;
            var oldest = new Row { Marks = (string)prune["counter"], Mark = (string)prune["mark"] };
            var failure = await sql.TryAsync(dialect.DeleteMarks, oldest).ConfigureAwait(false);
            if (failure != null) onError(failure);
            return CheckResult.Checked;
        }

        /// <summary>
        /// Counts the rows in each span of numbers. The list ends early if a statement does not see the mark, as on a lagging
        /// replica.
        /// </summary>
        private static async Task<JArray> CountAsync(Dialect dialect, Sql sql, JToken spans, Row mark)
        {
            var counts = new JArray();
            foreach (var span in spans)
            {
                var values = new Row
                {
                    Counter = (string)span["counter"],
                    Value = (string)span["from"],
                    Last = (string)span["to"],
                    Marks = mark.Counter,
                    Mark = mark.Value,
                };
                var rows = await sql.QueryAsync(dialect.CountSpan, values).ConfigureAwait(false);
                if (rows.Count == 0) break;
                counts.Add(new JValue(Sql.Whole(rows[0][0])));
            }
            return counts;
        }

        private static string Cut(string text)
        {
            var bytes = Encoding.UTF8.GetBytes(text);
            // Remove the replacement character that remains if the cut has split a character.
            return Encoding.UTF8.GetString(bytes, 0, Math.Min(bytes.Length, Tuning.FailureTextBytesMax)).TrimEnd('\uFFFD');
        }

        private async Task TellAsync(object fields)
        {
            try
            {
                await SendAsync(Request.Operation("sequence.checkTable", null, fields)).ConfigureAwait(false);
            }
            catch (TrancaException)
            {
                // The cluster is safe without these reports, and the application has already heard of the error.
            }
        }

        private Task<JObject> SendAsync(Request request)
        {
            request.PatienceMs = AnswerMs;
            return caller.SendAsync(request);
        }

        /// <summary>
        /// Returns true if the table needs no further check. A SQLite file cannot go back in time while it is open.
        /// </summary>
        private bool IsFinal(Dialect dialect)
        {
            return DatabaseServer.IsFile(dialect) && hasPassed;
        }
    }
}
