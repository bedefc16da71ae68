using System;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>A number to settle: one that this process has drawn, or one that the cluster lists as in doubt.</summary>
    internal sealed class SettleJob
    {
        internal BoundReservation Number { get; }
        /// <summary>The session and owner that hold a number in doubt. Empty for a number of this process.</summary>
        internal string Holder { get; }
        /// <summary>Null unless this process has drawn the number.</summary>
        internal DrawnNumber Drawn { get; }
        internal ReportedCommit Commit => Drawn?.Commit;
        /// <summary>True if the table lacks the row of a reported COMMIT. The table is then not asked again.</summary>
        internal bool IsMissing { get; set; }
        internal bool IsUncommitted { get; }
        internal Outcome? Outcome { get; private set; }

        /// <summary>
        /// True if a failover of the database may have lost the missing row. The table must then pass a check before the number
        /// returns.
        /// </summary>
        internal bool NeedsCheck => Outcome == Tranca.Outcome.Aborted && !IsUncommitted;

        internal TaskCompletionSource<bool> Done { get; } =
            new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);

        internal SettleJob(BoundReservation number, string holder)
        {
            Number = number;
            Holder = holder;
        }

        internal SettleJob(DrawnNumber drawn) : this(drawn.Reservation, "")
        {
            Drawn = drawn;
            IsUncommitted = drawn.IsUncommitted;
        }

        internal void Decide(Outcome? outcome)
        {
            Outcome = outcome;
            if (NeedsCheck && Commit != null) Drawn.IsRowMissing = true;
            if (outcome != null && !NeedsCheck) Drawn?.Decided(outcome.Value);
        }

        /// <summary>Lets an uncommitted number return without a tombstone, if the error says that the database takes no writes.</summary>
        internal void NoteFailure(Exception error, Dialect dialect)
        {
            if (Outcome != null || !IsUncommitted || !DriverErrors.IsWriteRefused(error, dialect)) return;
            Number.Evidence = "writeRefused";
            Decide(Tranca.Outcome.Aborted);
        }

        internal async Task ReportAsync(long database)
        {
            var outcome = Outcome.Value;
            if (await Number.ReportAsync(outcome, database, IsUncommitted).ConfigureAwait(false)) Drawn?.Decided(outcome);
            else Outcome = null;
        }
    }
}
