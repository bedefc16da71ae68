using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Tranca;

/// <summary>Leases, and handles that overlap or have many names: every line that it prints is compared.</summary>
internal static class Handles
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    /// <summary>Arguments: gateway, namespace.</summary>
    private static async Task Main(string[] args)
    {
        var first = await Client.ConnectAsync(args[0], args[1]);
        var taken = first.LockLease("b", "a", "b");
        await taken.AcquireAsync(TimeSpan.FromHours(8));
        await first.CloseAsync();
        var tranca = new Connector(args[0], args[1]);
        var stranger = tranca.LockLease("a", "b");
        var same = stranger.WithKey(taken.Key);
        Console.WriteLine("another key: " + await stranger.TryAcquireAsync(Hour) + " " + await stranger.ReleaseAsync() + " "
            + await CodeAsync(stranger.RenewAsync(Hour)));
        await same.RenewAsync(TimeSpan.FromSeconds(4));
        await stranger.AcquireAsync(Hour, TimeSpan.FromMinutes(1));
        Console.WriteLine("after its time: " + (same.Token == taken.Token) + " " + await same.ReleaseAsync() + " " + await stranger.ReleaseAsync());
        Console.WriteLine("of TypeScript: " + await tranca.LockLease("\uff21", "\ud83d\udd12").WithKey("of TypeScript").ReleaseAsync());
        var rest = tranca.LockLease("rest");
        Console.WriteLine("a name was lost: " + await tranca.LockLease("lost", "rest").WithKey("broken").ReleaseAsync() + " "
            + await rest.TryAcquireAsync(Hour));
        await rest.RenewAsync(TimeSpan.FromSeconds(-5));
        Console.WriteLine("renewed for no time: " + await tranca.LockLease("rest").TryAcquireAsync(Hour, TimeSpan.FromMinutes(1)) + " "
            + await CodeAsync(rest.RenewAsync(TimeSpan.Zero)));

        var nightly = tranca.LockLease("nightly");
        var runs = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => nightly.TryAcquireAsync(Hour)));
        Console.WriteLine("one object, many runs: " + runs.Count(isFirst => isFirst) + " " + await nightly.TryAcquireAsync(Hour) + " "
            + await nightly.WithKey(nightly.Key).TryAcquireAsync(Hour) + " " + await nightly.ReleaseAsync() + " "
            + await nightly.TryAcquireAsync(Hour) + " " + await CodeAsync(nightly.RenewAsync(Hour)));

        var maria = tranca.LockLease("order/42 & ..").ForUser("shop", "maria");
        var bia = tranca.LockLease("order/42 & ..").ForUser("shop", "bia");
        await maria.AcquireAsync(Hour);
        var holder = await bia.HolderAsync();
        Console.WriteLine("edited by: " + holder.User + " " + holder.Application + " " + (holder.Since == maria.Since) + " "
            + (holder.Until == maria.Since + Hour) + " " + await bia.TryAcquireAsync(Hour));
        Func<LockScope, Task> nothing = scope => Task.CompletedTask;
        Console.WriteLine("during a save: " + await maria.SaveAsync(maria.Token, async scope =>
            await CodeAsync(maria.SaveAsync(maria.Token, nothing)) + " " + await CodeAsync(bia.TakeOverAsync(Hour))));
        await bia.TakeOverAsync(Hour, "at lunch");
        Console.WriteLine("taken over: " + await CodeAsync(maria.SaveAsync(maria.Token, nothing)) + " " + await CodeAsync(maria.RenewAsync(Hour))
            + " " + await CodeAsync(bia.SaveAsync(bia.Token, nothing)) + " " + await maria.ReleaseAsync() + " " + await bia.ReleaseAsync()
            + " " + (await bia.HolderAsync() == null));

        var ana = tranca.Owner("ana");
        var eva = tranca.Owner("eva");
        var reentrant = new LockOptions { Reentrant = true };
        var outer = await ana.LockAsync(reentrant, "c");
        var inner = await ana.LockAsync(reentrant, "c");
        await Task.WhenAll(inner.DowngradeAsync(), inner.DowngradeAsync());
        var before = await CodeAsync(eva.LockSharedAsync(TimeSpan.Zero, "c"));
        await outer.ReleaseAsync();
        Console.WriteLine("readers: " + before + " " + await CodeAsync(eva.LockSharedAsync(TimeSpan.Zero, "c")));

        var code = await ana.HoldCodeAsync("d");
        var coming = ana.HoldCodeAsync("d");
        await code.ReleaseAsync();
        before = await CodeAsync(eva.HoldCodeAsync("d"));
        (await coming).Dispose();
        Console.WriteLine("codes: " + before + " " + await CodeAsync(eva.HoldCodeAsync("d")));

        var lines = Enumerable.Range(0, 3000).Select(at => "item " + at % 1500).ToArray();
        Func<Held, Task> work = async held => before = await CodeAsync(eva.LockAsync(TimeSpan.Zero, "item 1499"));
        await ana.WithLockAsync(new LockOptions(), work, CancellationToken.None, lines);
        Console.WriteLine("lines: " + before + " " + await CodeAsync(eva.LockAsync(TimeSpan.Zero, lines)));
        await tranca.CloseAsync();
    }

    private static async Task<string> CodeAsync(Task call)
    {
        try
        {
            await call;
            return "ok";
        }
        catch (RefusedException refusal)
        {
            return refusal.Code;
        }
    }
}
