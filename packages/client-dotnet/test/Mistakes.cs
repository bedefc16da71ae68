using System;
using System.Data.Common;
using System.Data.Odbc;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using System.Threading;
using System.Threading.Tasks;
using Tranca;

/// <summary>What a careless application does to its numbers, on any engine: every line that it prints is compared.</summary>
internal static class Mistakes
{
    private static Client tranca;
    private static Numbers numbers;
    private static string settings;
    private static DrawnNumber last;

    /// <summary>Arguments: gateway, namespace, the settings of two empty databases.</summary>
    private static async Task Main(string[] args)
    {
        settings = args[2];
        var report = new StringWriter();
        var isRight = await DatabaseCheck.RunAsync(OdbcFactory.Instance, settings, report);
        var lines = report.ToString().Trim().Split('\n');
        Console.WriteLine("check: " + isRight + ", " + lines.Count(line => line.StartsWith("ok")) + " ok");
        foreach (var line in lines.Skip(1).Where(line => !line.StartsWith("ok"))) Console.WriteLine(line);
        using (tranca = await Client.ConnectAsync(args[0], args[1]))
        using (numbers = await tranca.NumbersAsync(OdbcFactory.Instance, settings))
        {
            await SayAsync("commit", () => numbers.TransactionAsync((transaction, draw) => DrawAsync(transaction)));
            await SayAsync("nested", () => numbers.TransactionAsync(async (transaction, draw) =>
            {
                await DrawAsync(transaction);
                await numbers.TransactionAsync((inner, drawAgain) => Task.CompletedTask);
            }));
            await OpenTransactionAsync(args[0], args[1]);
            await OneConnectionAsync();
            await DownAtStartAsync();
            await CopyAsync(args[3]);
            await DroppedTableAsync();
        }
    }

    private static async Task OpenTransactionAsync(string gateway, string space)
    {
        using (var connection = Open(settings))
        using (var transaction = connection.BeginTransaction())
        {
            using (var holder = await Client.ConnectAsync(gateway, space))
            {
                var own = await holder.NumbersAsync(OdbcFactory.Instance, settings);
                last = await own.DrawAsync(transaction, holder.Owner("ana"), new Sequence("nf") { Width = 6 });
            }
            await SayAsync("still open", numbers.SettleDoubtsAsync);
            Console.WriteLine("shared: " + await CodeAsync(() => tranca.NumbersAsync(() => connection)) + ", " + connection.State);
            transaction.Rollback();
        }
        await SayAsync("then rolled back", numbers.SettleDoubtsAsync);
    }

    /// <summary>A hook of a framework settles while it holds the only connection.</summary>
    private static async Task OneConnectionAsync()
    {
        var pool = new SemaphoreSlim(1);
        Func<DbConnection> take = () =>
        {
            pool.Wait();
            var taken = Open(settings);
            taken.Disposed += (sender, nothing) => pool.Release();
            return taken;
        };
        using (var narrow = await tranca.NumbersAsync(take))
        {
            using (var connection = take())
            using (var transaction = connection.BeginTransaction())
            {
                last = await narrow.DrawAsync(transaction, tranca.Owner("ana"), new Sequence("nf") { Width = 6 });
                transaction.Commit();
                Console.WriteLine("without a connection: " + await last.SettleAsync());
            }
            await SayAsync("with one", async () =>
            {
                while (await StateAsync() != "confirmed") await Task.Delay(20);
            });
        }
    }

    private static async Task DownAtStartAsync()
    {
        var free = new TcpListener(IPAddress.Loopback, 0);
        free.Start();
        var present = Regex.Replace(settings, @"(?i)port=\d+", "Port=" + ((IPEndPoint)free.LocalEndpoint).Port);
        free.Stop();
        var isLogged = false;
        using (var early = await tranca.NumbersAsync(() => new OdbcConnection(present), error => isLogged = true))
        {
            Func<Task> draw = () => early.TransactionAsync((transaction, _) => early.DrawAsync(transaction, "early"));
            var whileDown = (await Task.WhenAny(draw())).Exception?.InnerException.GetType().Name;
            present = settings;
            Console.WriteLine("down at the start: " + isLogged + " " + whileDown + " " + await CodeAsync(draw));
        }
    }

    private static async Task CopyAsync(string other)
    {
        (await tranca.NumbersAsync(OdbcFactory.Instance, other)).Dispose();
        using (var connection = Open(other))
        {
            var code = await CodeAsync(() => numbers.TransactionAsync(connection, (transaction, draw) => DrawAsync(transaction)));
            Console.WriteLine("another database: " + code);
            Execute(connection, null, "UPDATE tranca_numbers SET serial_no = 'original' WHERE counter = '#catalog'");
            Func<Task> open = async () => (await tranca.NumbersAsync(OdbcFactory.Instance, other)).Dispose();
            Console.WriteLine("a copy: " + await CodeAsync(open));
            Execute(connection, null, "DELETE FROM tranca_numbers WHERE counter IN ('#server', '#catalog', '#schema')");
            Console.WriteLine("moved: " + await CodeAsync(open));
        }
    }

    private static async Task DroppedTableAsync()
    {
        using (var connection = Open(settings)) Execute(connection, null, "DROP TABLE tranca_numbers");
        var failure = await numbers.TransactionAsync((transaction, draw) => draw(tranca.Owner("ana"), "bills", 6))
            .ContinueWith(task => task.Exception.InnerException);
        var state = (await tranca.GetAsync("/v1/sequences/bills/values/000001"))["state"];
        Console.WriteLine("no table: " + failure.GetType().Name + " " + state);
    }

    private static async Task DrawAsync(DbTransaction transaction)
    {
        last = await numbers.DrawAsync(transaction, tranca.Owner("maria"), new Sequence("nf") { Width = 6 });
    }

    private static async Task SayAsync(string what, Func<Task> work)
    {
        var code = await CodeAsync(work);
        Console.WriteLine(what + ": " + code + " " + last.Text + " " + await StateAsync());
    }

    private static async Task<string> StateAsync()
    {
        return (string)(await tranca.GetAsync("/v1/sequences/nf/values/" + last.Value))["state"];
    }

    private static async Task<string> CodeAsync(Func<Task> work)
    {
        try
        {
            await work();
            return "done";
        }
        catch (TrancaException error)
        {
            return error.Code;
        }
    }

    private static DbConnection Open(string where)
    {
        var opened = new OdbcConnection(where);
        opened.Open();
        return opened;
    }

    private static void Execute(DbConnection connection, DbTransaction transaction, string sql)
    {
        using (var command = connection.CreateCommand())
        {
            command.Transaction = transaction;
            command.CommandText = sql;
            command.ExecuteNonQuery();
        }
    }
}
