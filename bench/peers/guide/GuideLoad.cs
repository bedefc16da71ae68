// The guide's calls from .NET, with a task for each user. `startProgram` in src/guide/programs.ts describes its input and output.
using System;
using System.Collections.Generic;
using System.Data.Common;
using System.Data.Odbc;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using System.Web;
using Tranca;

var url = new Uri(Env("URL"));
var login = HttpUtility.ParseQueryString(url.Query);
// The client's README advises this value of Protocol. Without it, the driver sets a savepoint for each statement.
var erp = $"Driver=PostgreSQL Unicode;Protocol=7.4-1;Server={url.Host};Port={url.Port};Database={url.AbsolutePath[1..]};"
    + $"Uid={login["user"]};Pwd={login["password"]};SSLmode={login["sslmode"]};pqopt={{sslrootcert='{login["sslrootcert"]}'}}";
var options = new ClientOptions { CaFile = Env("CA"), CertFile = Env("CERT"), KeyFile = Env("KEY") };
Connector tranca = null;
Numbers numbers = null;
var orders = 0;

while (Console.ReadLine() is { } line)
{
    // The only other line is `session`, which also comes first.
    if (line.Split(' ') is not [var call, var users, var ms])
    {
        numbers?.Dispose();
        tranca?.Dispose();
        tranca = new Connector(Env("GATEWAY"), Env("NAMESPACE"), options);
        numbers = await tranca.NumbersAsync(OdbcFactory.Instance, erp);
        continue;
    }
    var clock = Stopwatch.StartNew();
    var running = Enumerable.Range(0, int.Parse(users)).Select(index => Task.Run(async () =>
    {
        var tookMs = new List<double>();
        do
        {
            var since = clock.Elapsed;
            await MakeAsync(call, $"user-{index}", Interlocked.Increment(ref orders));
            tookMs.Add((clock.Elapsed - since).TotalMilliseconds);
        } while (clock.ElapsedMilliseconds < int.Parse(ms));
        return tookMs;
    }));
    var ofUsers = await Task.WhenAll(running);
    var elapsedMs = clock.Elapsed.TotalMilliseconds;
    var sorted = ofUsers.SelectMany(one => one).Order().ToList();
    Console.WriteLine(FormattableString.Invariant($"{sorted.Count} {elapsedMs} {sorted[sorted.Count / 2]}"));
}

async Task MakeAsync(string call, string user, int order)
{
    if (call != "lock") await tranca.Seat(4000, user, group: "sales").AcquireAsync(TimeSpan.FromMinutes(30));
    if (call == "seat") return;
    await tranca.WithLockAsync(
        $"order/{order}",
        held => call == "lock" ? Task.CompletedTask : InvoiceOnceAsync(order, call == "request" ? 0 : 20),
        user: user,
        wait: TimeSpan.FromSeconds(5));
}

Task InvoiceOnceAsync(int order, int workMs) => numbers.TransactionAsync(async (transaction, _) =>
{
    using var select = Command(transaction, "SELECT number FROM invoice WHERE order_id = ?", order);
    if (select.ExecuteScalar() != null) return;
    var number = await numbers.DrawAsync(transaction, "invoice", company: "01", branch: "0101");
    if (workMs > 0) await Task.Delay(workMs);
    using var insert = Command(transaction, "INSERT INTO invoice VALUES (?, ?, '01', '0101')", number.Text, order);
    insert.ExecuteNonQuery();
});

static DbCommand Command(DbTransaction transaction, string sql, params object[] values)
{
    var command = transaction.Connection.CreateCommand();
    command.Transaction = transaction;
    command.CommandText = sql;
    foreach (var value in values) command.Parameters.Add(new OdbcParameter(null, value));
    return command;
}

static string Env(string name) => Environment.GetEnvironmentVariable($"LOAD_{name}");
