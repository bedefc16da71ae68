using System;
using System.Collections.Concurrent;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Tranca;

/// <summary>This client as a driver of generated programs (packages/testing/client-kit/README.md). An instance plays one program.</summary>
internal sealed class Programs
{
    private readonly ConcurrentDictionary<string, Connector> clients = new ConcurrentDictionary<string, Connector>();
    /// <summary>A <see cref="Held"/> or a <see cref="ReservedNumber"/>.</summary>
    private readonly ConcurrentDictionary<long, object> handles = new ConcurrentDictionary<long, object>();
    /// <summary>The locks that a later request may pass as <c>within</c>.</summary>
    private readonly ConcurrentDictionary<long, LockScope> locks = new ConcurrentDictionary<long, LockScope>();
    private readonly ConcurrentDictionary<long, CancellationTokenSource> cancelers = new ConcurrentDictionary<long, CancellationTokenSource>();
    private readonly ConcurrentDictionary<string, Inbox> tasks = new ConcurrentDictionary<string, Inbox>();

    /// <summary>An error of the program itself.</summary>
    private sealed class Thrown : Exception
    {
    }

    private sealed class Inbox
    {
        private readonly ConcurrentQueue<JObject> requests = new ConcurrentQueue<JObject>();
        private readonly SemaphoreSlim count = new SemaphoreSlim(0);

        internal void Add(JObject request)
        {
            requests.Enqueue(request);
            count.Release();
        }

        internal async Task<JObject> NextAsync()
        {
            await count.WaitAsync();
            JObject request;
            requests.TryDequeue(out request);
            return request;
        }
    }

    private static void Main()
    {
        var program = new Programs();
        for (var line = Console.ReadLine(); line != null; line = Console.ReadLine())
        {
            var request = JObject.Parse(line);
            if ((string)request["op"] != "begin") program.Accept(request);
            else
            {
                program = new Programs();
                Answer(request, "ok", new { fixedOrder = true, forks = true });
            }
        }
    }

    private void Accept(JObject request)
    {
        if ((string)request["op"] == "take") cancelers[(long)request["handle"]] = new CancellationTokenSource();
        if (request["task"] == null) Task.Run(() => AnswerAsync(request));
        else tasks.GetOrAdd((string)request["task"], name => StartTask()).Add(request);
    }

    private Inbox StartTask()
    {
        var inbox = new Inbox();
        Task.Run(() => ServeAsync(inbox));
        return inbox;
    }

    private async Task AnswerAsync(JObject request)
    {
        try
        {
            Answer(request, "ok", await PerformAsync(request));
        }
        catch (Exception error)
        {
            Fail(request, error);
        }
    }

    private async Task<object> PerformAsync(JObject request)
    {
        object handle;
        handles.TryGetValue((long?)request["handle"] ?? 0, out handle);
        switch ((string)request["op"])
        {
            case "open":
                var options = new ClientOptions { TimeToLive = TimeSpan.FromMilliseconds((long)request["ttlMs"]) };
                var client = new Connector(string.Join(",", Texts(request["addresses"])), (string)request["namespace"], options);
                clients[(string)request["client"]] = client;
                await client.ClientAsync();
                break;
            case "held":
                var held = handles.Where(pair => (pair.Value as Held)?.IsHeld ?? ((ReservedNumber)pair.Value).IsHeld);
                return new { held = held.Select(pair => pair.Key).ToArray() };
            case "next":
                return new { value = await OwnerOf(request).NextAsync(SequenceOf(request)) };
            case "cancel":
                cancelers[(long)request["handle"]].Cancel();
                break;
            case "release":
                var number = handle as ReservedNumber;
                if (number != null) await ((bool)request["confirm"] ? number.ConfirmAsync() : number.RollbackAsync());
                else await ((Held)handle).ReleaseAsync();
                break;
            case "downgrade":
                await ((Held)handle).DowngradeAsync();
                break;
            case "releaseOwner":
                await OwnerOf(request).ReleaseAllAsync();
                break;
            default:
                await clients[(string)request["client"]].CloseAsync();
                break;
        }
        return new JObject();
    }

