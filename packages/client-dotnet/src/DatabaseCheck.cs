using System;
using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading.Tasks;

namespace Tranca
{
    /// <summary>
    /// Tests whether a real database behaves as drawn numbers require. It needs no cluster, takes two connections, and deletes
    /// its own rows of <c>tranca_numbers</c> at the end.
    /// </summary>
    public sealed class DatabaseCheck
    {
        private const int WaitS = 5;

        private readonly NumberTable table;
        private readonly DbConnection holder;
        private readonly Sql settler;
        private readonly string counter = "#check-" + Guid.NewGuid().ToString("N");
        private long count;

        private DatabaseCheck(NumberTable table, DbConnection holder, Sql settler)
        {
            this.table = table;
            this.holder = holder;
            this.settler = settler;
        }

        /// <summary>Runs the cases, and prints one line for each. Returns true if none has failed.</summary>
        public static Task<bool> RunAsync(DbProviderFactory provider, string connectionString, TextWriter output)
        {
            return RunAsync(NumberTable.Connector(provider, connectionString), output);
        }

#if NET
        /// <summary>Runs the cases on the database of this data source.</summary>
        public static Task<bool> RunAsync(DbDataSource source, TextWriter output)
        {
            return RunAsync(source.CreateConnection, output);
        }

#endif
        /// <summary>Runs the cases with a function that makes a new connection.</summary>
        public static Task<bool> RunAsync(Func<DbConnection> connect, TextWriter output)
        {
            return NumberTable.WithoutContext(async () =>
            {
                try
                {
                    var table = await NumberTable.OpenAsync(connect);
                    output.WriteLine("dialect " + table.Dialect.Name + ", " + table.Place);
                    using (var holder = await table.ConnectAsync())
                    using (var other = await table.ConnectAsync())
                    {
                        return await new DatabaseCheck(table, holder, await table.GuardAsync(other)).RunAsync(output);
                    }
                }
                catch (Exception error) when (error is TrancaException || Sql.IsFailure(error))
                {
                    output.WriteLine("FAILED  table: " + error.Message);
                    return false;
                }
            });
        }

        private async Task<bool> RunAsync(TextWriter output)
        {
            var isRight = true;
            Func<string, string, Func<Task<bool?>>, Task> run = async (name, rule, test) =>
            {
                bool? holds = false;
                try
                {
                    holds = await test();
                }
                catch (Exception error) when (error is TrancaException || Sql.IsFailure(error))
                {
                    rule += " (" + error.Message.Trim() + ")";
                }
                isRight &= holds != false;
                output.WriteLine((holds == null ? "unknown " : holds.Value ? "ok      " : "FAILED  ") + name + ": " + rule);
            };
            await run("rollback", "the row goes with its transaction", async () => await EndAsync(Next(), false) == Outcome.Aborted);
            await run("commit", "a committed row counts as used", async () => await EndAsync(Next(), true) == Outcome.Used);
            await run("open", "an open transaction gets no verdict, and no long wait", OpenAsync);
            await run("others", "another number is settled meanwhile", OthersAsync);
            await run("late", "a holder that comes after the settler writes nothing", LateAsync);
            await run("once", "a used number is not used again", OnceAsync);
            await run("autocommit", "a draw outside a transaction is refused", AutocommitAsync);
            await run("lost", "a transaction that has ended in the middle is noticed", LostAsync);
            await run("shared", "the settler refuses the holder's connection", SharedAsync);
            await run("prune", "old rows go, and the largest number stays", PruneAsync);
            await settler.ExecuteAsync(table.Dialect.DeleteCounter, Next());
            return isRight;
        }

        private Task<bool?> OpenAsync()
        {
            return InTransactionAsync(Next(), async (marked, row, id) =>
            {
                var clock = Stopwatch.StartNew();
                return await DecideAsync(row) == null && clock.Elapsed.TotalSeconds < WaitS;
            });
        }

        private async Task<bool?> OthersAsync()
        {
            var other = Next();
            return await InTransactionAsync(Next(), async (marked, row, id) => await DecideAsync(other) == Outcome.Aborted);
        }

