using System.Net.Http;
using System.Threading;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>
    /// A reserved number of a gapless sequence. Confirm it after the COMMIT of the record that has it. If the program ends
    /// before it has confirmed the number or rolled it back, the number is in doubt.
    /// </summary>
    public sealed class ReservedNumber
    {
        private readonly ICaller caller;
        private readonly string owner;
        private readonly Holdings holdings;
        /// <summary>Null: this client has not reserved it.</summary>
        private readonly Holding holding;

        /// <summary>What is printed: the prefix and the number.</summary>
        public string Text { get; }

        /// <summary>The number without its prefix.</summary>
        public string Value { get; }

        /// <summary>The year, month or day of its counter; empty if the numbers never begin again.</summary>
        public string Period { get; }

        /// <summary>The number was issued before and was returned, so larger numbers may be on documents already.</summary>
        public bool IsReissued { get; }

        /// <summary>Only of a number in doubt: the key that <see cref="DepartAsync"/> got, or <c>holderLost</c>.</summary>
        public string Document { get; }

        /// <summary>Keep it with the document until the number is confirmed: any session can settle the number with it.</summary>
        public string Reservation { get; }

        /// <summary>Only of a chained sequence: the hash of the document before; empty for the first one.</summary>
        public string Previous { get; }

        /// <summary>False once it is settled, sent or lost, and while the session is not sure, as after a sleep of the machine.</summary>
        public bool IsHeld => holding != null && holdings.IsHeld(holding);

        /// <summary>Canceled at once when it is lost, not when it is settled. Pass it to the work.</summary>
        public CancellationToken Lost => holding == null ? CancellationToken.None : holdings.TokenOf(holding);

        /// <summary>
        /// <c>forced</c>, <c>idle</c>, <c>excluded</c>, <c>expired</c>, <c>ownerReleased</c>, <c>sessionLost</c>, <c>closed</c>
        /// or <c>unknown</c>. Null: it is not lost.
        /// </summary>
        public string LossReason => holding == null ? null : holdings.ReasonOf(holding);

        internal long? Id { get; }

        internal ReservedNumber(ICaller caller, string owner, JObject result, Holdings holdings = null, Holding holding = null)
        {
            this.holdings = holdings;
            this.holding = holding;
            this.caller = caller;
            this.owner = owner;
            Id = (long?)result["id"];
            Value = (string)result["value"];
            Text = (string)result["prefix"] + Value;
            Period = (string)(result["period"] ?? result["scope"]?["period"]);
            IsReissued = (bool?)result["reissued"] ?? false;
            Document = (string)result["document"];
            Reservation = (string)result["reservation"];
            Previous = (string)result["previous"];
        }

        /// <summary>It is used for good.</summary>
        public Task ConfirmAsync()
        {
            return SettleAsync("confirm", null);
        }

        /// <summary>Confirms a number of a chained sequence, and keeps the hash of its document for the next one.</summary>
        public Task LinkAsync(string hash)
        {
            return SettleAsync("link", new { hash });
        }

        /// <summary>It was not used. After <see cref="DepartAsync"/>, <paramref name="evidence"/> says what proves that.</summary>
        public Task RollbackAsync(string evidence = null)
        {
            return SettleAsync("rollback", evidence == null ? null : new { evidence });
        }

        /// <summary>Call it before the document is sent. From then on the number does not return by itself.</summary>
        /// <param name="document">By which the receiver knows the document.</param>
        public Task DepartAsync(string document)
        {
            HasDeparted = true;
            return SettleAsync("depart", new { document });
        }

        internal bool HasDeparted { get; private set; }

        private Task SettleAsync(string verb, object body)
        {
            holdings?.GiveBack(holding);
            holdings?.Remove(holding);
            return caller.SendAsync(Request.Command("/v1/reservations/" + Reservation + "/" + verb, owner, body, HttpMethod.Put));
        }
    }
}
