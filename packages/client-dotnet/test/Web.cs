using System;
using System.Collections.Generic;
using System.Data.Common;
using System.Data.Odbc;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Tranca;

/// <summary>
/// A test program that makes the calls of a web application with two servers. The test compares every line that it prints.
/// </summary>
internal static class Web
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly Func<LockScope, Task> Nothing = scope => Task.CompletedTask;
    private static Connector one;
    private static Connector two;

    /// <summary>
    /// An HTTP handler between the client and the gateway. It answers a request itself if <see cref="Answer"/> returns a
    /// response, and otherwise forwards the request.
    /// </summary>
    private sealed class Between : DelegatingHandler
    {
        internal volatile Func<string, string, HttpResponseMessage> Answer;
        /// <summary>
        /// A callback that delays responses. It gets the path of each request that the gateway has answered, and the client
        /// gets the response only when the returned task has ended.
        /// </summary>
        internal volatile Func<string, Task> Delay = path => Task.CompletedTask;

        internal Between() : base(new HttpClientHandler())
        {
        }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellation)
        {
            var body = request.Content == null ? "" : await request.Content.ReadAsStringAsync();
            var own = Answer?.Invoke(request.RequestUri.AbsolutePath, body);
            if (own != null) return own;
            var answer = await base.SendAsync(request, cancellation);
            await Delay(request.RequestUri.AbsolutePath);
            return answer;
        }
    }

    /// <summary>Runs the program. The arguments are the gateway's URL, the namespace and the database.</summary>
    private static async Task Main(string[] args)
    {
        Func<ClientOptions, Connector> open = options => new Connector(args[0], args[1], options);
        using (one = open(null))
        using (two = open(null))
        using (var numbers = await one.NumbersAsync(OdbcFactory.Instance, args[2]))
        {
            await SeatsAsync(open(null));
            await InvoicesAsync(numbers);
            await CrossedLocksAsync();
            await QueuedLocksAsync();
            await LatePermitsAsync(open);
            await RefusalsAsync(open);
            await OutageAsync(open);
        }
    }

    private static async Task SeatsAsync(Connector deployed)
    {
        var first = await deployed.Seat(4000, "ana", "sales").AcquireAsync(Hour);
        await deployed.CloseAsync();
        var again = await one.Seat(4000, "ana", "sales").AcquireAsync(Hour);
        var seat = two.Seat(new { product = 4000, user = "ana", @group = "sales", about = new { } });
        Print("a seat", first.IsNew, again.IsNew, (long)first.Result["grant"] == (long)again.Result["grant"], again.IsEmergency);
        Print("signed out", await seat.ReleaseAsync(), await seat.ReleaseAsync(), await CodeAsync(seat.AcquireAsync(TimeSpan.Zero)));
    }

    private static async Task InvoicesAsync(Numbers numbers)
    {
        Func<Func<DbTransaction, Task<DrawnNumber>>, Task<string>> post =
            draw => numbers.TransactionAsync(async (transaction, _) => (await draw(transaction)).Text);
        string invoice = null;
        var clicks = await Task.WhenAll(new[] { one, one, two, one, two }.Select(server => server.WithLockAsync("order/1",
            async scope => invoice = invoice ?? await post(transaction => numbers.DrawAsync(transaction, "invoice")))));
        Print("double clicks", clicks.Distinct().ToArray<object>());
        var partial = new Sequence("note") { Spec = new { width = 3 } };
        Print("draws",
            await post(transaction => numbers.DrawAsync(transaction, "invoice")),
            await post(transaction => numbers.DrawAsync(transaction, "invoice", company: "02")),
            await post(transaction => numbers.DrawAsync(transaction, partial)),
            await post(transaction => numbers.DrawAsync(transaction, "note")),
            await numbers.TransactionAsync(async (transaction, _) => (await numbers.DrawManyAsync(transaction, new Sequence("label"), 3)).Last().Text),
            await CodeAsync(post(transaction => numbers.DrawAsync(transaction, new Sequence("note") { Spec = new { width = 4 } }))));
    }

    /// <summary>
    /// Tests a wait that looks like a deadlock and is none. Each of two servers has one owner. One task of that owner holds a
    /// lock, and another task waits for the other server's lock.
    /// </summary>
    private static async Task CrossedLocksAsync()
    {
        var mayEnd = NewSignal();
        Func<Connector, string, Task> hold = (server, name) =>
            server.Owner("app").WithLockAsync(new LockOptions(), held => mayEnd.Task, CancellationToken.None, name);
        var tasks = new List<Task> { hold(one, "x"), hold(two, "y") };
        await UntilAsync(async () => await HoldersAsync("x") + await HoldersAsync("y") == 2);
        tasks.AddRange(new[] { hold(one, "y"), hold(two, "x") });
        await UntilAsync(async () => tasks.Any(task => task.IsCompleted) || await QueuedAsync("x") + await QueuedAsync("y") == 2);
        // A third task of the second server asks for "x" with a short time limit.
        var brief = new LockOptions { Wait = TimeSpan.FromMilliseconds(50) };
        var ofWorker = await CodeAsync(two.Owner("app").WithLockAsync(brief, held => Task.CompletedTask, CancellationToken.None, "x"));
        mayEnd.SetResult(true);
        Print("one lock for each task", await CodeAsync(Task.WhenAll(tasks)));
        Print("a worker's time limit", ofWorker);
    }

    /// <summary>
    /// Tests that a task that holds a lock may overtake queued requests. Ana's first task holds A. Bia waits for A and B, and
    /// Ana's second task waits for B behind Bia. The first task then asks for B, and must get it first.
    /// </summary>
    private static async Task QueuedLocksAsync()
    {
        var options = new LockOptions { Wait = TimeSpan.FromMinutes(1) };
        var ana = one.Owner("ana");
        Func<Held, Task> nothing = held => Task.CompletedTask;
        var mayGoOn = NewSignal();
        var first = ana.WithLockAsync(options, async held =>
        {
            await mayGoOn.Task;
            await ana.WithLockAsync(options, nothing, CancellationToken.None, "B");
        }, CancellationToken.None, "A");
        await UntilAsync(async () => await HoldersAsync("A") == 1);
        var list = one.Owner("bia").WithLockAsync(options, nothing, CancellationToken.None, "A", "B");
        await UntilAsync(async () => await QueuedAsync("B") == 1);
        var second = ana.WithLockAsync(options, nothing, CancellationToken.None, "B");
        await UntilAsync(async () => await QueuedAsync("B") == 2);
        mayGoOn.SetResult(true);
        Print("a fixed order", await CodeAsync(Task.WhenAll(first, list, second)));
    }

    /// <summary>
    /// Tests a late answer. The answer that grants Ana's first semaphore permit arrives only after she has released
    /// everything and acquired a new permit.
    /// </summary>
    private static async Task LatePermitsAsync(Func<ClientOptions, Connector> open)
    {
        var isGranted = NewSignal();
        var mayArrive = NewSignal();
        var between = new Between
        {
            Delay = path => path == "/v1/ops/semaphore.acquire" && isGranted.TrySetResult(true) ? mayArrive.Task : Task.CompletedTask,
        };
        using (var server = open(new ClientOptions { Handler = between }))
        {
            Func<string, Task<Held>> take = owner => server.Owner(owner).PermitsAsync("printer", 1, 1, TimeSpan.Zero);
            var earlier = take("ana");
            await isGranted.Task;
            await server.Owner("ana").ReleaseAllAsync();
            var later = await take("ana");
            mayArrive.SetResult(true);
            var late = await earlier;
            Print("late permits", late.IsHeld, await CodeAsync(late.ReleaseAsync()), later.IsHeld, await CodeAsync(take("bia")));
        }
    }

    private static async Task RefusalsAsync(Func<ClientOptions, Connector> open)
    {
        var between = new Between { Answer = (path, body) => Problem(503, "noLeader") };
        var options = new ClientOptions { Handler = between, Patience = TimeSpan.FromMilliseconds(200) };
        using (var fast = open(options))
        using (var patient = open(new ClientOptions { Handler = between, FailFast = false, Patience = options.Patience }))
        {
            using (var held = await fast.Owner("ana").LockAsync())
            {
                await held.DowngradeAsync();
                Print("no names, no session", held.IsHeld, held.Token, await fast.WithLockAsync(new string[0], scope => Task.FromResult(scope.IsHeld)));
            }
            foreach (var server in new[] { fast, patient })
            {
                var waited = await TryAsync(server, "e");
                var next = server.Seat(4000, "ana").ReleaseAsync();
                Print("an outage", waited, next.IsCompleted ? "at once" : "waits", await CodeAsync(next));
            }

            // Imitate an older gateway, which knows neither license seats nor the fields `call` and `reuse`.
            between.Answer = (path, body) =>
                path.Contains("seat") ? Problem(404, "notFound") : body.Contains("\"call\"") ? Problem(400, "invalid", "call", "field")
                : body.Contains("\"reuse\"") ? Problem(400, "invalid", "reuse", "field") : null;
            await UntilAsync(() => Task.FromResult(fast.IsConnected));
            var tooNew = fast.WithLockAsync("e", Nothing);
            Print("an older gateway", await CodeAsync(tooNew), tooNew.Exception.InnerException.Message.EndsWith("tranca upgrade check"),
                await CodeAsync(fast.Seat(4000, "ana").AcquireAsync(Hour)),
                await CodeAsync(fast.Owner("ana").ReserveAsync(new Sequence("nf") { Reuse = true })));
            between.Answer = null;
            var locks = new[] { new { name = "e" } };
            Print("the program's own mistakes", await CodeAsync(fast.Owner("ana").RequestAsync("lock.acquire", new { locks, hints = 7 })),
                await CodeAsync(fast.Owner("ana").RequestAsync("lock.acquire", new { locks, hint = 7 })),
                await CodeAsync(fast.Owner("ana").RequestAsync("seat.take", new { })));

            between.Answer = (path, body) => path != "/v1/sessions" ? null : Problem(503, "busy", body.Contains("\"lease\"") ? "leases" : "sessions");
            using (var refused = open(new ClientOptions { Handler = between, Patience = TimeSpan.FromSeconds(1) }))
            {
                var opening = refused.ClientAsync();
                var code = await CodeAsync(opening);
                var message = opening.Exception.InnerException.Message;
                Print("too many", code, message.StartsWith("No session was opened") && message.EndsWith("limit of 7 sessions"));
                Print("too many leases", await CodeAsync(fast.LockLease("f").TryAcquireAsync(Hour)));
                between.Answer = (path, body) => null;
                await UntilAsync(() => Task.FromResult(refused.IsConnected));
                Print("room again", await CodeAsync(refused.ClientAsync()));
            }
        }
    }

    /// <summary>
    /// Tests an outage in which the cluster stops answering while the session is alive, and later answers again.
    /// </summary>
    private static async Task OutageAsync(Func<ClientOptions, Connector> open)
    {
        var between = new Between();
        using (var fast = open(new ClientOptions { Handler = between, Patience = TimeSpan.FromMilliseconds(200) }))
        {
            await UntilAsync(() => Task.FromResult(fast.IsConnected));
            var held = await fast.Owner("ana").LockAsync("g");
            var busy = await CodeAsync(fast.WithLockAsync("g", Nothing, wait: TimeSpan.FromSeconds(4.2)));
            // Begin the outage right after the cluster has executed `lock.lease`, and drop the answer to that request.
            var isDown = NewSignal();
            between.Delay = path =>
            {
                if (path != "/v1/ops/lock.lease" || isDown.Task.IsCompleted) return Task.CompletedTask;
                between.Answer = (anyPath, body) => Problem(503, "noLeader");
                isDown.SetResult(true);
                throw new HttpRequestException("the test has cut the connection");
            };
            var lease = fast.LockLease("j").AcquireAsync(Hour);
            await isDown.Task;
            var released = held.ReleaseAsync();
            var waited = await Task.WhenAll(TryAsync(fast, "h"), CodeAsync(fast.Seat(4000, "ana").ReleaseAsync()));
            var next = fast.WithLockAsync("h", Nothing);
            Print("an outage in a session", busy, waited[0], waited[1], next.IsCompleted ? "at once" : "waits", await CodeAsync(next));
            between.Answer = null;
            await UntilAsync(async () => await TryAsync(fast, "i") == "ok");
            Print("the cluster is back", await CodeAsync(released), await CodeAsync(fast.WithLockAsync(new[] { "g", "h" }, Nothing)));
            Print("a lease across the outage", await CodeAsync(lease), await TryAsync(fast, "j"));
        }
    }

    private static HttpResponseMessage Problem(int status, string type, string field = "", string expected = "")
    {
        var problem = Newtonsoft.Json.JsonConvert.SerializeObject(new { type, field, max = 7, expectation = new { code = expected } });
        return new HttpResponseMessage((HttpStatusCode)status) { Content = new StringContent(problem) };
    }

    private static async Task<int> HoldersAsync(string name)
    {
        return (await (await one.ClientAsync()).GetAsync("/v1/ops/lock.get?name=" + name))["holders"].Count();
    }

    private static async Task<int> QueuedAsync(string name)
    {
        return (await (await one.ClientAsync()).GetAsync("/v1/ops/lock.get?name=" + name))["queue"].Count();
    }

    private static Task<string> TryAsync(Connector server, string name)
    {
        return CodeAsync(server.WithLockAsync(name, Nothing, wait: TimeSpan.Zero));
    }

    private static TaskCompletionSource<bool> NewSignal()
    {
        return new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private static async Task UntilAsync(Func<Task<bool>> isDone)
    {
        while (!await isDone()) await Task.Delay(20);
    }

    private static void Print(string label, params object[] values)
    {
        Console.WriteLine(label + ": " + string.Join(" ", values));
    }

    private static async Task<string> CodeAsync(Task call)
    {
        try
        {
            await call;
            return "ok";
        }
        catch (Exception error) when (error is TrancaException || error is ArgumentException)
        {
            return (error as TrancaException)?.Code ?? "argument";
        }
    }
}

