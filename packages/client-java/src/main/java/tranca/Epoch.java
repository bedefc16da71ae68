package tranca;

import java.util.List;

/**
 * The state of a database server and a transaction at the time of a draw. If a row is missing after a COMMIT, either a
 * savepoint has undone it, or the database has lost it. A comparison of epochs tells the two cases apart.
 */
final class Epoch {
  /** The index of the epoch's column in a result row. It follows the columns of the place and the transaction. */
  private static final int COLUMN = Place.PARTS.size() + 1;

  /** A text that identifies the server and its last start. */
  final String server;
  /** The server's clock in microseconds. */
  final long clockUs;
  /** A text that changes when a whole transaction rolls back, or `-` if the engine has none. */
  final String rollbacks;
  /** True if the row was written outside all savepoints, so that it commits if its transaction does. */
  final boolean isOutermost;

  /** @param row a result of the statement `epoch`, or of the clause `returningEpoch` */
  Epoch(List<String> row) {
    String[] words = row.get(COLUMN).split(" ");
    server = words[0];
    clockUs = Long.parseLong(words[1]);
    rollbacks = words.length > 2 ? words[2] : "-";
    isOutermost = words.length > 3 && words[3].equals("1");
  }
}
