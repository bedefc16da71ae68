using System;
using System.Collections.Concurrent;
using System.Globalization;
using System.IO;
using System.Linq;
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
    private static Client client;

    private static void Main()
    {
        CultureInfo.DefaultThreadCurrentCulture = CultureInfo.CurrentCulture = new CultureInfo("tr-TR");
        JsonConvert.DefaultSettings = () => new JsonSerializerSettings
        {
            ContractResolver = new Capitals(),
            PreserveReferencesHandling = PreserveReferencesHandling.All,
        };
        for (var line = Console.ReadLine(); line != null; line = Console.ReadLine())
        {
            // It begins on this thread, because the pool may be full.
            _ = AnswerAsync(Read(line));
        }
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
        var cancellation = Take(request, "cancelable") == null ? CancellationToken.None : (Cancelers[id] = new CancellationTokenSource()).Token;
        try
        {
            answer["ok"] = await PerformAsync((string)Take(request, "op"), request, cancellation);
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

    private static async Task<JObject> PerformAsync(string operation, JObject fields, CancellationToken cancellation)
    {
        switch (operation)
        {
            case "open":
                var options = new ClientOptions
                {
                    Name = (string)fields["client"],
                    TimeToLive = TimeSpan.FromMilliseconds((long)fields["ttlMs"]),
                };
                var addresses = string.Join(",", fields["addresses"].Select(address => (string)address));
                client = await Client.ConnectAsync(addresses, (string)fields["namespace"], options);
                return new JObject { ["parallel"] = true, ["session"] = client.Session };
            case "cancel":
                Cancelers[(long)fields["request"]].Cancel();
                return new JObject();
            case "busy":
                for (var count = 0; count < 1000; count++) ThreadPool.QueueUserWorkItem(state => Thread.Sleep(Timeout.Infinite));
                return new JObject();
            case "whenLost":
                var lost = new TaskCompletionSource<JObject>();
                client.Lost += (sender, nothing) => lost.SetResult(new JObject());
                return await lost.Task;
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
