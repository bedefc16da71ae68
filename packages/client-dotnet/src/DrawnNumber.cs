using System;
using System.Threading.Tasks;
using Newtonsoft.Json.Linq;

namespace Tranca
{
    /// <summary>What became of a number that was drawn in a transaction.</summary>
    public enum Settlement
    {
        /// <summary>
        /// The database did not answer, or the transaction is still open. Any living client settles the number later. After a
        /// failover it may also wait for an administrator.
        /// </summary>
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
        private readonly NumberTable table;
        /// <summary>The locks inside which the number was drawn. A framework may verify it in another async context.</summary>
        private readonly Enclosing around = Enclosing.Current;
        private volatile Settlement settlement;
        private volatile bool isUncommitted;
        /// <summary>The transaction has ended early, perhaps by a COMMIT that the library did not see.</summary>
        private volatile bool isLost;
        /// <summary>In the transaction of the draw.</summary>
        private Sql sql;
        /// <summary><see cref="VerifyAsync"/> has found that a savepoint has taken the row back.</summary>
        private volatile bool isUndone;

        /// <summary>What is printed: the prefix and the number.</summary>
        public string Text { get; }

        /// <summary>The number without its prefix.</summary>
        public string Value => Reservation.Row.Value;

        /// <summary>The year, month or day of its counter; empty if the numbers never begin again.</summary>
        public string Period { get; }

        /// <summary>The number was issued before and was returned, so larger numbers may be on documents already.</summary>
        public bool IsReissued { get; }

        internal BoundReservation Reservation { get; }

        /// <summary>A copy, because the application may change its sequence for the next draw.</summary>
        internal Sequence Sequence { get; }

        /// <summary>Null: the server has none, or the library ends the transaction.</summary>
        internal Epoch Epoch { get; set; }

        /// <summary>Null: only a connection of the pool may settle the number.</summary>
        internal HeldConnection Held { get; private set; }

        /// <summary>A read after the reported COMMIT has not found the row. That read may have come from a replica.</summary>
        internal bool IsRowMissing { get; set; }

        /// <summary>Whether a COMMIT that succeeds stores the row. After the verification, only an earlier savepoint could undo it.</summary>
        internal bool IsProven => IsKept != false && Epoch?.IsOutermost == true;

        /// <summary>Whether the report of a COMMIT is enough to confirm the number if the table gives no answer.</summary>
        internal bool IsCredible => !IsRowMissing && (IsKept != false || Epoch?.IsOutermost == true);

        /// <summary>Null: no caller has reported a COMMIT.</summary>
        internal ReportedCommit Commit { get; set; }

        /// <summary>As the database names the transaction of the draw. Null: the application has not got the number.</summary>
        internal string TransactionId { get; private set; }

        /// <summary>A document may have the number without its row, so the table cannot decide.</summary>
        internal bool IsUndecidable { get; private set; }

        /// <summary>Whether a COMMIT would store the row, as found just before it. Null: the engine could not be asked.</summary>
        internal bool? IsKept { get; private set; } = false;

        /// <summary>The holder knows that no COMMIT with the row has succeeded. So the number returns also after a failover.</summary>
        internal bool IsUncommitted
        {
            get { return isUncommitted && !isLost; }
            set { isUncommitted = value; }
        }

        internal DrawnNumber(Settler settler, NumberTable table, BoundReservation reservation, JObject result, Sequence sequence)
        {
            this.settler = settler;
            this.table = table;
            Reservation = reservation;
            Text = (string)result["prefix"] + Value;
            Period = (string)result["period"];
            IsReissued = (bool)result["reissued"];
            Sequence = sequence.In(Period);
            reservation.Cause = new RollbackCause(this, Sequence, table.Dialect);
        }

        /// <summary>
        /// Call it just before the COMMIT of a transaction that the library has not begun. If it throws, roll back. On SQLite, on
        /// MySQL, and on MariaDB with autocommit off, do not call it for a number that a savepoint has undone: it can throw then.
        /// </summary>
        /// <exception cref="TrancaException">
        /// <c>transactionLost</c>: the transaction of the draw has ended or failed. <c>notHolder</c>: an enclosing lock is lost.
        /// </exception>
        public async Task VerifyAsync()
        {
            await VerifyTransactionAsync().ConfigureAwait(false);
            around.ThrowIfLockLost();
        }

