using System;
using System.Data.Odbc;
using System.Linq;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Tranca;

/// <summary>A test program that does one step for each line of its input, and prints one line as the result.</summary>
internal static class Costs
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static string[] given;
    private static Connector tranca;
    private static Numbers numbers;
    private static Task waiters;

    /// <summary>An HTTP handler that imitates a gateway of 0.6.0, which ignores the header <c>Tranca-Confirm</c>.</summary>
    private sealed class OlderGateway : DelegatingHandler
    {
        internal OlderGateway() : base(new HttpClientHandler())
        {
        }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellation)
        {
            request.Headers.Remove("Tranca-Confirm");
            return base.SendAsync(request, cancellation);
        }
    }

    /// <summary>The arguments are the gateway's URL, the namespace and the database.</summary>
    private static async Task Main(string[] args)
    {
        given = args;
        using (tranca = new Connector(args[0], args[1]))
        using (numbers = await tranca.NumbersAsync(OdbcFactory.Instance, args[2]))
        {
            for (string line; (line = Console.ReadLine()) != null;) Console.WriteLine(await StepAsync(line.Split(' ')));
        }
    }

    private static async Task<object> StepAsync(string[] words)
    {
        switch (words[0])
        {
            case "request":
                await tranca.Seat(4000, "ana").AcquireAsync(Hour);
                return await tranca.WithLockAsync("order/17", held => InvoiceAsync(numbers, int.Parse(words[1])));
            case "confirmations":
                return await ConfirmationsAsync();
            case "seat":
                var seat = await tranca.Seat(4000, words[1]).AcquireAsync(Hour);
                return (seat.LimitedBy ?? "covered") + " " + (seat.LatestEnd > DateTimeOffset.UtcNow);
            case "wait":
                // Without FailFast, only the probe of the waiters themselves can notice a frozen gateway.
                var patient = new Connector(words[1], given[1], new ClientOptions { FailFast = false });
                waiters = Task.WhenAll(Enumerable.Range(0, int.Parse(words[2])).Select(_ => patient.WithLockAsync("busy", held => Task.CompletedTask)));
                return "waiting";
            default:
                await waiters;
                return "served";
        }
    }

    /// <summary>Returns the state of a committed number in each case in which the lock's release does not simply confirm it.</summary>
    private static async Task<string> ConfirmationsAsync()
    {
        var readInside = await tranca.WithLockAsync("a", async held => await StateAsync(await InvoiceAsync(numbers)));

        var committed = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var mayEnd = new TaskCompletionSource<bool>();
        var longWork = tranca.WithLockAsync("a", async held =>
        {
            committed.SetResult(await InvoiceAsync(numbers));
            await mayEnd.Task;
        });
        string duringWork;
        while ((duringWork = await StateAsync(await committed.Task)) == "reserved") await Task.Delay(20);
        mayEnd.SetResult(true);
        await longWork;

        string text = null;
        await Task.WhenAny(tranca.WithLockAsync("a", async held =>
        {
            text = await InvoiceAsync(numbers);
            throw new InvalidOperationException();
        }));
        var afterError = await StateAsync(text);

        var borrowed = await tranca.WithLockAsync(
            "a", async outer => await StateAsync(await tranca.WithLockAsync("a", inner => InvoiceAsync(numbers), within: outer)));

        using (var other = new Connector(given[0], given[1] + "-other"))
        using (var older = new Connector(given[0], given[1], new ClientOptions { Handler = new OlderGateway() }))
        {
            var otherConnector = await StateAsync(await other.WithLockAsync("a", held => InvoiceAsync(numbers)));
            var ofOlder = await older.NumbersAsync(OdbcFactory.Instance, given[2]);
            var olderGateway = await StateAsync(await older.WithLockAsync("a", held => InvoiceAsync(ofOlder)));
            await older.WithLockAsync("a", async held =>
            {
                text = await InvoiceAsync(ofOlder);
                older.Dispose();
            });
            return string.Join(" ", readInside, duringWork, afterError, borrowed, otherConnector, olderGateway, await StateAsync(text));
        }
    }

    private static Task<string> InvoiceAsync(Numbers source, int workMs = 0)
    {
        return source.TransactionAsync(async (transaction, _) =>
        {
            var number = await source.DrawAsync(transaction, "invoice");
            await Task.Delay(workMs);
            return number.Text;
        });
    }

    private static async Task<string> StateAsync(string value)
    {
        var client = await tranca.ClientAsync();
        return (string)(await client.GetAsync("/v1/sequences/invoice/values/" + value))["state"];
    }
}
