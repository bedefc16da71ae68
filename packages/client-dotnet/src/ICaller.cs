using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>
    /// Sends requests to the cluster, in one session (<see cref="Caller"/>) or in the current session of a connector
    /// (<see cref="Sessions"/>).
    /// </summary>
    internal interface ICaller
    {
        bool HasEnded { get; }

        Task<JObject> SendAsync(Request request, CancellationToken cancellation = default(CancellationToken));
    }
}
