using System;
using System.Collections.Generic;
using System.Data.Common;
using System.Data.Odbc;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Tranca;

/// <summary>Programs that begin and end their transactions themselves, on any engine: every line that it prints is compared.</summary>
internal sealed class OwnTransactions
{
    private const string Plain = "draw";
    private const string Verified = "draw,verify";
    private const string InSavepoint = "SAVEPOINT own,draw,RELEASE SAVEPOINT own";
    private const string Undone = "SAVEPOINT own,draw,ROLLBACK TO SAVEPOINT own";

    private static string[] args;
    private readonly SemaphoreSlim pool;
    private readonly string counter;
    private Client tranca;
    private Numbers numbers;
    private volatile bool isPoolClosed;

    private OwnTransactions(string counter, int size)
    {
        this.counter = counter;
        pool = new SemaphoreSlim(size);
    }

    /// <summary>Arguments: gateway, namespace, the settings of an empty database, and <c>all</c>, <c>exit</c> or <c>afterExit</c>.</summary>
    private static async Task Main(string[] given)
    {
        args = given;
        if (args[3] == "exit") await ExitAsync();
        else if (args[3] == "afterExit") await AfterExitAsync();
        else
        {
            await RunAsync("only", 1, erp => erp.OnlyConnectionAsync());
            await RunAsync("next", 2, erp => erp.NextTransactionAsync());
            await RunAsync("undone", 2, erp => erp.UndoneAfterVerifyAsync());
            await ClosedPoolAsync();
            foreach (var size in new[] { 1, 4 }) await RunAsync("turns" + size, size, erp => erp.RollbacksAsync(false));
            await RunAsync("closing", 4, erp => erp.RollbacksAsync(true));
            await RunAsync("failing", 1, erp => erp.KeepFailingAsync());
        }
    }

    private static async Task RunAsync(string counter, int size, Func<OwnTransactions, Task> work, bool closes = true)
    {
        var erp = new OwnTransactions(counter, size) { tranca = await Client.ConnectAsync(args[0], args[1]) };
        erp.numbers = await erp.tranca.NumbersAsync(erp.Take, error => { });
        await work(erp);
        if (closes) await erp.tranca.CloseAsync();
    }

    private async Task OnlyConnectionAsync()
    {
        using (var connection = Take())
        {
            foreach (var steps in new[] { Verified, Plain, InSavepoint })
            {
                await SayAsync("the only connection", (await PlayAsync(connection, steps))[0], true);
            }
            var both = await PlayAsync(connection, "draw,draw");
            await Task.WhenAll(both.Select(number => number.SettleAsync(true)));
            Console.WriteLine("two at once: " + await StateAsync(both[0].Value) + " " + await StateAsync(both[1].Value));
            using (var transaction = connection.BeginTransaction())
            {
                var many = await numbers.DrawManyAsync(transaction, tranca.Owner("ana"), new Sequence(counter), 3);
                transaction.Commit();
                Console.WriteLine("many: " + await many.SettleAsync(true) + " " + await StateAsync(many[0].Value));
            }
            await SayAsync("rolled back", (await PlayAsync(connection, Plain, false))[0], false);
        }
    }

    private async Task NextTransactionAsync()
    {
        using (var connection = Take())
        using (var other = Open())
        {
            Run(other, null, "CREATE TABLE note (id INT)");
            var number = (await PlayAsync(connection, InSavepoint))[0];
            using (var next = connection.BeginTransaction(System.Data.IsolationLevel.RepeatableRead))
            {
                await SayAsync("in the next transaction", number, true);
                // A read of the library would have fixed the snapshot of the transaction before this row.
                Run(other, null, "INSERT INTO note VALUES (1)");
                Console.WriteLine("its snapshot has rows: " + Run(connection, next, "SELECT COUNT(*) FROM note"));
            }
        }
    }

    private async Task UndoneAfterVerifyAsync()
    {
        using (var connection = Take())
        {
            await SayAsync("undone after verify", (await PlayAsync(connection, "SAVEPOINT own,draw,verify,ROLLBACK TO SAVEPOINT own"))[0], true);
        }
    }

