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

        private readonly NumberTable table;
        private readonly Settler settler;
        private readonly DbTransaction transaction;
        private readonly SemaphoreSlim turn = new SemaphoreSlim(1);
        private volatile bool isClosed;

        /// <summary>The numbers that somebody must settle, also those whose rows could not be written.</summary>
        internal List<DrawnNumber> Reserved { get; } = new List<DrawnNumber>();

        /// <summary>The numbers that the application has got.</summary>
        internal IEnumerable<DrawnNumber> Drawn => Reserved.Where(number => number.TransactionId != null);

        internal bool IsOpen => !isClosed;

        internal Draws(NumberTable table, Settler settler, DbTransaction transaction)
        {
            this.table = table;
            this.settler = settler;
            this.transaction = transaction;
        }

        internal async Task<DrawnNumber> NextAsync(Owner owner, Sequence sequence, CancellationToken cancellation)
        {
            await turn.WaitAsync(cancellation).ConfigureAwait(false);
            try
            {
                var connection = isClosed ? null : transaction?.Connection;
                if (connection == null)
                {
                    throw new ArgumentException(
                        "transaction: it is null or has ended, expected an open transaction", Mistake.NotInTransaction());
                }
                var sql = new Sql(connection, transaction);
                for (var skips = 0; skips < SkipsMax; skips++)
                {
                    var number = await owner.ReserveForAsync(settler, table, sequence, cancellation).ConfigureAwait(false);
                    Reserved.Add(number);
                    var id = await table.UseAsync(sql, number.Reservation.Row).ConfigureAwait(false);
                    // Emergency mode, or a cluster before its restore, has used it; or this process slept and was shut out.
                    if (id == null) continue;
                    if (Drawn.Take(1).Any(first => first.TransactionId != id)) throw Mistake.TransactionLost();
                    number.DrawnIn(sql, id);
                    return number;
                }
                throw Mistake.CounterBehind(sequence.Name);
            }
            finally
            {
                turn.Release();
            }
        }

        /// <summary>A draw that the work did not wait for must not write its row after the end, where it would commit alone.</summary>
        internal async Task CloseAsync()
        {
            isClosed = true;
            await turn.WaitAsync().ConfigureAwait(false);
            turn.Release();
        }
    }
}
