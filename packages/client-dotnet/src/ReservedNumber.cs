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
        /// <summary>The record that is watched for a loss. Null unless this client has reserved the number.</summary>
        private readonly Holding holding;

        /// <summary>The number with its prefix, as it is printed on the document.</summary>
        public string Text { get; }

        /// <summary>The number without its prefix.</summary>
        public string Value { get; }

        /// <summary>The year, month or day of the number's counter. Empty if the sequence never restarts.</summary>
        public string Period { get; }

        /// <summary>True if the number was issued before and returned, so larger numbers may already be on documents.</summary>
        public bool IsReissued { get; }

        /// <summary>
        /// For a number in doubt, the document's key that <see cref="DepartAsync"/> got, or <c>holderLost</c>. Otherwise null.
        /// </summary>
        public string Document { get; }

        /// <summary>
        /// A text with which any session can settle the number. Keep it with the document until the number is confirmed.
        /// </summary>
        public string Reservation { get; }

        /// <summary>In a chained sequence, the hash of the previous document. Empty for the first document.</summary>
        public string Previous { get; }

        /// <summary>
        /// True while the number is reserved. False once it is settled, sent or lost, and while the session is not guaranteed,
        /// as after a sleep of the machine.
        /// </summary>
        public bool IsHeld => holding != null && holdings.IsHeld(holding);

        /// <summary>
        /// A token that is canceled as soon as the number is lost, but not when it is settled. Pass it to the work.
        /// </summary>
        public CancellationToken Lost => holding == null ? CancellationToken.None : holdings.TokenOf(holding);

        /// <summary>
        /// The reason for the loss: <c>forced</c>, <c>idle</c>, <c>excluded</c>, <c>expired</c>, <c>ownerReleased</c>,
        /// <c>sessionLost</c>, <c>closed</c> or <c>unknown</c>. Null while the number is not lost.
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

        /// <summary>Confirms that the number is permanently used.</summary>
        public Task ConfirmAsync()
        {
            return SettleAsync("confirm", null);
        }

        /// <summary>Confirms a number of a chained sequence, and keeps the hash of its document for the next one.</summary>
        public Task LinkAsync(string hash)
        {
            return SettleAsync("link", new { hash });
        }

        /// <summary>
        /// Returns the unused number to its sequence. After <see cref="DepartAsync"/>, <paramref name="evidence"/> must say
        /// what proves that it is unused.
        /// </summary>
        public Task RollbackAsync(string evidence = null)
        {
            return SettleAsync("rollback", evidence == null ? null : new { evidence });
        }

        /// <summary>
        /// Puts the number in doubt, so that it no longer returns by itself. Call it before the document is sent.
        /// </summary>
        /// <param name="document">The key by which the receiver knows the document.</param>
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
