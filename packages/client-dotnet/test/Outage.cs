using System;
using System.Data.Odbc;
using System.Threading.Tasks;
using Tranca;

/// <summary>An application that is wired once: see <c>runThroughOutage</c>.</summary>
internal static class Outage
{
    private static async Task Main(string[] args)
    {
        var options = new ClientOptions { TimeToLive = TimeSpan.FromSeconds(4), Patience = TimeSpan.FromMilliseconds(200) };
        var tranca = new Connector(Environment.GetEnvironmentVariable("TRANCA_URL"), "outage", options);
        var lost = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        tranca.Lost += (sender, nothing) => lost.TrySetResult(true);
        var numbers = await tranca.NumbersAsync(OdbcFactory.Instance, args[0]);
        // Without the rounds of the settler, only the confirmation itself can settle a number.
        numbers.Dispose();
        var maria = tranca.Owner("maria");
        Func<Action, Task<string>> post = beforeCommit => numbers.TransactionAsync(async (transaction, draw) =>
        {
            var number = await draw(maria, "nf", 6);
            beforeCommit?.Invoke();
            return number.Text;
        });
        Console.WriteLine("before the start: " + await CodeOf(post(null)));

        Ask("?start");
        await Until(() => Task.FromResult(tranca.IsConnected));
        Console.WriteLine("first: " + await post(null));
        var held = await maria.LockAsync("a");
        var license = await maria.LicenseAsync(new { product = 4000, user = "maria", group = "sales", units = 2 });
        // The confirmation of this number is on its way when the session ends.
        var second = await post(() => Ask("?stop 1"));
        await lost.Task;
        Console.WriteLine("lost: " + held.LossReason + " " + license.LossReason);
        Console.WriteLine("without the cluster: " + await CodeOf(maria.LockAsync("b")));
        await maria.ReleaseAllAsync();
        Console.WriteLine("signed out");
        Ask("?emergency");
        await Until(async () => await CodeOf(tranca.ClientAsync()) == "done");
        var alone = await maria.LicenseAsync(new { product = 4000, user = "bia" });
        if ((string)alone.Result["status"] != "emergency" || tranca.IsConnected) throw new InvalidOperationException("no emergency");
        if (await CodeOf(post(null)) != "unreachable") throw new InvalidOperationException("a draw in the emergency");
        var seat = tranca.Seat(4000, "caio", "sales");
        var calls = string.Join(" ",
            (await seat.AcquireAsync(TimeSpan.FromHours(1))).IsEmergency,
            await seat.ReleaseAsync(),
            await CodeOf(tranca.WithLockAsync("b", scope => Task.CompletedTask)),
            await CodeOf(numbers.TransactionAsync((transaction, _) => numbers.DrawAsync(transaction, "nf"))));
        if (calls != "True True emergencyOnly unreachable") throw new InvalidOperationException("in the emergency: " + calls);

        Ask("?start");
        await Until(() => Task.FromResult(tranca.IsConnected));
        if (alone.LossReason != "sessionLost") throw new InvalidOperationException("the session of the emergency lives on");
        var client = await tranca.ClientAsync();
        Func<Task<string>> state = async () => (string)(await client.GetAsync("/v1/sequences/nf/values/" + second))["state"];
        // Requests over HTTP have no order.
        await Until(async () => await state() != "reserved" && await state() != "inDoubt");
        Console.WriteLine("committed meanwhile: " + second + " " + await state());
        // The lost session had all units of the contract.
        var status = (await maria.LicenseAsync(new { product = 4000, user = "ana", group = "sales" })).Result["status"];
        Console.WriteLine("next: " + await post(null) + " " + status + " " + ((await maria.LockAsync("b")).IsHeld ? "true" : "false"));
        tranca.Dispose();
        Console.WriteLine("after close: " + await CodeOf(post(null)));
    }

    private static void Ask(string step)
    {
        Console.WriteLine(step);
        Console.ReadLine();
    }

    private static async Task Until(Func<Task<bool>> isDone)
    {
        while (!await isDone()) await Task.Delay(20);
    }

    private static async Task<string> CodeOf(Task call)
    {
        try
        {
            await call;
            return "done";
        }
        catch (TrancaException error)
        {
            return error.Code;
        }
    }
}
