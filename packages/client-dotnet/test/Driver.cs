using System;
using System.Collections.Concurrent;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Net;
using System.Reflection;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;
using Tranca;

/// <summary>This client as a driver of the client kit (packages/testing/client-kit/README.md).</summary>
internal static class Driver
{
    private static readonly ConcurrentDictionary<long, CancellationTokenSource> Cancelers =
        new ConcurrentDictionary<long, CancellationTokenSource>();
    /// <summary>A <see cref="Held"/> or a <see cref="ReservedNumber"/>, by the id of its request.</summary>
    private static readonly ConcurrentDictionary<long, object> Holdings = new ConcurrentDictionary<long, object>();
    private static Client client;
    private static long sleptMs;

    private static void Main()
    {
        CultureInfo.DefaultThreadCurrentCulture = CultureInfo.CurrentCulture = new CultureInfo("tr-TR");
        JsonConvert.DefaultSettings = () => new JsonSerializerSettings
        {
            ContractResolver = new Capitals(),
            PreserveReferencesHandling = PreserveReferencesHandling.All,
        };
        Replace("Deadline", "WallClock", new Func<DateTime>(() => DateTime.UtcNow.AddMilliseconds(Interlocked.Read(ref sleptMs))));
        for (var line = Console.ReadLine(); line != null; line = Console.ReadLine())
        {
            // It begins on this thread, because the pool may be full.
            _ = AnswerAsync(Read(line));
        }
    }

    internal static void Replace(string type, string field, object value)
    {
        typeof(Client).Assembly.GetType("Tranca." + type).GetField(field, BindingFlags.Static | BindingFlags.NonPublic)
            .SetValue(null, value);
    }

    private sealed class Capitals : DefaultContractResolver
    {
        protected override string ResolvePropertyName(string name)
        {
            return name.ToUpperInvariant();
        }
    }

    private static async Task AnswerAsync(JObject request)
    {
        var id = (long)Take(request, "id");
        var answer = new JObject { ["id"] = id };
        var cancellation = Take(request, "cancelable") == null
            ? CancellationToken.None : (Cancelers[id] = new CancellationTokenSource()).Token;
        try
        {
            answer["ok"] = await PerformAsync(id, (string)Take(request, "op"), request, cancellation);
        }
        catch (NotSupportedException)
        {
            answer["unsupported"] = true;
        }
        catch (OperationCanceledException)
        {
            answer["failed"] = "canceled";
        }
        catch (RefusedException error)
        {
            answer["refused"] = error.Code;
            foreach (var name in new[] { "type", "status", "detail" }) error.Problem.Remove(name);
            answer["detail"] = error.Problem;
        }
        catch (SessionLostException error)
        {
            answer["failed"] = error.Code;
        }
        catch (Exception error)
        {
            answer["failed"] = error.ToString();
        }
        lock (Console.Out) Console.WriteLine(answer.ToString(Formatting.None));
    }

