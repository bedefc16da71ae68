#if NET
using System;
using System.Threading.Tasks;

namespace Tranca
{
    // For `await using`, which .NET Framework does not have.

    public sealed partial class Held : IAsyncDisposable
    {
        /// <summary>Releases the lock, permits, code or license, as <see cref="ReleaseAsync"/> does.</summary>
        public ValueTask DisposeAsync()
        {
            return new ValueTask(ReleaseAsync());
        }
    }

    public sealed partial class Client : IAsyncDisposable
    {
        /// <summary>Ends the session, and gives back everything that it holds.</summary>
        public ValueTask DisposeAsync()
        {
            return new ValueTask(CloseAsync());
        }
    }

    public sealed partial class Connector : IAsyncDisposable
    {
        /// <summary>Ends the session, and opens no other.</summary>
        public ValueTask DisposeAsync()
        {
            return new ValueTask(CloseAsync());
        }
    }
}
#endif
