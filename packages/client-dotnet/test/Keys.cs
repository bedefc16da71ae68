using System;
using System.Data.Common;
using System.Data.Odbc;
using System.Linq;
using System.Threading.Tasks;
using Tranca;

/// <summary>Documents that violate unique keys of several shapes. Each line has the stored numbers, and an x for each failure.</summary>
internal static class Keys
{
    private static Client tranca;
    private static Numbers numbers;
    private static DbConnection connection;
    private static int tables;

    private static async Task Main(string[] args)
    {
        using (tranca = await Client.ConnectAsync(args[0], args[1]))
        using (numbers = await tranca.NumbersAsync(OdbcFactory.Instance, args[2]))
        using (connection = new OdbcConnection(args[2]))
        {
            connection.Open();
            Run("CREATE TABLE line (invoice VARCHAR(20), item VARCHAR(20), PRIMARY KEY (invoice, item))");
            Run("CREATE TABLE customer (id INT PRIMARY KEY)");
            foreach (var part in new[] { "A", "2027", "A&B", "O''Brien", "A ", "550e8400-e29b-41d4-a716-446655440000" })
            {
                await PassTypedInAsync("part VARCHAR(99), number VARCHAR(20), PRIMARY KEY (part, number)", "('" + part + "', '#')");
            }
            await PassTypedInAsync("number VARCHAR(20) PRIMARY KEY", "('INV-#')");

            // MariaDB's error names no table, so a second primary key of one column would leave the look without a result.
            Run("DROP TABLE customer");
            const string columns = "number VARCHAR(20) PRIMARY KEY, order_no VARCHAR(20) UNIQUE, note TEXT, due TIME, total DECIMAL(12, 6)";
            Func<int, string> ofOrder = order => "('#', '00000" + order + "', NULL, '10:00:00', 10)";
            await PostAsync(columns, null, new[] { 2, 3, 3, 4, 5 }.Select(ofOrder).ToArray());
            await PostAsync(columns, "('000003', 'by hand', NULL, '10:00:00', 10)", new[] { 2, 3, 4, 4, 5 }.Select(ofOrder).ToArray());
        }
    }

    private static Task PassTypedInAsync(string columns, string row)
    {
        return PostAsync(columns, row.Replace("#", "000003"), Enumerable.Repeat(row, 5).ToArray());
    }

    /// <summary>Tries each row once in a new table, with the number in place of #.</summary>
    private static async Task PostAsync(string columns, string typedIn, string[] rows)
    {
        var table = "invoice" + ++tables;
        Run("CREATE TABLE " + table + " (" + columns + ")");
        if (typedIn != null) Run("INSERT INTO " + table + " VALUES " + typedIn);
        foreach (var row in rows)
        {
            try
            {
                Console.Write(await numbers.TransactionAsync(connection, async (transaction, draw) =>
                {
                    var number = await draw(tranca.Owner("ana"), table, 6);
                    Run("INSERT INTO " + table + " VALUES " + row.Replace("#", number.Text), transaction);
                    return number.Text.TrimStart('0') + " ";
                }));
            }
            catch (DbException error) when (error.Message.ToLowerInvariant().Contains("duplicate"))
            {
                Console.Write("x ");
            }
        }
        Console.WriteLine();
        Run("DROP TABLE " + table);
    }

    private static void Run(string sql, DbTransaction transaction = null)
    {
        using (var command = connection.CreateCommand())
        {
            command.Transaction = transaction;
            command.CommandText = sql;
            command.ExecuteNonQuery();
        }
    }
}
