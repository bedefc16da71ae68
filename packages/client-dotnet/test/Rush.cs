using System;
using System.Linq;
using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Tranca;

/// <summary>An application whose thread pool cannot grow: every line that it prints is compared.</summary>
internal static class Rush
{
    private static string space;

    private static void Main(string[] args)
    {
        space = args[0];
        ThreadPool.GetMinThreads(out var threads, out var ports);
        if (!ThreadPool.SetMaxThreads(threads, ports)) throw new InvalidOperationException("the pool has no limit");
        Tasks("using", args[1], null);
        Tasks("using, with a handler class", args[1], new Passing { InnerHandler = new HttpClientHandler() });
        WithoutPool("full pool", args[1], null, threads);
        WithoutPool("full pool, cut and chunked answers", args[2], null, threads);
#if NET
        var handler = new HttpClientHandler { ServerCertificateCustomValidationCallback = (_, seen, _, _) => seen.Subject == "CN=rush" };
        WithoutPool("full pool, TLS", args[3], handler, threads);
        var sockets = new SocketsHttpHandler();
        sockets.SslOptions.RemoteCertificateValidationCallback = (_, seen, _, _) => seen.Subject == "CN=rush";
        WithoutPool("full pool, TLS of a SocketsHttpHandler", args[3], sockets, threads);
#endif
    }

    private sealed class Passing : DelegatingHandler
    {
    }

    /// <summary>It never ends if a pool thread waits for another one.</summary>
    private static void Tasks(string what, string gateway, HttpMessageHandler handler)
    {
        using (var tranca = Client.ConnectAsync(gateway, space, new ClientOptions { Handler = handler }).Result)
        {
            Task.WaitAll(Enumerable.Range(0, 50).Select(at => Task.Run(async () =>
            {
                using (await tranca.Owner("user " + at).LockAsync("record " + at)) await Task.Yield();
                await tranca.Owner("next").LockAsync(TimeSpan.Zero, "record " + at);
            })).ToArray());
            Console.WriteLine(what + ": 50 locks were given back");
        }
    }

    private static void WithoutPool(string what, string gateway, HttpMessageHandler handler, int threads)
    {
        var tranca = Client.ConnectAsync(gateway, space, new ClientOptions { Handler = handler }).Result;
        var held = Enumerable.Range(0, 6).Select(at => tranca.Owner("maria").LockAsync("lock " + at).Result).ToArray();
        var over = new ManualResetEvent(false);
        var full = new CountdownEvent(threads);
        for (var count = 0; count < threads; count++)
        {
            ThreadPool.QueueUserWorkItem(state =>
            {
                full.Signal();
                over.WaitOne();
            });
        }
        full.Wait();
        held[0].ReleaseAsync();
        foreach (var one in held.Take(5)) one.Dispose();
        tranca.Dispose();
        over.Set();
        using (var later = Client.ConnectAsync(gateway, space, new ClientOptions { Handler = handler }).Result)
        {
            later.Owner("ana").LockAsync(TimeSpan.Zero, "lock 0", "lock 5").Wait();
        }
        Console.WriteLine(what + ": released and closed");
    }
}