/// <summary>A program that holds a lock, and returns from Main at the end of its input without closing its client.</summary>
internal static class LeftOpen
{
    /// <summary>Runs the program. The arguments are the gateway's URL and the namespace.</summary>
    private static void Main(string[] args)
    {
        new Connector(args[0], args[1]).Owner("ana").LockAsync("a").Wait();
        Console.ReadLine();
    }
}

/// <summary>
/// A program that acts as the test of an application: it starts a member with its own products, and changes the date.
/// </summary>
internal static class NewYear
{
    private static async Task Main()
    {
        using (var empty = new EmptyNamespace(new Dictionary<int, int> { [4010] = 1 }, new DateTime(2020, 12, 31)))
        using (var tranca = new Connector(empty.Gateway, empty.Name))
        {
            await tranca.Seat(4010, "ana", "sales").AcquireAsync(TimeSpan.FromHours(1));
            var refused = tranca.Seat(4010, "bia", "sales").AcquireAsync(TimeSpan.FromHours(1));
            await Task.WhenAny(refused);
            var yearly = new Sequence("nf") { Spec = new { kind = "gapless", width = 6, reset = "year", utcOffsetMinutes = 0 } };
            var before = await tranca.Owner("ana").ReserveAsync(yearly);
            empty.SetDate(new DateTime(2021, 1, 1));
            var after = await tranca.Owner("ana").ReserveAsync(yearly);
            Console.WriteLine(((RefusedException)refused.Exception.InnerException).Code + " " + before.Period + " " + after.Period);
        }
    }
}
