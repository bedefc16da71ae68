using System;
using System.Collections.Generic;
using System.Globalization;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>
    /// A new namespace on a real member, for the tests of an application. The member has a sample license for the product 4000.
    /// The first object runs <c>tranca dev --temporary</c> from the PATH, and that member ends with this process.
    /// </summary>
    /// <example><code>
    /// var empty = new EmptyNamespace();
    /// var tranca = new Connector(empty.Gateway, empty.Name);
    /// </code></example>
    public sealed class EmptyNamespace : IDisposable
    {
        private const int OwnMembersMax = 8;
        private static readonly Lazy<TemporaryMember> Shared = new Lazy<TemporaryMember>(() => new TemporaryMember());
        /// <summary>
        /// The members that each serve one test namespace. The list keeps them from being garbage-collected, which would end
        /// their processes.
        /// </summary>
        private static readonly List<TemporaryMember> OwnMembers = new List<TemporaryMember>();

        /// <summary>
        /// The member that serves only this namespace. Null if the namespace uses the member that all tests share.
        /// </summary>
        private readonly TemporaryMember own;

        /// <summary>The address of the member's gateway.</summary>
        public string Gateway => (own ?? Shared.Value).Gateway;

        /// <summary>The name of the namespace.</summary>
        public string Name { get; } = "test-" + Guid.NewGuid();

        /// <summary>Makes a namespace on the member that all tests of this process share.</summary>
        public EmptyNamespace() : this(null, null)
        {
        }

        /// <summary>
        /// Makes a test namespace with its own licensed products or date. Both apply to a whole cluster, so each such namespace
        /// starts a separate member (server process), which takes a few seconds. <see cref="Dispose"/> ends that member, and at
        /// most eight may run at once.
        /// </summary>
        /// <param name="products">The number of license units for each product id. They replace the sample license's product.</param>
        /// <param name="date">The date by which sequences choose their period. Timeouts, leases and seats follow the real time.</param>
        /// <exception cref="TrancaException">
        /// <c>invalid</c> for a wrong value or a ninth member; <c>levelTooLow</c> if the command <c>tranca</c> is too old.
        /// </exception>
        public EmptyNamespace(IDictionary<int, int> products = null, DateTime? date = null)
        {
            if (products == null && date == null)
            {
                GC.KeepAlive(Shared.Value);
                return;
            }
            lock (OwnMembers)
            {
                if (OwnMembers.Count == OwnMembersMax)
                {
                    throw new TrancaException("invalid", OwnMembersMax + " namespaces with settings are open: dispose of the earlier ones.");
                }
                OwnMembers.Add(own = new TemporaryMember());
            }
            try
            {
                var settings = new JObject();
                if (products != null) settings["products"] = Json.From(products);
                if (date != null) settings["date"] = DayOf(date.Value);
                own.Apply(settings);
            }
            catch
            {
                Dispose();
                throw;
            }
        }

        /// <summary>Sets the date by which sequences choose their period (such as the year). The date may also move back.</summary>
        /// <exception cref="InvalidOperationException">The namespace was made without products and without a date.</exception>
        public void SetDate(DateTime date)
        {
            if (own == null) throw new InvalidOperationException("The shared member keeps the real date: use new EmptyNamespace(date: ...).");
            own.Apply(new JObject { ["date"] = DayOf(date) });
        }

        /// <summary>
        /// Stops the member that was started for this namespace alone, if there is one. The member that all tests share keeps
        /// running.
        /// </summary>
        public void Dispose()
        {
            lock (OwnMembers)
            {
                if (!OwnMembers.Remove(own)) return;
            }
            own.Stop();
        }

        private static string DayOf(DateTime date)
        {
            return date.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        }
    }
}