    private static async Task<JObject> PerformAsync(long id, string operation, JObject fields, CancellationToken cancellation)
    {
        switch (operation)
        {
            case "features":
                return new JObject { ["hosts"] = true };
            case "open":
                var hosts = fields["hosts"];
                Func<string, IPAddress[]> resolver = name => hosts[name].Select(one => IPAddress.Parse((string)one)).ToArray();
                if (hosts != null) Replace("Gateways", "Resolver", resolver);
                var options = new ClientOptions
                {
                    Name = (string)fields["client"],
                    TimeToLive = TimeSpan.FromMilliseconds((long)fields["ttlMs"]),
                };
                var addresses = string.Join(",", fields["addresses"].Select(address => (string)address));
                client = await Client.ConnectAsync(addresses, (string)fields["namespace"], options);
                return new JObject { ["parallel"] = true, ["session"] = client.Session, ["hosts"] = true };
            case "cancel":
                Cancelers[(long)fields["request"]].Cancel();
                return new JObject();
            case "busy":
                for (var count = 0; count < 1000; count++) ThreadPool.QueueUserWorkItem(state => Thread.Sleep(Timeout.Infinite));
                return new JObject();
            case "whenLost":
                var lost = new TaskCompletionSource<JObject>();
                if (fields["held"] == null)
                {
                    client.Lost += (sender, nothing) => lost.SetResult(new JObject { ["message"] = client.Loss.Message });
                }
                else Listen(Holdings[(long)fields["held"]], reason => lost.SetResult(new JObject { ["reason"] = reason }));
                return await lost.Task;
            case "hold":
                var held = Holdings[id] = await HoldAsync(fields, cancellation);
                return (held as Held)?.Result ?? new JObject { ["token"] = 0, ["value"] = ((ReservedNumber)held).Value };
            case "isHeld":
                return new JObject { ["held"] = IsHeld(Holdings[(long)fields["held"]]) };
            case "release":
                var given = Holdings[(long)fields["held"]];
                await ((given as Held)?.ReleaseAsync() ?? ((ReservedNumber)given).RollbackAsync());
                return new JObject();
            case "owner.release":
                await client.Owner((string)fields["owner"]).ReleaseAllAsync();
                return new JObject();
            case "sleep":
                Interlocked.Add(ref sleptMs, (long)fields["ms"]);
                return new JObject { ["held"] = new JArray(Holdings.Where(pair => IsHeld(pair.Value)).Select(pair => pair.Key)) };
            case "exit":
                Environment.Exit(0);
                return null;
            case "watch":
                throw new NotSupportedException();
            case "close":
                await client.CloseAsync();
                return new JObject();
            case "sequence.get":
                var scope = fields["scope"];
                return await client.GetAsync(
                    "/v1/ops/sequence.get?name=" + fields["name"] + "&scope.company=" + scope["company"]
                    + "&scope.branch=" + scope["branch"]);
            default:
                return await client.Owner((string)Take(fields, "owner") ?? "main").RequestAsync(operation, fields, cancellation);
        }
    }

    private static async Task<object> HoldAsync(JObject fields, CancellationToken cancellation)
    {
        var owner = client.Owner((string)fields["owner"]);
        var name = (string)fields["name"];
        var wait = TimeSpan.FromMilliseconds((long)fields["waitMs"]);
        switch ((string)fields["kind"])
        {
            case "lock":
                return await owner.LockAsync(new LockOptions { Wait = wait, Reentrant = (bool?)fields["reentrant"] ?? false },
                    cancellation, name);
            case "semaphore":
                return await owner.PermitsAsync(name, 1, 1, wait, cancellation);
            case "code":
                return await owner.HoldCodeAsync(name, cancellation);
            case "license":
                return await owner.LicenseAsync(new { feature = name, user = fields["owner"], idleMs = (long?)fields["idleMs"] },
                    cancellation);
            default:
                var time = fields["ttlMs"] == null ? (TimeSpan?)null : TimeSpan.FromMilliseconds((long)fields["ttlMs"]);
                return await owner.ReserveAsync(new Sequence(name) { ReservationTime = time }, cancellation);
        }
    }

    private static bool IsHeld(object holding)
    {
        return (holding as Held)?.IsHeld ?? ((ReservedNumber)holding).IsHeld;
    }

    private static void Listen(object holding, Action<string> onLost)
    {
        if (holding is Held held) held.Lost.Register(() => onLost(held.LossReason));
        if (holding is ReservedNumber number) number.Lost.Register(() => onLost(number.LossReason));
    }

    private static JToken Take(JObject fields, string name)
    {
        var value = fields[name];
        fields.Remove(name);
        return value;
    }

    /// <summary>Text that looks like a date stays text.</summary>
    private static JObject Read(string line)
    {
        return JObject.Load(new JsonTextReader(new StringReader(line)) { DateParseHandling = DateParseHandling.None });
    }
}
