using System;
using System.Linq;
using System.Threading.Tasks;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Tranca;

/// <summary>This client as a driver of the client kit (packages/testing/client-kit/README.md).</summary>
internal static class Driver
{
    private static Client client;

    private static void Main()
    {
        for (var line = Console.ReadLine(); line != null; line = Console.ReadLine())
        {
            var request = Read(line);
            Task.Run(() => AnswerAsync(request));
        }
    }

    private static async Task AnswerAsync(JObject request)
    {
        var answer = new JObject { ["id"] = Take(request, "id") };
        try
        {
            answer["ok"] = await PerformAsync((string)Take(request, "op"), request);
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

    private static async Task<JObject> PerformAsync(string operation, JObject fields)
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
            case "close":
                await client.CloseAsync();
                return new JObject();
            case "sequence.get":
                var scope = fields["scope"];
                return await client.GetAsync(
                    "/v1/ops/sequence.get?name=" + fields["name"] + "&scope.company=" + scope["company"]
                    + "&scope.branch=" + scope["branch"]);
            default:
                return await client.Owner((string)Take(fields, "owner") ?? "main").RequestAsync(operation, fields);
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
        return JsonConvert.DeserializeObject<JObject>(
            line, new JsonSerializerSettings { DateParseHandling = DateParseHandling.None });
    }
}