    /// <summary>Returns the `leave` of the block that it runs in.</summary>
    private async Task<JObject> ServeAsync(Inbox inbox)
    {
        while (true)
        {
            var request = await inbox.NextAsync();
            if ((string)request["op"] == "leave") return request;
            if ((string)request["op"] == "fork")
            {
                tasks[(string)request["child"]] = StartTask();
                Answer(request, "ok", new JObject());
                continue;
            }
            var last = request;
            var id = (long)request["handle"];
            try
            {
                if ((string)request["kind"] == "number")
                {
                    var number = await OwnerOf(request).ReserveAsync(SequenceOf(request), cancelers[id].Token);
                    handles[id] = number;
                    Answer(request, "ok", new { value = number.Value });
                    continue;
                }
                if ((bool)request["block"] && (string)request["kind"] == "lock")
                {
                    await WithLockAsync(request, cancelers[id].Token, async token =>
                    {
                        Answer(request, "ok", new { token });
                        last = await ServeAsync(inbox);
                        if ((bool)last["throws"]) throw new Thrown();
                    });
                    Answer(last, "ok", new JObject());
                    continue;
                }
                var held = await TakeAsync(request, cancelers[id].Token);
                handles[id] = held;
                locks[id] = held;
                Answer(request, "ok", new { token = held.Token });
                if (!(bool)request["block"]) continue;
                using (held)
                {
                    last = await ServeAsync(inbox);
                    if ((bool)last["throws"]) throw new Thrown();
                }
                Answer(last, "ok", new JObject());
            }
            catch (Exception error)
            {
                Fail(last, error);
            }
        }
    }

    /// <summary>
    /// Runs the work under the locks that the test's request names. It uses <c>WithLockAsync</c> of the request's owner, or
    /// that of the connector if the request names no owner. The work gets the fencing token.
    /// </summary>
    private Task WithLockAsync(JObject request, CancellationToken cancellation, Func<long, Task> work)
    {
        var names = Texts(request["names"]);
        var id = (long)request["handle"];
        var options = OptionsOf(request);
        Func<LockScope, Task> keep = scope => work((locks[id] = scope).Token);
        if (request["owner"] != null)
        {
            return OwnerOf(request).WithLockAsync(options, held => keep((Held)(handles[id] = held)), cancellation, names);
        }
        return clients[(string)request["client"]]
            .WithLockAsync(names, keep, (string)request["user"], options.Wait, options.Shared, cancellation, options.Within);
    }

    private LockOptions OptionsOf(JObject request)
    {
        var within = request["within"];
        return new LockOptions
        {
            Wait = TimeSpan.FromMilliseconds((long?)request["waitMs"] ?? -1),
            Shared = (string)request["mode"] == "shared",
            Reentrant = (bool?)request["reentrant"] == true,
            Within = within == null ? null : within.Type == JTokenType.Null ? LockScope.None : locks[(long)within],
        };
    }

    private Task<Held> TakeAsync(JObject request, CancellationToken cancellation)
    {
        var owner = OwnerOf(request);
        var name = (string)request["name"];
        var wait = TimeSpan.FromMilliseconds((long)request["waitMs"]);
        switch ((string)request["kind"])
        {
            case "lock":
                return owner.LockAsync(OptionsOf(request), cancellation, Texts(request["names"]));
            case "code":
                return owner.HoldCodeAsync(name, cancellation);
            case "permits":
                return owner.PermitsAsync(name, (int)request["count"], (int)request["total"], wait, cancellation);
            default:
                var fields = new { product = request["product"], user = request["user"], @group = request["group"], units = request["units"], waitMs = request["waitMs"] };
                return owner.LicenseAsync(fields, cancellation);
        }
    }

    private Owner OwnerOf(JObject request)
    {
        return clients[(string)request["client"]].Owner((string)request["owner"]);
    }

    private static Sequence SequenceOf(JObject request)
    {
        return new Sequence((string)request["name"]) { Spec = request["spec"] };
    }

    private static string[] Texts(JToken list)
    {
        return list.Select(one => (string)one).ToArray();
    }

    private static void Fail(JObject request, Exception error)
    {
        var code = (error as TrancaException)?.Code ?? error.ToString();
        if (error is Thrown) code = "thrown";
        if (error is OperationCanceledException) code = "canceled";
        if (error is ArgumentException) code = "invalid";
        Answer(request, "failed", code);
    }

    private static void Answer(JObject request, string kind, object result)
    {
        Console.WriteLine(new JObject { ["id"] = request["id"], [kind] = JToken.FromObject(result) }.ToString(Formatting.None));
    }
}
