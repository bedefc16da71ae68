using System;
using System.Collections.Generic;
using System.Linq;
using System.Net.Http;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>A number that was reserved for a database: the values of its row there, and its name at the cluster.</summary>
    internal sealed class BoundReservation
    {
        /// <summary>How many numbers one request reserves or settles.</summary>
        internal const int BlockMax = 500;

        private readonly ICaller caller;
        private readonly string owner;
        private readonly string reservation;
        private readonly string path;
        private readonly JObject counter;
        /// <summary>The fields of <c>sequence.confirm</c>, for a listed number to which the gateway has given no path.</summary>
        private readonly object listed;

        internal Row Row { get; }

        /// <summary>Why no COMMIT has succeeded, if the database has said so: <c>writeRefused</c>.</summary>
        internal string Evidence { get; set; }

        /// <summary>Null: this process has not drawn the number.</summary>
        internal RollbackCause Cause { get; set; }

        /// <summary>The cluster has heard that the number is uncommitted, although the table has not decided yet.</summary>
        internal bool IsAnnounced { get; set; }

        /// <summary>Numbers of the same counter that end as this one does, such as those whose rows the same statement has written.</summary>
        internal IReadOnlyList<BoundReservation> Companions { get; set; } = new BoundReservation[0];

        /// <summary>
        /// From the answer to a reserve, or from an entry of the numbers in doubt. A number with companions needs the name and the
        /// scope of its <paramref name="counter"/>.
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

        /// <summary>Returns true if a request of this client or connector can confirm the number on the way.</summary>
        internal bool CanBeCarriedBy(ICaller carrier)
        {
            return carrier == caller && reservation != null && Companions.Count == 0;
        }

        /// <summary>From now on the number does not return by itself, and no settler looks at it.</summary>
        internal async Task DepartAsync(string document)
        {
            await caller.SendAsync(Request.Command(path + "/depart", owner, new { document }, HttpMethod.Put)).ConfigureAwait(false);
            if (await SettleCompanionsAsync("depart", Json.From(new { document })).ConfigureAwait(false)) return;
            foreach (var companion in Companions) await companion.DepartAsync(document).ConfigureAwait(false);
        }

        /// <summary>
        /// Reports to the cluster what the database has recorded. False: the table has gone back in time, so the number stays in
        /// doubt. That does not happen if its holder knows that it <paramref name="isUncommitted"/>.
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
            // That says nothing about the companions. They go into doubt, and the table decides.
            if (outcome == Outcome.UsedByAnother) return isSettled;
            if (await SettleCompanionsAsync(outcome == Outcome.Used ? "confirm" : "rollback", why).ConfigureAwait(false)) return isSettled;
            foreach (var companion in Companions) isSettled &= await companion.ReportAloneAsync(outcome, why).ConfigureAwait(false);
            return isSettled;
        }

        /// <summary>False: each companion needs its own request.</summary>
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
                // Somebody else has settled the number before.
                return true;
            }
        }
    }
}
