using System;
using System.Collections.Generic;
using System.Data.Common;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>The draws of one transaction. They take turns, because a connection runs one command at a time.</summary>
    internal sealed class Draws
    {
        private readonly NumberTable table;
        private readonly Settler settler;
        private readonly DbTransaction transaction;
        private readonly SemaphoreSlim turn = new SemaphoreSlim(1);
        private volatile bool isClosed;

        /// <summary>
        /// All numbers that must be settled after the transaction, including those whose rows could not be written.
        /// </summary>
        internal List<DrawnNumber> Reserved { get; } = new List<DrawnNumber>();

        /// <summary>The numbers that were given to the application.</summary>
        internal IEnumerable<DrawnNumber> Drawn => Reserved.Where(number => number.TransactionId != null);

        /// <summary>
        /// True if the application ends the transaction. Each draw then reads the <see cref="Epoch"/>, to explain a missing row
        /// later.
        /// </summary>
        internal bool ReadsEpoch { get; set; }

        internal bool IsOpen => !isClosed;

        /// <summary>The locks inside which the library has first seen the transaction.</summary>
        internal Enclosing Around { get; } = Enclosing.Current;

        internal Draws(NumberTable table, Settler settler, DbTransaction transaction)
        {
            this.table = table;
            this.settler = settler;
            this.transaction = transaction;
        }

        internal async Task<DrawnNumber> NextAsync(Owner owner, Sequence sequence, CancellationToken cancellation)
        {
            var blocks = new List<DrawnNumber>();
            await DrawAsync(owner, sequence, 1, blocks, cancellation).ConfigureAwait(false);
            return blocks[0];
        }

        internal async Task<DrawnNumbers> ManyAsync(Owner owner, Sequence sequence, int count, CancellationToken cancellation)
        {
            if (count < 0 || count > Tuning.SequenceCountMax) throw Mistake.BadCount(Sql.Text(count));
            var blocks = new List<DrawnNumber>();
            return new DrawnNumbers(await DrawAsync(owner, sequence, count, blocks, cancellation).ConfigureAwait(false), blocks);
        }

        /// <summary>
        /// Waits for the running draw, and refuses later ones. A row that was written after the end would commit without its
        /// document.
        /// </summary>
        internal async Task CloseAsync()
        {
            isClosed = true;
            await turn.WaitAsync().ConfigureAwait(false);
            turn.Release();
        }

        /// <summary>
        /// Draws all of the numbers or none. The rows of one INSERT share their outcome, so <paramref name="blocks"/> gets only
        /// the last number of each INSERT, with the others as its companions.
        /// </summary>
        private async Task<List<DrawnNumber>> DrawAsync(
            Owner owner, Sequence sequence, int count, List<DrawnNumber> blocks, CancellationToken cancellation)
        {
            await turn.WaitAsync(cancellation).ConfigureAwait(false);
            Sql sql = null;
            List<DrawnNumber> unwritten = null;
            try
            {
                var connection = isClosed ? null : transaction?.Connection;
                if (connection == null)
                {
                    throw new ArgumentException(
                        "transaction: it is null or has ended, expected an open transaction", Mistake.NotInTransaction());
                }
                Around.ThrowIfLockLost();
                sql = new Sql(connection, transaction);
                var held = ReadsEpoch && table.Dialect.Detect != "" ? new HeldConnection(connection, transaction) : null;
                await settler.Returning.WaitForReturnsAsync(sequence).ConfigureAwait(false);
                var numbers = new List<DrawnNumber>();
                var transactionId = Drawn.FirstOrDefault()?.TransactionId;
                for (var skips = 0; numbers.Count < count;)
                {
                    if (skips >= Tuning.SkipsMax) throw Mistake.CounterBehind(sequence.Name);
                    var size = Math.Min(count - numbers.Count, table.Dialect.UseMany == "" ? 1 : Tuning.NumbersPerRequestMax);
                    var reserved = await owner.ReserveForAsync(settler, table, sequence, size, count, cancellation).ConfigureAwait(false);
                    Reserved.AddRange(reserved);
                    var rows = reserved.Select(number => number.Reservation.Row).ToList();
                    Tuple<string, Epoch> use;
                    try
                    {
                        use = ReadsEpoch
                            ? await table.UseInEpochAsync(sql, rows).ConfigureAwait(false)
                            : Tuple.Create(await table.UseManyAsync(sql, rows).ConfigureAwait(false), (Epoch)null);
                    }
                    catch (DbException error) when (DriverErrors.IsWriteRefused(error, table.Dialect))
                    {
                        unwritten = reserved.ToList();
                        throw;
                    }
                    var id = use.Item1;
                    // No row was written, so skip these numbers. They were used in emergency mode or before a restore of the
                    // cluster, or another client has returned them while this process was paused.
                    skips = id == null ? skips + reserved.Count : 0;
                    if (id == null) continue;
                    if (id != (transactionId = transactionId ?? id)) throw Mistake.TransactionLost();
                    var inserted = new HashSet<Row>(rows);
                    var written = reserved.ToLookup(number => inserted.Contains(number.Reservation.Row));
                    var last = written[true].Last();
                    last.Reservation.Companions = written[true].Where(one => one != last).Select(one => one.Reservation).ToList();
                    Reserved.RemoveRange(Reserved.Count - reserved.Count, reserved.Count);
                    Reserved.AddRange(written[false].Concat(new[] { last }));
                    last.Epoch = use.Item2;
                    blocks.Add(last);
                    // Keep all numbers of one call in the same period, even across midnight.
                    if (!string.IsNullOrEmpty(last.Period)) sequence = sequence.In(last.Period);
                    numbers.AddRange(written[true]);
                }
                foreach (var block in blocks) block.DrawnIn(sql, transactionId, held);
                return numbers;
            }
            catch
            {
                foreach (var block in blocks) await TakeBackAsync(sql, block.Reservation).ConfigureAwait(false);
                if (unwritten != null) await GiveBackAsync(unwritten).ConfigureAwait(false);
                throw;
            }
            finally
            {
                turn.Release();
            }
        }

        /// <summary>
        /// Returns numbers whose rows the database has refused. The table need not be asked, because the application never got
        /// them.
        /// </summary>
        private Task GiveBackAsync(List<DrawnNumber> numbers)
        {
            Reserved.RemoveRange(Reserved.Count - numbers.Count, numbers.Count);
            var last = numbers.Last();
            last.Reservation.Companions = numbers.Where(one => one != last).Select(one => one.Reservation).ToList();
            last.IsUncommitted = true;
            last.Reservation.Evidence = "writeRefused";
            return settler.ReportKnownAsync(last, Outcome.Aborted);
        }

        /// <summary>Deletes the rows of a failed draw, because the application may swallow the error and commit.</summary>
        private async Task TakeBackAsync(Sql sql, BoundReservation block)
        {
            try
            {
                await table.DeleteRowsAsync(sql, block.Companions.Concat(new[] { block }).Select(one => one.Row).ToList()).ConfigureAwait(false);
            }
            catch (Exception error) when (Sql.IsFailure(error))
            {
                // A transaction that refuses the DELETE cannot commit either.
            }
        }
    }
}
