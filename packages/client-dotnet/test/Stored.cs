using System;
using System.Data.Common;
using System.Data.Odbc;
using System.Threading.Tasks;
using Tranca;

/// <summary>Numbers that fail, on any engine. It prints the first number of each transaction.</summary>
internal static class Stored
{
    private static async Task Main(string[] args)
    {
        Func<DbConnection> open = () =>
        {
            var opened = new OdbcConnection(args[2]);
            opened.Open();
            return opened;
        };
        using (var tranca = await Client.ConnectAsync(args[0], args[1]))
        using (var connection = open())
        {
            Run(connection, "CREATE TABLE invoice (serial_no VARCHAR(9) UNIQUE)");
            Run(connection, "INSERT INTO invoice VALUES ('02'), ('A/04')");
            var numbers = await tranca.NumbersAsync(open);
            var sequence = new Sequence("nf") { Width = 2 };
            Func<string, int, Task> post = async (rows, draws) =>
            {
                try
                {
                    await numbers.TransactionAsync(connection, async (transaction, draw) =>
                    {
                        var first = await numbers.DrawAsync(transaction, tranca.Owner("ana"), sequence);
                        for (var count = 1; count < draws; count++) await numbers.DrawAsync(transaction, tranca.Owner("ana"), sequence);
                        Console.Write(first.Text);
                        Run(connection, "INSERT INTO invoice VALUES " + rows.Replace("#", first.Text), transaction);
                    });
                    Console.WriteLine(" stored");
                }
                catch (DbException)
                {
                    Console.Write(" ");
                }
            };
            for (var tries = 0; tries < 3; tries++) await post("('#'), ('#')", 1);
            await post("('#')", 1);
            await post("('#')", 12);
            await post("('#')", 1);
            foreach (var table in new[] { "misspelled", "invoice", "invoice" })
            {
                sequence.HasDocument = (own, number) =>
                    Task.FromResult(Run(own, "SELECT 1 FROM " + table + " WHERE serial_no = 'A/" + number.Text + "'") != null);
                await post("('A/#')", 1);
            }
        }
    }

    private static object Run(DbConnection connection, string sql, DbTransaction transaction = null)
    {
        using (var command = connection.CreateCommand())
        {
            command.Transaction = transaction;
            command.CommandText = sql;
            return command.ExecuteScalar();
        }
    }
}