        private async Task<bool?> LateAsync()
        {
            var late = Next();
            if (await DecideAsync(late) != Outcome.Aborted) return false;
            return await InTransactionAsync(late, async (marked, row, id) => id == null
                && await table.UseAsync(marked.Sql, Next()) != null);
        }

        private async Task<bool?> OnceAsync()
        {
            var first = Next();
            var second = Next();
            second.Value = first.Value;
            await EndAsync(first, true);
            return await InTransactionAsync(second, (marked, row, id) => Task.FromResult<bool?>(id == null)) == true
                && await DecideAsync(second) == Outcome.UsedByAnother;
        }

        private async Task<bool?> AutocommitAsync()
        {
            if (table.Dialect.Detect == "" || settler.CommitsEach) return null;
            var row = Next();
            var sql = new Sql(holder) { TimeoutS = WaitS };
            return await IsRefusedAsync("notInTransaction", () => table.UseAsync(sql, row)) && !await table.HasRowAsync(sql, row);
        }

        private async Task<bool?> LostAsync()
        {
            if (table.Dialect.Detect == "") return null;
            return await InTransactionAsync(Next(), async (marked, row, id) =>
            {
                await marked.Sql.ExecuteAsync("ROLLBACK");
                try
                {
                    return !await marked.IsSameAsync(id);
                }
                catch (Exception error) when (Sql.IsFailure(error))
                {
                    return true;
                }
            });
        }

        private Task<bool?> SharedAsync()
        {
            return InTransactionAsync(Next(), async (marked, row, id) =>
            {
                try
                {
                    var isRefused = await IsRefusedAsync("sharedConnection", () => table.GuardAsync(holder));
                    return isRefused || table.Dialect.Detect != "" ? isRefused : (bool?)null;
                }
                catch (InvalidOperationException)
                {
                    // The provider itself has refused the statement, so the case has passed.
                    return true;
                }
            });
        }

        private async Task<bool?> PruneAsync()
        {
            var rows = new[] { Next(), Next() };
            foreach (var row in rows) await EndAsync(row, true);
            await table.ListOldAsync(settler, 1);
            await table.PruneAsync(settler, new Row { Counter = counter, Value = rows.Last().Value, ReservedMs = 2 });
            return !await table.HasRowAsync(settler, rows[0]) && await table.HasRowAsync(settler, rows[1]);
        }

        private async Task<Outcome?> EndAsync(Row number, bool commits)
        {
            await InTransactionAsync(number, (marked, row, id) =>
            {
                if (commits) marked.Commit();
                return Task.FromResult<bool?>(true);
            });
            return await table.DecideAsync(settler, number);
        }

        /// <summary>
        /// Writes a number's row in a new transaction, and runs the test with the transaction's id. Then rolls back, unless the
        /// test has committed.
        /// </summary>
        private async Task<bool?> InTransactionAsync(Row row, Func<MarkedTransaction, Row, string, Task<bool?>> test)
        {
            var marked = new MarkedTransaction(table.Dialect, holder, null);
            try
            {
                marked.Sql.TimeoutS = WaitS;
                await marked.MarkAsync();
                return await test(marked, row, await table.UseAsync(marked.Sql, row));
            }
            finally
            {
                if (!marked.HasEnded) marked.Rollback();
                await marked.CloseAsync();
            }
        }

        private async Task<Outcome?> DecideAsync(Row row)
        {
            try
            {
                return await table.DecideAsync(settler, row);
            }
            catch (DbException)
            {
                return null;
            }
        }

        private static async Task<bool> IsRefusedAsync(string code, Func<Task> call)
        {
            try
            {
                await call();
                return false;
            }
            catch (TrancaException error) when (error.Code == code)
            {
                return true;
            }
        }

        private Row Next()
        {
            count++;
            return new Row { Counter = counter, Value = count.ToString("000000", CultureInfo.InvariantCulture), Reservation = count,
                ReservedMs = 1 };
        }
    }
}
