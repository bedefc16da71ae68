using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Data;
using System.Data.Common;
using System.Data.Odbc;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Tranca;

/// <summary>The test driver in .NET, over ODBC: see protocol.ts. Each act has its own object.</summary>
internal sealed class ErpDriver
{
    /// <summary>ODBC has no limit for its pool.</summary>
    private static readonly SemaphoreSlim Pool = new SemaphoreSlim(Number("ERP_POOL"));
    /// <summary>The program's own connections to other places, between two acts.</summary>
    private static readonly ConcurrentDictionary<string, DbConnection> Idle = new ConcurrentDictionary<string, DbConnection>();
    /// <summary>One of these two is null.</summary>
    private static Client tranca;
    private static Connector connector;
    private static Numbers numbers;

    private readonly JObject act;
    private readonly List<DrawnNumber> drawn = new List<DrawnNumber>();
    private readonly List<DrawnNumbers> drawnMany = new List<DrawnNumbers>();
    private readonly List<string> texts = new List<string>();
    private string rows = "";
    private Func<Task> late = () => Task.CompletedTask;

    private ErpDriver(JObject act)
    {
        this.act = act;
    }

    private static void Main()
    {
        // ODBC's calls block their threads.
        ThreadPool.SetMinThreads(100, 100);
        try
        {
            string url = Variable("TRANCA_URL"), space = Variable("TRANCA_NAMESPACE");
            Action<Exception> log = error => Console.Error.WriteLine(error.Message);
            if (Variable("ERP_CONNECTOR") == null) tranca = Client.ConnectAsync(url, space, Options()).GetAwaiter().GetResult();
            else connector = new Connector(url, space, Options());
            numbers = (tranca?.NumbersAsync(Take, log) ?? connector.NumbersAsync(Take, log)).GetAwaiter().GetResult();
        }
        catch (Exception error)
        {
            Console.WriteLine(new JObject { ["error"] = CodeOf(error), ["message"] = error.Message }.ToString(Formatting.None));
            return;
        }
        Console.WriteLine("{}");
        var acts = new List<Task>();
        for (var line = Console.ReadLine(); line != null; line = Console.ReadLine())
        {
            var driver = new ErpDriver(JObject.Parse(line));
            acts.RemoveAll(one => one.IsCompleted);
            acts.Add(Task.Run(() => driver.AnswerAsync()));
        }
        Task.WaitAll(acts.ToArray());
        numbers.Dispose();
        tranca?.Dispose();
        connector?.Dispose();
    }

    private async Task AnswerAsync()
    {
        var answer = new JObject { ["id"] = act["id"] };
        try
        {
            await PlayAsync((string)act["form"], act["steps"]);
        }
        catch (Exception error)
        {
            answer["error"] = CodeOf(error);
            answer["message"] = error.Message + " " + error.InnerException?.Message;
        }
        try
        {
            await late();
        }
        catch (Exception error)
        {
            answer["late"] = CodeOf(error);
        }
        answer["numbers"] = new JArray(texts);
        answer["isLost"] = tranca != null && tranca.Remaining <= TimeSpan.Zero;
        Console.WriteLine(answer.ToString(Formatting.None));
    }

    private async Task PlayAsync(string form, JToken steps)
    {
        if (form == "transaction")
        {
            await numbers.TransactionAsync((own, draw) => RunAsync(steps, own.Connection, own));
            return;
        }
        var at = act["at"] == null ? null : Settings((string)act["at"]["port"], (string)act["at"]["database"]);
        DbConnection connection;
        if (at == null) connection = Take();
        else if (!Idle.TryRemove(at, out connection)) connection = Open(new OdbcConnection(at));
        var isWhole = true;
        try
        {
            if (form == "borrowed") await numbers.TransactionAsync(connection, (own, draw) => RunAsync(steps, connection, own));
            else await RunByHandAsync(form, steps, connection);
        }
        catch (Exception error) when (!(error is ApplicationException))
        {
            isWhole = false;
            throw;
        }
        finally
        {
            if (at == null || !isWhole || !Idle.TryAdd(at, connection)) connection.Dispose();
        }
    }

    private async Task RunByHandAsync(string form, JToken steps, DbConnection connection)
    {
        var committed = false;
        try
        {
            using (var transaction = form == "autocommit" ? null : connection.BeginTransaction())
            {
                await RunAsync(steps, connection, transaction);
                if (act["skipsVerify"] == null)
                {
                    foreach (var number in drawn) await number.VerifyAsync();
                    foreach (var many in drawnMany) await many.VerifyAsync();
                }
                transaction?.Commit();
                committed = true;
            }
        }
        finally
        {
            foreach (var number in drawn)
            {
                if (form == "hook") number.SettleLater(committed);
                else await number.SettleAsync(committed);
            }
            foreach (var many in drawnMany)
            {
                if (form == "hook") many.SettleLater(committed);
                else await many.SettleAsync(committed);
            }
        }
    }

