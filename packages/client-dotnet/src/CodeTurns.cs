using System;
using System.Collections.Generic;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// Runs the requests for one owner and code one at a time. The cluster does not count how often a code is reserved, so a
    /// release that overtook a new reservation would end that reservation too.
    /// </summary>
    internal sealed class CodeTurns
    {
        private readonly Dictionary<Tuple<string, string>, Task> last = new Dictionary<Tuple<string, string>, Task>();

        internal async Task<T> RunAsync<T>(string owner, string code, Func<Task<T>> work)
        {
            var key = Tuple.Create(owner, code);
            var done = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            Task before;
            lock (last)
            {
                last.TryGetValue(key, out before);
                last[key] = done.Task;
            }
            try
            {
                if (before != null) await before.ConfigureAwait(false);
                return await work().ConfigureAwait(false);
            }
            finally
            {
                lock (last)
                {
                    if (last[key] == done.Task) last.Remove(key);
                }
                done.SetResult(true);
            }
        }
    }
}
