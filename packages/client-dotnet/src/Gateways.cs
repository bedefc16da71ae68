using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net;
using System.Net.Http;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// Chooses the gateway for each request, and records the last failure of each address. It tries every IP address of a host
    /// name.
    /// </summary>
    internal sealed class Gateways : IDisposable
    {
        private const int AddressesMax = 16;
        private const int AnswersMax = 100;
        private const int MarksMax = 64;
        /// <summary>
        /// The time for which waiting requests stay at an address after the client has left it, unless a connection has failed.
        /// A busy gateway refuses many requests, and each refusal must not make all waiting requests start again.
        /// </summary>
        private const int LeaveMs = 3000;

        /// <summary>Resolves a host name. Tests replace it.</summary>
        internal static Func<string, IPAddress[]> Resolver = Dns.GetHostAddresses;

        /// <summary>
        /// The last mark for each list of gateways. All sessions of the process share it, so a new session shows the mark of a
        /// lost one.
        /// </summary>
        private static readonly ConcurrentDictionary<string, string> Marks = new ConcurrentDictionary<string, string>();

        private readonly Uri[] all;
        private readonly string markKey;
        private readonly HttpMessageHandler given;
        /// <summary>A handler that is only inspected, to find out whether requests go through a proxy.</summary>
        private readonly HttpMessageHandler probe;
        private readonly TlsFiles files;
        private readonly HashSet<Line> lines = new HashSet<Line>();
        private readonly Dictionary<string, string> answers = new Dictionary<string, string>();
        /// <summary>The addresses of the current gateway that have not failed since its name was resolved.</summary>
        private Queue<Uri> targets = new Queue<Uri>();
        private int place;
        private Line current;
        private bool isDisposed;

        /// <summary>True if even a blocking request needs the thread pool.</summary>
        internal bool NeedsPool { get; }

        internal Dictionary<string, string> Answers
        {
            get
            {
                lock (lines) return new Dictionary<string, string>(answers);
            }
        }

        /// <summary>The last mark that the cluster gave to this process. It proves later how far the cluster had come.</summary>
        internal string Mark
        {
            get => Marks.TryGetValue(markKey, out var mark) ? mark : null;
            set
            {
                if (!Marks.ContainsKey(markKey) && Marks.Count >= MarksMax) Marks.TryRemove(Marks.Keys.First(), out _);
                Marks[markKey] = value;
            }
        }

        internal Gateways(Uri[] all, ClientOptions options)
        {
            this.all = all;
            markKey = string.Join(" ", all.Select(gateway => gateway.AbsoluteUri).OrderBy(uri => uri, StringComparer.Ordinal));
            files = new TlsFiles(options);
            given = options.Handler;
            probe = given ?? new HttpClientHandler();
            NeedsPool = all.Any(gateway => BlockingHttp.For(gateway, probe) == null);
        }

        /// <summary>
        /// Returns the connections to the current gateway, or null if it cannot be used. Pass the result to
        /// <see cref="Return"/> afterwards.
        /// </summary>
        internal async Task<Line> TakeAsync(bool blocks, int limitMs)
        {
            int asked;
            bool isResolved;
            lock (lines)
            {
                asked = place;
                isResolved = targets.Count > 0;
            }
            var gateway = all[asked];
            try
            {
                var found = isResolved ? new Uri[0] : await ResolveAsync(gateway, blocks, limitMs).ConfigureAwait(false);
                lock (lines)
                {
                    if (place == asked && targets.Count == 0) targets = new Queue<Uri>(found);
                    if (isDisposed || targets.Count == 0) return null;
                    gateway = all[place];
                    Refresh();
                    current.Users++;
                    return current;
                }
            }
            catch (Exception error) when (Caller.IsBreak(error))
            {
                lock (lines)
                {
                    Note(gateway.Authority, error.Message);
                    if (all[place] == gateway && current == null) Advance();
                }
                return null;
            }
        }

        /// <summary>
        /// Ends the use of a line. If <paramref name="failure"/> is not null, later requests go to the next address. The
        /// failure of an attempt that <paramref name="wasCutShort"/> does not replace the recorded one, which says more.
        /// </summary>
        internal void Return(Line line, string failure, bool wasCutShort)
        {
            lock (lines)
            {
                line.Users--;
                if (failure == null) answers.Remove(line.ToString());
                else if (!wasCutShort || !answers.ContainsKey(line.ToString())) Note(line.ToString(), failure);
                // Advance only once, even if several requests fail on the same line.
                if (failure != null && line == current) Advance();
                MaybeClose(line);
            }
        }

        /// <summary>Makes the next request use a new connection.</summary>
        internal void Reconnect()
        {
            lock (lines) Replace(null);
        }

        /// <summary>Closes all connections, which makes their open requests fail.</summary>
        public void Dispose()
        {
            Line[] open;
            lock (lines)
            {
                isDisposed = true;
                open = lines.ToArray();
                lines.Clear();
            }
            foreach (var line in open) line.Dispose();
            if (given == null) probe.Dispose();
        }

        private void Refresh()
        {
            var stamp = files.Stamp;
            if (current?.Stamp == stamp) return;
            try
            {
                Replace(new Line(all[place], targets.Peek(), given ?? files.NewHandler(all[place]), given == null));
                lines.Add(current);
            }
            catch (IOException) when (current != null)
            {
                // The certificate files are being replaced. Keep the old connections, whose certificate still works.
            }
            current.Stamp = stamp;
        }

        private void Advance()
        {
            Replace(null);
            if (targets.Count > 0) targets.Dequeue();
            if (targets.Count == 0) place = (place + 1) % all.Length;
        }

        private void Replace(Line next)
        {
            var before = current;
            current = next;
            if (before == null) return;
            if (before.Users > 0) before.Leave(LeaveMs);
            MaybeClose(before);
        }

        private void MaybeClose(Line line)
        {
            if (line != current && line.Users == 0 && lines.Remove(line)) line.Dispose();
        }

        private void Note(string address, string failure)
        {
            if (answers.Count == AnswersMax && !answers.ContainsKey(address)) answers.Remove(answers.Keys.First());
            answers[address] = failure;
        }

        private async Task<Uri[]> ResolveAsync(Uri gateway, bool blocks, int limitMs)
        {
            if (gateway.HostNameType != UriHostNameType.Dns || !BlockingHttp.IsDirect(gateway, probe)) return new[] { gateway };
            var resolving = blocks ? Task.FromResult(Resolver(gateway.IdnHost)) : Task.Run(() => Resolver(gateway.IdnHost));
            if (!blocks && await Task.WhenAny(resolving, Task.Delay(limitMs)).ConfigureAwait(false) != resolving)
            {
                _ = resolving.ContinueWith(task => task.Exception, TaskScheduler.Default);
                throw new IOException("its name was not resolved in time");
            }
            var found = (await resolving.ConfigureAwait(false)).Distinct().Take(AddressesMax).Select(one => Line.At(gateway, one))
                .ToArray();
            // Use the single addresses only if no proxy applies to them. A proxy's exceptions may list the name and not its
            // addresses.
            return found.Length > 1 && found.All(one => BlockingHttp.IsDirect(one, probe)) ? found : new[] { gateway };
        }
    }
}
