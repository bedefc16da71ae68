using System.Collections.Generic;
using System.Threading;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>
    /// The record of one grant, from its answer until it is released or lost. Only <see cref="Holdings"/> changes it, under its
    /// mutex.
    /// </summary>
    internal sealed class Holding
    {
        internal string Kind;
        internal string Owner;
        /// <summary>The entry in <c>holdings/check</c> for each name of the grant.</summary>
        internal readonly Dictionary<string, JObject> Entries = new Dictionary<string, JObject>();
        internal long Token;
        /// <summary>True for a lock that one call holds, and false for a re-entrant lock, which its owner holds.</summary>
        internal bool IsOfCall;
        /// <summary>
        /// True for semaphore permits that were granted while their owner had no other permits of the same semaphore.
        /// </summary>
        internal bool IsFirstPermits;
        /// <summary>The time at which a reserved number expires, by <see cref="Deadline.ElapsedMs"/>.</summary>
        internal long ExpiresMs = long.MaxValue;
        /// <summary>True from the moment at which the program begins to release the grant.</summary>
        internal volatile bool IsGivenBack;
        /// <summary>True once no release needs to be sent any more.</summary>
        internal volatile bool IsReleased;
        internal volatile string LossReason;
        /// <summary>The source of the public token <c>Lost</c>. Null until the program asks for that token.</summary>
        internal CancellationTokenSource Lost;

        internal bool IsOpen => !IsGivenBack && LossReason == null;

        /// <summary>
        /// Builds the record from the answer to an <paramref name="operation"/> that was first sent at
        /// <paramref name="sentMs"/>.
        /// </summary>
        internal static Holding Of(string operation, string owner, JObject asked, JObject result, long sentMs)
        {
            var holding = new Holding { Kind = operation.Split('.')[0], Owner = owner, Token = (long?)result["token"] ?? 0 };
            switch (holding.Kind)
            {
                case "lock":
                    holding.IsOfCall = asked["call"] != null;
                    foreach (var one in asked["locks"])
                    {
                        var entry = holding.Add("name", one["name"]);
                        if (holding.IsOfCall) entry["token"] = holding.Token;
                    }
                    break;
                case "semaphore":
                    holding.Add("name", asked["name"])["permits"] = (int?)asked["permits"] ?? 1;
                    break;
                case "code":
                    holding.Add("name", asked["code"]);
                    break;
                case "license":
                    holding.Add("grant", result["grant"]);
                    break;
                default:
                    holding.Kind = "reservation";
                    holding.Add("reservation", result["reservation"]);
                    holding.ExpiresMs = sentMs + (long?)result["expiresInMs"] ?? long.MaxValue;
                    break;
            }
            return holding;
        }

        private JObject Add(string field, JToken value)
        {
            return Entries[(string)value] = new JObject { ["kind"] = Kind, ["owner"] = Owner, [field] = value.DeepClone() };
        }
    }
}