    /// <summary>Each job reports its COMMIT when its pool is closed, so it cannot look for the row.</summary>
    private static async Task ClosedPoolAsync()
    {
        foreach (var steps in new[] { Plain, Undone, InSavepoint })
        {
            await RunAsync("job", 1, async job =>
            {
                DrawnNumber number;
                using (var connection = job.Take()) number = (await job.PlayAsync(connection, steps))[0];
                job.isPoolClosed = true;
                await job.SayAsync("closed pool", number, true);
            });
        }
        await RunAsync("job", 1, async next =>
        {
            await next.numbers.SettleDoubtsAsync();
            Console.WriteLine("the next job: " + await next.StateAsync("02") + " " + await next.StateAsync("03"));
        });
    }

    /// <summary>Every second document fails. A framework may close the connection before it calls its hook.</summary>
    private async Task RollbacksAsync(bool closesFirst)
    {
        var stored = new List<string>();
        for (var turn = 0; turn < 10; turn++)
        {
            var commits = turn % 2 == 1;
            using (var connection = Take())
            {
                var number = (await PlayAsync(connection, Verified, commits))[0];
                if (closesFirst) connection.Close();
                number.SettleLater(commits);
                if (commits) stored.Add(number.Value);
            }
        }
        Console.WriteLine(counter + ": " + string.Join(" ", stored));
    }

    private async Task KeepFailingAsync()
    {
        var drawn = new List<DrawnNumber>();
        using (var connection = Take())
        {
            while (drawn.Count < 4)
            {
                drawn.AddRange(await PlayAsync(connection, Plain, false));
                drawn.Last().SettleLater(false);
            }
        }
        Console.WriteLine("a number keeps failing: " + string.Join(" ", drawn.Select(number => number.Value)));
    }

    /// <summary>The process ends while one number waits for a look, and one for the cluster.</summary>
    private static Task ExitAsync()
    {
        return RunAsync("exit", 2, async erp =>
        {
            using (var connection = erp.Take())
            {
                foreach (var number in await erp.PlayAsync(connection, Verified + ",SAVEPOINT own," + Verified)) number.SettleLater(true);
            }
        }, false);
    }

    /// <summary>This client opens no numbers, so it settles nothing itself.</summary>
    private static async Task AfterExitAsync()
    {
        var erp = new OwnTransactions("exit", 1);
        using (erp.tranca = await Client.ConnectAsync(args[0], args[1]))
        {
            Console.WriteLine(await erp.StateAsync("01") + " " + await erp.StateAsync("02"));
        }
    }

    /// <summary>Runs one transaction. Its steps are statements, <c>draw</c> and <c>verify</c>.</summary>
    private async Task<List<DrawnNumber>> PlayAsync(DbConnection connection, string steps, bool commits = true)
    {
        var drawn = new List<DrawnNumber>();
        using (var transaction = connection.BeginTransaction())
        {
            foreach (var step in steps.Split(','))
            {
                if (step == "draw") drawn.Add(await numbers.DrawAsync(transaction, tranca.Owner("ana"), new Sequence(counter) { Width = 2 }));
                else if (step == "verify") await drawn.Last().VerifyAsync();
                else Run(connection, transaction, step);
            }
            if (commits) transaction.Commit();
        }
        return drawn;
    }

    private async Task SayAsync(string what, DrawnNumber number, bool committed)
    {
        Console.WriteLine(what + ": " + await number.SettleAsync(committed) + " " + await StateAsync(number.Value));
    }

    private async Task<string> StateAsync(string value)
    {
        var found = await tranca.GetAsync("/v1/sequences/" + counter + "/values/" + value);
        return (found["state"] + " " + found["document"]).Trim();
    }

    private DbConnection Take()
    {
        if (isPoolClosed) throw new ObjectDisposedException("pool");
        pool.Wait();
        var connection = Open();
        connection.Disposed += (sender, nothing) => pool.Release();
        return connection;
    }

    private static DbConnection Open()
    {
        // Without the last setting, PostgreSQL's driver puts a savepoint around each statement.
        var connection = new OdbcConnection(args[2] + ";Protocol=7.4-1");
        connection.Open();
        return connection;
    }

    private static object Run(DbConnection connection, DbTransaction transaction, string sql)
    {
        using (var command = connection.CreateCommand())
        {
            command.Transaction = transaction;
            command.CommandText = sql;
            return command.ExecuteScalar();
        }
    }
}