        private async Task VerifyTransactionAsync()
        {
            try
            {
                IsKept = false;
                var hasId = table.Dialect.Verify == "" && TransactionId != "unknown";
                var kept = await table.KeepsRowAsync(sql, Reservation.Row).ConfigureAwait(false);
                if (!hasId || (kept.Item2 ?? (await Place.ReadAsync(sql, table.Dialect).ConfigureAwait(false)).Transaction) == TransactionId)
                {
                    IsKept = kept.Item1;
                    if (IsKept != false) return;
                    isUndone = hasId || await table.HasLastedAsync(sql, Epoch).ConfigureAwait(false);
                    if (isUndone) return;
                }
            }
            catch (Exception error) when (DriverErrors.IsTableTooNew(error, table.Dialect))
            {
                IsKept = null;
                return;
            }
            catch (Exception error) when (Sql.IsFailure(error))
            {
                throw Mistake.TransactionFailed(error.Message, error);
            }
            throw Mistake.TransactionLost("." + await KeepInDoubtAsync().ConfigureAwait(false));
        }

        /// <summary>
        /// Has the database asked what happened, and reports it to the cluster. Call it after COMMIT or ROLLBACK, also if they
        /// failed. It waits at most 5 s, and 1 s for a connection. It never throws, and may be called again. Without this call
        /// the number is settled about ten seconds after the draw.
        /// </summary>
        public async Task<Settlement> SettleAsync()
        {
            await settler.SettleAsync(this).ConfigureAwait(false);
            // The caller may hold the last connection of the pool. The settler still looks for the row.
            var isKnown = Commit != null && !Commit.Done.IsCompleted && IsCredible;
            return isKnown && IsOpen ? Settlement.Confirmed : settlement;
        }

        /// <summary>
        /// As <see cref="SettleAsync()"/>. The argument says whether the outermost COMMIT has succeeded, whatever savepoints did.
        /// With true, the number returns only if the table proves that its row was undone. With false, it returns even if the database
        /// may have lost a COMMIT. If the connection of the draw is still open, this call may use it: no other thread may do so meanwhile.
        /// </summary>
        public Task<Settlement> SettleAsync(bool committed)
        {
            NoteEnd(committed, true);
            return SettleAsync();
        }

        /// <summary>As <see cref="SettleAsync(bool)"/>, without the wait for the pool and the cluster.</summary>
        public void SettleLater(bool committed)
        {
            NoteEnd(committed, false);
        }

        /// <summary>As <see cref="SettleAsync()"/>, without the wait.</summary>
        public void SettleLater()
        {
            if (IsOpen) settler.SettleLater(this);
        }

        internal bool IsOpen => settlement == Settlement.Pending && !IsUndecidable;

        private void NoteEnd(bool committed, bool isWaiting)
        {
            // Nothing takes the report of a COMMIT back.
            if (Commit != null) return;
            var isRepeated = isUncommitted;
            IsUncommitted = !committed || isUndone;
            if (!IsOpen) return;
            if (!isUncommitted) settler.Commits.SettleCommit(this, isWaiting);
            else if (!isRepeated) settler.SettleRollback(this);
            else if (!isWaiting) settler.SettleLater(this);
        }

        internal void DrawnIn(Sql transaction, string id, HeldConnection held)
        {
            Held = held;
            sql = transaction;
            TransactionId = id;
        }

        internal async Task LookAtRowAsync()
        {
            IsKept = (await table.KeepsRowAsync(sql, Reservation.Row).ConfigureAwait(false)).Item1;
        }

        internal void Decided(Outcome outcome)
        {
            settlement = outcome == Outcome.Used ? Settlement.Confirmed : Settlement.Returned;
        }

        /// <summary>After the transaction was lost. Returns a sentence about the number.</summary>
        internal async Task<string> KeepInDoubtAsync()
        {
            isLost = true;
            try
            {
                if (await table.HasRowAsync(sql, Reservation.Row).ConfigureAwait(false)) return "";
            }
            catch (Exception error) when (Sql.IsFailure(error))
            {
                // Nothing says that it has committed.
            }
            return await DepartAsync().ConfigureAwait(false);
        }

        /// <summary>Has the cluster keep the number in doubt, whatever the table says. Returns a sentence about the number.</summary>
        internal async Task<string> DepartAsync()
        {
            isLost = true;
            try
            {
                await Reservation.DepartAsync("transactionLost").ConfigureAwait(false);
                IsUndecidable = true;
                return " " + Text + " stays in doubt: see tranca sequence reconcile.";
            }
            catch (TrancaException error)
            {
                return " " + Text + " may be issued again (" + error.Code + "): make sure that no document has it.";
            }
        }
    }
}