    private async Task RunAsync(JToken steps, DbConnection connection, DbTransaction transaction)
    {
        foreach (var step in steps) await StepAsync((string)step[0], step.Last, connection, transaction);
    }

    private async Task StepAsync(string kind, JToken given, DbConnection connection, DbTransaction transaction)
    {
        var counter = act["sequence"];
        Func<Sequence> sequence = () => new Sequence((string)counter["name"]) { Width = (int)counter["width"], Company = (string)counter["company"] };
        var owner = tranca?.Owner("u" + act["id"]) ?? connector.Owner("u" + act["id"]);
        switch (kind)
        {
            case "draw":
                drawn.Add(await numbers.DrawAsync(transaction, owner, sequence()));
                texts.Add(drawn.Last().Text);
                break;
            case "many":
                drawnMany.Add(await numbers.DrawManyAsync(transaction, owner, sequence(), (int)given));
                texts.AddRange(drawnMany.Last().Select(number => number.Text));
                rows = string.Join(", ", drawnMany.Last().Select(number => $"('{number.Text}', {act["id"]})"));
                break;
            case "fail":
                throw new ApplicationException("the user gives up");
            case "sql":
                Execute((string)given, connection, transaction);
                break;
            case "sleep":
                await Task.Delay((int)given);
                break;
            case "try":
                await RunAsync(given, connection, transaction).ContinueWith(done => done.Exception, TaskScheduler.Default);
                break;
            case "savepoint":
                Execute("SAVEPOINT own", connection, transaction);
                try
                {
                    await RunAsync(given, connection, transaction);
                }
                catch
                {
                    Execute("ROLLBACK TO SAVEPOINT own", connection, transaction);
                    throw;
                }
                break;
            case "nested":
                await numbers.TransactionAsync(connection, (own, draw) => RunAsync(given, connection, own));
                break;
            case "batch":
                await RunAsync(given, connection, transaction);
                break;
            case "beside":
                var task = Task.Run(() => RunAsync(given, connection, transaction));
                late = () => task;
                break;
            case "late":
                late = () => RunAsync(given, connection, transaction);
                break;
            default:
                throw new NotSupportedException("step '" + kind + "' is unknown");
        }
    }

    private void Execute(string sql, DbConnection connection, DbTransaction transaction)
    {
        using (var command = connection.CreateCommand())
        {
            command.Transaction = transaction;
            command.CommandText = sql.Replace("{number}", texts.LastOrDefault() ?? "").Replace("{rows}", rows).Replace("{emergency}", "false");
            command.ExecuteNonQuery();
        }
    }

    private static ClientOptions Options()
    {
        var options = new ClientOptions { Name = Variable("ERP_WORKER"), Language = "en", Token = Variable("TRANCA_TOKEN") };
        options.TimeToLive = TimeSpan.FromMilliseconds(Number("ERP_TTL_MS"));
        if (Variable("ERP_GATEWAY_CERT") == null) return options;
        // The authority of the drill is not in the machine's store, so the driver accepts exactly the gateway's certificate.
        var known = Convert.FromBase64String(File.ReadAllText(Variable("ERP_GATEWAY_CERT")).Split(new[] { "-----" }, 0)[2]);
        options.Handler = new HttpClientHandler
        {
            ServerCertificateCustomValidationCallback = (_, shown, chain, errors) => shown.RawData.SequenceEqual(known),
        };
        return options;
    }

    private static string Settings(string port, string database)
    {
        var driver = Variable("ERP_ENGINE") == "mariadb" ? "MariaDB Unicode" : "PostgreSQL Unicode;Protocol=7.4-0";
        return $"Driver={driver};Server={Variable("ERP_HOST")};Port={port};Database={database};"
            + $"Uid={Variable("ERP_USER")};Pwd={Variable("ERP_PASSWORD")}";
    }

    private static DbConnection Take()
    {
        var connection = new OdbcConnection(Settings(Variable("ERP_PORT"), Variable("ERP_DATABASE")));
        var isBack = 0;
        Action giveBack = () =>
        {
            if (Interlocked.Exchange(ref isBack, 1) == 0) Pool.Release();
        };
        connection.Disposed += (sender, nothing) => giveBack();
        connection.StateChange += (sender, change) =>
        {
            if (change.CurrentState == ConnectionState.Closed) giveBack();
        };
        Pool.Wait();
        return Open(connection);
    }

    private static DbConnection Open(DbConnection connection)
    {
        try
        {
            connection.Open();
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    private static string CodeOf(Exception error)
    {
        var known = error as TrancaException ?? error.InnerException as TrancaException;
        return known?.Code ?? (error is ApplicationException ? "failed" : "driver");
    }

    private static int Number(string name)
    {
        return int.Parse(Variable(name), CultureInfo.InvariantCulture);
    }

    private static string Variable(string name)
    {
        return Environment.GetEnvironmentVariable(name);
    }
}
