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
    /// Lets the cluster compare a table with what it remembers (docs/internals/numbers.md). The cluster says which rows to count, and it
    /// alone decides.
    /// </summary>
    internal sealed class TableCheck
    {
        /// <summary>How long a check waits for each answer of the cluster, while it holds a connection.</summary>
        private const int AnswerMs = 2000;
        private const int StatementTimeoutS = 15;
        /// <summary>The counters of one request.</summary>
        private const int CommittedMax = 250;
        /// <summary>The cluster hears of a failed check at most this often.</summary>
        private const int FailureMs = 10000;
        private const int TextBytesMax = 200;
        /// <summary>A check that writes no mark looks for this row instead.</summary>
        private static readonly Row IdRow = new Row { Counter = "#database", Value = "#" };

        private readonly ICaller caller;
        private readonly DatabaseServer.Timeline timeline = new DatabaseServer.Timeline();
        private readonly Action<Exception> onError;
        private volatile bool hasPassed;
        private volatile Stopwatch sinceFailure;
        /// <summary>The last restore after which the cluster was told the committed numbers.</summary>
        private volatile string restoredMs;

        internal TableCheck(ICaller caller, Action<Exception> onError)
        {
            this.caller = caller;
            this.onError = onError;
        }

        /// <summary>Takes note of an answer to <c>sequence.inDoubt</c>, and returns whether it asks for a check.</summary>
        internal async Task<bool> NoteAsync(long database, Dialect dialect, JObject page)
        {
            var lastRestoreMs = (string)page["restoredMs"];
            if (lastRestoreMs != null && lastRestoreMs != restoredMs) await SendCommittedAsync(database).ConfigureAwait(false);
            restoredMs = lastRestoreMs;
            return (bool?)page["checkDue"] == true && !IsFinal(dialect);
        }

        /// <summary>Lets <c>tranca doctor</c> name the error.</summary>
        internal void ReportFailure(long database, Exception error)
        {
            if (sinceFailure?.ElapsedMilliseconds < FailureMs) return;
            sinceFailure = Stopwatch.StartNew();
            _ = TellAsync(new { database, failure = Cut(DriverErrors.SummaryOf(error)) });
        }

        /// <summary>Lets other clients return these reservations after a failover, if this process has ended by then.</summary>
        internal async Task ReportUncommittedAsync(long database, List<long> ids)
        {
            for (var at = 0; at < ids.Count; at += BoundReservation.BlockMax)
            {
                await TellAsync(new { database, uncommitted = ids.Skip(at).Take(BoundReservation.BlockMax) }).ConfigureAwait(false);
            }
        }

        /// <summary>For a table in its recorded place. It opens also without an answer, because the background checks it later.</summary>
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

        /// <summary>The connection must be in no transaction. After an error of the database or the cluster, nothing was checked.</summary>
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
            for (var at = 0; at < all.Count; at += CommittedMax)
            {
                var fields = new JObject { ["database"] = database, ["committed"] = new JArray(all.Skip(at).Take(CommittedMax)) };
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

        /// <summary>The list ends early if a statement has not seen the mark, as on a replica that lags.</summary>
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
            // Half a character becomes the replacement character.
            return Encoding.UTF8.GetString(bytes, 0, Math.Min(bytes.Length, TextBytesMax)).TrimEnd('\uFFFD');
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

        /// <summary>A file does not go back while it is open.</summary>
        private bool IsFinal(Dialect dialect)
        {
            return DatabaseServer.IsFile(dialect) && hasPassed;
        }
    }
}
