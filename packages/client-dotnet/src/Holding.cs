using System.Collections.Generic;
using System.Threading;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>One grant, from its answer until it is given back or lost. <see cref="Holdings"/> changes it, under its mutex.</summary>
    internal sealed class Holding
    {
        internal string Kind;
        internal string Owner;
        /// <summary>For each of its names, the entry with which the gateway is asked about it.</summary>
        internal readonly Dictionary<string, JObject> Entries = new Dictionary<string, JObject>();
        internal long Token;
        /// <summary>True for a lock that one call holds, and false for a re-entrant lock, which its owner holds.</summary>
        internal bool IsOfCall;
        /// <summary>
        /// True for semaphore permits that were granted while their owner had no other permits of the same semaphore.
        /// </summary>
        internal bool IsFirstPermits;
        /// <summary>By <see cref="Deadline.ElapsedMs"/>.</summary>
        internal long ExpiresMs = long.MaxValue;
        /// <summary>From the call that gives it back.</summary>
        internal volatile bool IsGivenBack;
        /// <summary>No release has to be sent any more.</summary>
        internal volatile bool IsReleased;
        internal volatile string LossReason;
        /// <summary>Null: nobody has asked for the token.</summary>
        internal CancellationTokenSource Lost;

        internal bool IsOpen => !IsGivenBack && LossReason == null;

        /// <summary>Of the answer to <paramref name="operation"/>, which was first sent at <paramref name="sentMs"/>.</summary>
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
