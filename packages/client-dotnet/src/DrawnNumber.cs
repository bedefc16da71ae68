using System.Data.Common;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>What became of a number that was drawn in a transaction.</summary>
    public enum Settlement
    {
        /// <summary>The database did not answer, or the transaction is still open. Any living client settles the number later.</summary>
        Pending,
        /// <summary>The transaction has committed the number.</summary>
        Confirmed,
        /// <summary>The transaction has not committed the number, and never will. Another document gets it.</summary>
        Returned,
    }

    /// <summary>A number whose row is in the application's transaction. See <see cref="Numbers"/>.</summary>
    public sealed class DrawnNumber
    {
        private readonly Settler settler;
        private volatile Settlement settlement;

        /// <summary>What is printed: the prefix and the number.</summary>
        public string Text { get; }

        /// <summary>The number without its prefix.</summary>
        public string Value => Reservation.Value;

        /// <summary>The year, month or day of its counter; empty if the numbers never begin again.</summary>
        public string Period { get; }

        /// <summary>The number was issued before and was returned, so larger numbers may be on documents already.</summary>
        public bool IsReissued { get; }

        internal BoundReservation Reservation { get; }

        internal DrawnNumber(Settler settler, BoundReservation reservation, JObject result)
        {
            this.settler = settler;
            Reservation = reservation;
            Text = (string)result["prefix"] + Value;
            Period = (string)result["period"];
            IsReissued = (bool)result["reissued"];
        }

        /// <summary>
        /// Asks the database what happened, and reports it to the cluster. Call it after COMMIT or ROLLBACK, also if they failed.
        /// It takes a connection from the pool, so close yours first. It never throws, and may be called again. Without this call
        /// the number is settled about ten seconds after the draw.
        /// </summary>
        public Task<Settlement> SettleAsync()
        {
            return SettleAsync(null);
        }

        /// <param name="ended">The connection on which the transaction has ended without an error; null: there is none.</param>
        internal async Task<Settlement> SettleAsync(DbConnection ended)
        {
            if (settlement != Settlement.Pending) return settlement;
            var found = await settler.SettleAsync(Reservation, ended).ConfigureAwait(false);
            if (found != Settlement.Pending) settlement = found;
            return found;
        }
    }
}
