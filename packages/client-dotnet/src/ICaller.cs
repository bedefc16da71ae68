using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>What numbers need of the cluster. One session has it, and so have the <see cref="Sessions"/> of a connector.</summary>
    internal interface ICaller
    {
        bool HasEnded { get; }

        Task<JObject> SendAsync(Request request, CancellationToken cancellation = default(CancellationToken));
    }
}
