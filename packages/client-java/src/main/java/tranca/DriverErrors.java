package tranca;

import java.net.SocketException;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Classifies the errors of JDBC drivers. */
final class DriverErrors {
  private static final int CAUSES_MAX = 8;
  private static final int SQLITE_READONLY = 8;
  /** SQLite has no code for a missing table, and some drivers of SQL Server and Oracle keep only the message. */
  private static final Pattern NO_TABLE = Pattern.compile("no such table|Invalid object name|ORA-00942");
  /** SQLite's message for a violated unique key. Its drivers report different codes, but the same text. */
  private static final String DUPLICATE_KEY = "UNIQUE constraint failed";
  /** The SQL states of a server that is down, starting or full. 08004, a refused sign-in, is not among them. */
  private static final Pattern UNREACHABLE = Pattern.compile("08(?!004)...|57P0[123]|53300");
  private static final Pattern CREDENTIALS = Pattern.compile("(?i)(?<=//)\\S*@|(?<=jdbc:)\\S+|(password|pwd)\\s*=.*");

  private DriverErrors() {}

  /** Returns true if the database has refused a write outright. It then has neither stored the row nor locked it. */
  static boolean isWriteRefused(Throwable error, Dialect dialect) {
    return layersOf(error).stream().anyMatch(one -> hasCode(one, dialect, "writeRefused") || NO_TABLE.matcher(messageOf(one)).find());
  }

  /** Returns true if the database is down or out of reach. A wrong password or a missing database does not count. */
  static boolean isUnreachable(SQLException error) {
    // A pool reports its own time-out without a state if no attempt to connect has ended yet.
    if (error instanceof SQLTransientConnectionException && error.getSQLState() == null) return true;
    return layersOf(error).stream().anyMatch(one -> one instanceof SocketException
        || one instanceof SQLException && UNREACHABLE.matcher(String.valueOf(((SQLException) one).getSQLState())).matches());
  }

  /**
   * Returns true if InnoDB has refused a read because the table is newer than the transaction's snapshot. That proves
   * that the transaction is still open.
   */
  static boolean isTableTooNew(Throwable error, Dialect dialect) {
    return layersOf(error).stream().anyMatch(one -> hasCode(one, dialect, "tableTooNew"));
  }

  /** Returns the database's message about a violated unique key, or an empty text for any other error. */
  static String violationOf(Throwable error, Dialect dialect) {
    // The error of a batch also quotes the statement with its values, so only the innermost one counts.
    return layersOf(error).stream()
        .filter(one -> hasCode(one, dialect, "duplicateKey") || messageOf(one).contains(DUPLICATE_KEY))
        .reduce((outer, inner) -> inner)
        .map(DriverErrors::messageOf)
        .orElse("");
  }

  /** Returns the driver's message in one line, without the credentials of a URL or a connection string. */
  static String summaryOf(Throwable error) {
    List<Throwable> layers = layersOf(error);
    return CREDENTIALS.matcher(messageOf(layers.get(layers.size() - 1))).replaceAll("").replaceAll("\\s+", " ").strip();
  }

  /** Returns the error and its causes, outermost first, because a framework may have wrapped the driver's error. */
  private static List<Throwable> layersOf(Throwable error) {
    List<Throwable> layers = new ArrayList<>();
    for (Throwable one = error; one != null && layers.size() < CAUSES_MAX; one = one.getCause()) layers.add(one);
    return layers;
  }

  private static String messageOf(Throwable error) {
    return error.getMessage() == null ? error.toString() : error.getMessage();
  }

  private static boolean hasCode(Throwable error, Dialect dialect, String kind) {
    if (!(error instanceof SQLException)) return false;
    SQLException failure = (SQLException) error;
    List<String> codes = Mistake.driverCodes(kind);
    return codes.contains(String.valueOf(failure.getSQLState())) || codes.contains(codeOf(failure.getErrorCode(), dialect));
  }

  private static String codeOf(int number, Dialect dialect) {
    if (dialect.name.equals("sqlserver")) return "MSSQL-" + number;
    if (dialect.name.equals("oracle")) return String.format(Locale.ROOT, "ORA-%05d", number);
    return dialect.isFile() && number == SQLITE_READONLY ? "SQLITE_READONLY" : String.valueOf(number);
  }
}
