using System;
using System.Collections.Generic;
using System.Data.Common;
using System.Data.Odbc;
using System.Globalization;
using System.Linq;
using System.Reflection;
using System.Threading;
using System.Threading.Tasks;
using System.Transactions;
using Tranca;

/// <summary>Numbers inside a transaction, against PostgreSQL: every line that it prints is compared.</summary>
internal static class Invoices
{
    private static string gateway;
    private static string space;
    private static string settings;
    private static Client tranca;
    private static Numbers numbers;
    private static DbConnection connection;
    private static DrawnNumber last;

    private static async Task Main(string[] args)
    {
        // With a decimal comma.
        CultureInfo.DefaultThreadCurrentCulture = CultureInfo.CurrentCulture = new CultureInfo("pt-BR");
        gateway = args[0];
        space = args[1];
        settings = args[2];
        using (tranca = await Client.ConnectAsync(gateway, space))
        using (connection = Open())
        {
            Execute(null, "CREATE TABLE invoice (number text, buyer int UNIQUE DEFERRABLE INITIALLY DEFERRED)");
            var all = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => tranca.NumbersAsync(Open)));
            Console.WriteLine("ids of the database: " + all.Select(one => Hidden(Hidden(Hidden(one, "opening"), "Table"), "Id")).Distinct().Count());
            foreach (var other in all.Skip(1)) other.Dispose();
            numbers = all[0];
            await EndsAsync();
            await FrameworkAsync();
            await LostHoldersAsync();
            await FailedCommitsAsync();
            await BackdatedAsync();
            await PruneAsync();
            Console.WriteLine("invoices: " + Scalar("SELECT string_agg(number, ' ' ORDER BY number) FROM invoice"));
        }
    }

    /// <summary>Reads a field or property that the library does not make public.</summary>
    private static object Hidden(object owner, string name)
    {
        const BindingFlags flags = BindingFlags.Instance | BindingFlags.NonPublic | BindingFlags.GetField | BindingFlags.GetProperty;
        return owner.GetType().InvokeMember(name, flags, null, owner, null);
    }

    private static async Task EndsAsync()
    {
        await SayAsync("commit", await numbers.TransactionAsync(connection, PostAsync));
        await FailsAsync<FormatException>(() => numbers.TransactionAsync(connection, async (transaction, draw) =>
        {
            await PostAsync(transaction, draw);
            throw new FormatException();
        }));
        await SayAsync("error", last);
        var late = await numbers.TransactionAsync(connection, async (transaction, draw) =>
        {
            Execute(transaction, "SAVEPOINT before");
            await PostAsync(transaction, draw);
            Execute(transaction, "ROLLBACK TO before");
            return draw;
        });
        await SayAsync("savepoint", last);
        await FailsAsync<ArgumentException>(() => late(tranca.Owner("ana"), "nf", 6, "01"));
        await FailsAsync<ArgumentException>(() => numbers.DrawAsync(null, tranca.Owner("ana"), new Sequence("nf") { Width = 6, Company = "01" }));
        // As emergency mode leaves it.
        Execute(null, "INSERT INTO tranca_numbers SELECT counter, '000002', -1, 0, 0 FROM tranca_numbers WHERE serial_no = '000001'");
        await SayAsync("passed over", await numbers.TransactionAsync(connection, PostAsync));
    }

    private static async Task FrameworkAsync()
    {
        using (var transaction = connection.BeginTransaction())
        {
            // ERPs fill their fields up with blanks.
            last = await numbers.DrawAsync(transaction, tranca.Owner("ana"), new Sequence("nf") { Width = 6, Company = "01  ", Branch = " " });
            Console.WriteLine("still open: " + await last.SettleAsync());
            transaction.Commit();
        }
        var isEnlisted = false;
        using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            // Mono's scope must end on the thread on which it began.
            tranca.NumbersAsync(() =>
            {
                isEnlisted |= Transaction.Current != null;
                return Open();
            }).Result.Dispose();
        }
        Console.WriteLine("joins an ambient transaction: " + isEnlisted);
        await SayAsync("framework", last);
    }

    private static async Task LostHoldersAsync()
    {
        foreach (var commits in new[] { true, false })
        {
            using (var transaction = connection.BeginTransaction())
            {
                using (var holder = await Client.ConnectAsync(gateway, space))
                {
                    last = await (await holder.NumbersAsync(Open)).DrawAsync(transaction, holder.Owner("ana"), new Sequence("nf") { Width = 6, Company = "01" });
                }
                Console.WriteLine("in doubt while it is open: " + await numbers.SettleDoubtsAsync());
                if (commits) transaction.Commit();
                else transaction.Rollback();
            }
            // Nobody asks for it: the background settles the number.
            while (await StateAsync(last) == "inDoubt") await Task.Delay(50);
            await SayAsync("lost holder", last, settles: commits);
        }
        var lost = last;
        await numbers.TransactionAsync(connection, PostAsync);
        await SayAsync("used by another", lost);
    }

    private static async Task FailedCommitsAsync()
    {
        await FailsAsync<DbException>(() => numbers.TransactionAsync(connection, async (transaction, draw) =>
        {
            Execute(transaction, "INSERT INTO invoice VALUES (NULL, 1), (NULL, 1)");
            await PostAsync(transaction, draw);
        }));
        await SayAsync("refused commit", last);
        using (var breaking = Open())
        {
            // The server commits, and then the connection ends: the program sees a COMMIT that fails.
            await FailsAsync<InvalidOperationException>(() => numbers.TransactionAsync(breaking, async (transaction, draw) =>
            {
                await PostAsync(transaction, draw);
                Execute(transaction, "COMMIT");
                Execute(transaction, "SET application_name = breaking");
                Execute(transaction, "INSERT INTO invoice VALUES (NULL, 2)");
                Scalar("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = 'breaking'");
            }));
        }
        await SayAsync("lost answer", last);
    }

    private static async Task BackdatedAsync()
    {
        var maria = tranca.Owner("maria");
        var yearly = new Sequence("yearly") { Period = "2020", Spec = new { kind = "gapless", width = 6, reset = "year", utcOffsetMinutes = 0 } };
        await FailsAsync<OperationCanceledException>(() => numbers.TransactionAsync(connection, async (transaction, draw) =>
        {
            await numbers.DrawAsync(transaction, maria, yearly);
            await numbers.DrawAsync(transaction, maria, yearly, new CancellationToken(true));
        }));
        var number = await numbers.TransactionAsync(connection, (transaction, draw) => numbers.DrawAsync(transaction, maria, yearly));
        var found = await tranca.GetAsync("/v1/sequences/yearly/values/000001?period=2020");
        Console.WriteLine("after a cancellation: " + number.Text + " of " + number.Period + " " + found["state"]);
    }

    /// <summary>The library prunes once a day, so the test calls the settler itself.</summary>
    private static async Task PruneAsync()
    {
        const BindingFlags hidden = BindingFlags.Instance | BindingFlags.NonPublic;
        Execute(null, "DELETE FROM tranca_numbers WHERE counter NOT LIKE '#%'");
        Execute(null, "INSERT INTO tranca_numbers VALUES ('a', '1', 1, 0, 10), ('a', '2', 2, 2, 10), ('a', '3', -3, 0, 10),"
            + " ('a', '4', 4, 0, 20), ('a', '5', 5, 0, 10), ('b', '1', 6, 0, 10)");
        var rounds = Hidden(Hidden(Hidden(numbers, "opening"), "Settler"), "Rounds");
        await (Task)rounds.GetType().GetMethod("PruneAsync", hidden).Invoke(rounds, new object[] { 20L });
        Console.WriteLine("pruned: " + Scalar(
            "SELECT string_agg(counter || serial_no, ' ' ORDER BY counter, serial_no) FROM tranca_numbers WHERE counter NOT LIKE '#%'"));
    }

    private static async Task<DrawnNumber> PostAsync(DbTransaction transaction, Draw draw)
    {
        last = await draw(tranca.Owner("maria"), "nf", width: 6, company: "01");
        Execute(transaction, "INSERT INTO invoice (number) VALUES ('" + last.Text + "')");
        return last;
    }

    /// <summary>What the holder is told, and what the cluster says.</summary>
    private static async Task SayAsync(string what, DrawnNumber number, bool settles = true)
    {
        var words = new List<string> { what + ":", number.Text };
        if (settles) words.Add((await number.SettleAsync()).ToString());
        words.Add(await StateAsync(number));
        Console.WriteLine(string.Join(" ", words));
    }

    private static async Task<string> StateAsync(DrawnNumber number)
    {
        return (string)(await tranca.GetAsync("/v1/sequences/nf/values/" + number.Value + "?company=01"))["state"];
    }

    private static async Task FailsAsync<T>(Func<Task> work) where T : Exception
    {
        try
        {
            await work();
        }
        catch (T)
        {
            return;
        }
        Console.WriteLine("no " + typeof(T).Name);
    }

    private static DbConnection Open()
    {
        var opened = new OdbcConnection(settings);
        opened.Open();
        return opened;
    }

    private static void Execute(DbTransaction transaction, string sql)
    {
        using (var command = (transaction?.Connection ?? connection).CreateCommand())
        {
            command.Transaction = transaction;
            command.CommandText = sql;
            command.ExecuteNonQuery();
        }
    }

    private static object Scalar(string sql)
    {
        using (var command = connection.CreateCommand())
        {
            command.CommandText = sql;
            return command.ExecuteScalar();
        }
    }
}
