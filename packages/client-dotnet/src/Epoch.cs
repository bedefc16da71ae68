using System.Linq;

namespace Tranca
{
    /// <summary>
    /// The state of the database server and the transaction at a draw. If a row is missing after a COMMIT, the epoch shows
    /// whether a savepoint has undone the row or the database may have lost it.
    /// </summary>
    internal sealed class Epoch
    {
        /// <summary>The index of the epoch in a result row, after the four columns of the <see cref="Place"/>.</summary>
        private const int Column = 4;

        /// <summary>A text that names the server and the time of its start.</summary>
        private readonly string server;
        private readonly long clockUs;
        /// <summary>A text that changes when a whole transaction rolls back, or "-".</summary>
        private readonly string rollbacks;

        /// <summary>True if the row was written outside any savepoint, and so commits if its transaction does.</summary>
        internal bool IsOutermost { get; }

        internal bool CountsRollbacks => rollbacks != "-";

        private Epoch(string[] words)
        {
            server = words[0];
            clockUs = Sql.Whole(words[1]);
            rollbacks = words[2];
            IsOutermost = words[3] == "1";
        }

        /// <summary>Parses a row of <see cref="Dialect.Epoch"/>. Returns null if the server has left out a part.</summary>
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
