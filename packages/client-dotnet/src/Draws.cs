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
        /// <summary>How many numbers that are on documents already one draw passes over.</summary>
        private const int SkipsMax = 10000;
        private const int CountMax = 10000;

        private readonly NumberTable table;
        private readonly Settler settler;
        private readonly DbTransaction transaction;
        private readonly SemaphoreSlim turn = new SemaphoreSlim(1);
        private volatile bool isClosed;

        /// <summary>The numbers that somebody must settle, also those whose rows could not be written.</summary>
        internal List<DrawnNumber> Reserved { get; } = new List<DrawnNumber>();

        /// <summary>The numbers that the application has got.</summary>
        internal IEnumerable<DrawnNumber> Drawn => Reserved.Where(number => number.TransactionId != null);

        /// <summary>For a transaction whose end the library does not see.</summary>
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
            if (count < 0 || count > CountMax) throw Mistake.BadCount(Sql.Text(count));
            var blocks = new List<DrawnNumber>();
            return new DrawnNumbers(await DrawAsync(owner, sequence, count, blocks, cancellation).ConfigureAwait(false), blocks);
        }

        /// <summary>A draw that the work did not wait for must not write its row after the end, where it would commit alone.</summary>
        internal async Task CloseAsync()
        {
            isClosed = true;
            await turn.WaitAsync().ConfigureAwait(false);
            turn.Release();
        }

        /// <summary>
        /// Draws all of the numbers or none. No savepoint and no failover parts the rows of one statement. So <paramref name="blocks"/>
        /// gets only the last number of each, and the others are its companions.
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
                    if (skips >= SkipsMax) throw Mistake.CounterBehind(sequence.Name);
                    var size = Math.Min(count - numbers.Count, table.Dialect.UseMany == "" ? 1 : BoundReservation.BlockMax);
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
                    // Emergency mode, or a cluster before its restore, has used them; or this process slept and was shut out.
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
                    // Midnight does not divide the numbers of one call.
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

        /// <summary>No table can decide about these numbers, and none has to: they have no rows, and the application never got them.</summary>
        private Task GiveBackAsync(List<DrawnNumber> numbers)
        {
            Reserved.RemoveRange(Reserved.Count - numbers.Count, numbers.Count);
            var last = numbers.Last();
            last.Reservation.Companions = numbers.Where(one => one != last).Select(one => one.Reservation).ToList();
            last.IsUncommitted = true;
            last.Reservation.Evidence = "writeRefused";
            return settler.ReportKnownAsync(last, Outcome.Aborted);
        }

        /// <summary>The application may swallow the error of the draw and commit.</summary>
        private async Task TakeBackAsync(Sql sql, BoundReservation block)
        {
            try
            {
                await table.DeleteRowsAsync(sql, block.Companions.Concat(new[] { block }).Select(one => one.Row).ToList()).ConfigureAwait(false);
            }
            catch (Exception error) when (Sql.IsFailure(error))
            {
                // A transaction that takes no DELETE takes no COMMIT either.
            }
        }
    }
}
