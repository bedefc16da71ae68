package tranca;

import java.util.List;

/**
 * What a draw learns of its server and its transaction. A row that is missing after a COMMIT was undone by a savepoint, or the
 * database has lost it. The epoch tells the two apart.
 */
final class Epoch {
  /** The epoch follows the columns of the place and the transaction. */
  private static final int COLUMN = Place.PARTS.size() + 1;

  /** The server and its start. */
  final String server;
  /** The server's clock in microseconds. */
  final long clockUs;
  /** A text that changes when a whole transaction rolls back, or `-` if the engine has none. */
  final String rollbacks;
  /** No savepoint can undo the row, so it commits if its transaction does. */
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
