using System.Linq;

namespace Tranca
{
    /// <summary>
    /// What a draw learns of its server and its transaction. A row that is missing after a COMMIT was undone by a savepoint, or the
    /// database has lost it. The epoch tells the two apart.
    /// </summary>
    internal sealed class Epoch
    {
        /// <summary>The epoch follows the four columns of the place.</summary>
        private const int Column = 4;

        /// <summary>The server and its start.</summary>
        private readonly string server;
        private readonly long clockUs;
        /// <summary>A text that changes when a whole transaction rolls back, or "-".</summary>
        private readonly string rollbacks;

        /// <summary>No savepoint can undo the row, so it commits if its transaction does.</summary>
        internal bool IsOutermost { get; }

        internal bool CountsRollbacks => rollbacks != "-";

        private Epoch(string[] words)
        {
            server = words[0];
            clockUs = Sql.Whole(words[1]);
            rollbacks = words[2];
            IsOutermost = words[3] == "1";
        }

        /// <summary>Parses a row of <see cref="Dialect.Epoch"/>. Null: the server has left a word out.</summary>
        internal static Epoch Of(object[] columns)
        {
            var words = Sql.Text(columns.ElementAtOrDefault(Column) ?? "").Split(' ');
            return words.Length == 4 ? new Epoch(words) : null;
        }

        /// <summary>Whether the connection has rolled back no whole transaction between this epoch and a later one.</summary>
        internal bool HasNoRollbackUntil(Epoch now) => now?.server == server && now.rollbacks == rollbacks;

        /// <summary>Whether the database cannot have lost a COMMIT between this epoch and a later one.</summary>
        internal bool HasLostNothingUntil(Epoch now, long recoveredUs) => now?.server == server && recoveredUs <= clockUs;
    }
}
