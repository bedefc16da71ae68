using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Http;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>
    /// A number that was reserved for a database, with its row in <c>tranca_numbers</c> and its reservation at the cluster.
    /// </summary>
    internal sealed class BoundReservation
    {
        private readonly ICaller caller;
        private readonly string owner;
        private readonly string reservation;
        private readonly string path;
        private readonly JObject counter;
        /// <summary>
        /// The fields for <c>sequence.confirm</c> if the gateway has listed the number without a reservation text, or null.
        /// </summary>
        private readonly object listed;

        internal Row Row { get; }

        /// <summary>
        /// The evidence for a rollback: <c>writeRefused</c> if the database has refused the number's row, and otherwise null.
        /// </summary>
        internal string Evidence { get; set; }

        /// <summary>Finds out why the number's transaction has failed. Null unless this process has drawn the number.</summary>
        internal RollbackCause Cause { get; set; }

        /// <summary>True once the cluster has been told that the number is uncommitted, before the table has decided.</summary>
        internal bool IsAnnounced { get; set; }

        /// <summary>
        /// Other numbers of the same counter that share this number's outcome, because one statement has written all their
        /// rows.
        /// </summary>
        internal IReadOnlyList<BoundReservation> Companions { get; set; } = new BoundReservation[0];

        /// <summary>
        /// Reads a number from the answer to <c>sequence.reserve</c> or <c>sequence.inDoubt</c>. A number with companions needs
        /// <paramref name="counter"/>, which has the sequence's name and scope.
        /// </summary>
        internal BoundReservation(ICaller caller, string owner, JToken number, JObject counter = null)
        {
            this.counter = counter;
            this.caller = caller;
            this.owner = owner;
            reservation = (string)number["reservation"];
            path = "/v1/reservations/" + reservation;
            if (reservation == null) listed = new { name = number["name"], scope = number["scope"], value = number["value"], id = number["id"] };
            Row = new Row
            {
                Counter = (string)number["row"]["counter"],
                Value = (string)number["value"],
                Reservation = (long)number["id"],
                ReservedMs = (long)number["row"]["reservedMs"],
            };
        }

        /// <summary>This number's entry in the header <c>Tranca-Confirm</c>.</summary>
        internal string ConfirmationText => reservation + ";" + Uri.EscapeDataString(owner);

        /// <summary>Returns true if a request of this client or connector can carry the number's confirmation.</summary>
        internal bool CanBeCarriedBy(ICaller carrier)
        {
            return carrier == caller && reservation != null && Companions.Count == 0;
        }

        /// <summary>
        /// Puts the number and its companions in doubt. They then neither return by themselves nor are settled by a client.
        /// </summary>
        internal async Task DepartAsync(string document)
        {
            await caller.SendAsync(Request.Command(path + "/depart", owner, new { document }, HttpMethod.Put)).ConfigureAwait(false);
            if (await SettleCompanionsAsync("depart", Json.From(new { document })).ConfigureAwait(false)) return;
            foreach (var companion in Companions) await companion.DepartAsync(document).ConfigureAwait(false);
        }

        /// <summary>
        /// Reports the database's outcome to the cluster. Returns false if the number stays in doubt, because the table has
        /// gone back in time. A number whose holder knows that it <paramref name="isUncommitted"/> always returns.
        /// </summary>
        internal async Task<bool> ReportAsync(Outcome outcome, long database, bool isUncommitted)
        {
            if (outcome != Outcome.Aborted) CommittedNumbers.OfProcess.Note(database, Row);
            if (outcome == Outcome.Used)
            {
                foreach (var companion in Companions) CommittedNumbers.OfProcess.Note(database, companion.Row);
            }
            var why = new JObject { ["database"] = database };
            if (isUncommitted) why["evidence"] = Evidence ?? "notCommitted";
            var isSettled = await ReportAloneAsync(outcome, why).ConfigureAwait(false);
            // Another transaction has used this number, which says nothing about its companions. They go into doubt, and the
            // table decides later.
            if (outcome == Outcome.UsedByAnother) return isSettled;
            if (await SettleCompanionsAsync(outcome == Outcome.Used ? "confirm" : "rollback", why).ConfigureAwait(false)) return isSettled;
            foreach (var companion in Companions) isSettled &= await companion.ReportAloneAsync(outcome, why).ConfigureAwait(false);
            return isSettled;
        }

        /// <summary>Settles all companions with one request. Returns false if each one needs its own request.</summary>
        private async Task<bool> SettleCompanionsAsync(string action, JObject why)
        {
            if (Companions.Count == 0) return true;
            var fields = Json.From(new { action, numbers = Companions.Select(one => new { value = one.Row.Value, id = one.Row.Reservation }) });
            fields.Merge(counter);
            fields.Merge(why);
            try
            {
                var answer = await caller.SendAsync(Request.Operation("sequence.settle", owner, fields)).ConfigureAwait(false);
                return (int)answer["settled"] == Companions.Count;
            }
            catch (TrancaException)
            {
                return false;
            }
        }

        private async Task<bool> ReportAloneAsync(Outcome outcome, JObject why)
        {
            var report = outcome == Outcome.Aborted
                ? Request.Command(path + "/rollback", owner, Cause?.AddTo(why) ?? why, HttpMethod.Put)
                : listed != null ? Request.Operation("sequence.confirm", owner, listed)
                : Request.Command(path + "/confirm", owner, null, HttpMethod.Put);
            try
            {
                return (bool?)(await caller.SendAsync(report).ConfigureAwait(false))["held"] != true;
            }
            catch (RefusedException refusal) when (refusal.Code == "notReserved" || refusal.Code == "reservationLost")
            {
                // Another client has already settled the number.
                return true;
            }
        }
    }
}
