package tranca;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import javax.sql.DataSource;

/**
 * Opens the table `tranca_numbers` as soon as the application's database can be reached, and then starts its settler. Until then, it
 * tries again in the background, and at each draw.
 */
final class NumbersOpening {
  private static final long RETRY_MS = 2_000;

  private final Caller session;
  private final DataSource pool;
  private final Consumer<Exception> onError;
  private final BiConsumer<NumberTable, Settler> onOpen;
  private volatile Settler settler;
  private volatile boolean isStopped;

  NumbersOpening(Caller session, DataSource pool, Consumer<Exception> onError, BiConsumer<NumberTable, Settler> onOpen) {
    this.session = session;
    this.pool = pool;
    this.onError = onError;
    this.onOpen = onOpen;
  }

  /**
   * Makes the first attempt to open the table. It throws only errors that waiting cannot cure, such as a wrong
   * password.
   */
  void begin() throws SQLException {
    try {
      open();
    } catch (SQLException error) {
      if (!DriverErrors.isUnreachable(error)) throw error;
      log(error);
      Threads.start("tranca-opening", this::retry);
    }
  }

  /**
   * Opens the table unless it is open. Several threads may try at once, so that none waits for the timeouts of the
   * others.
   */
  void open() throws SQLException {
    if (settler != null) return;
    TableCheck check = new TableCheck(session);
    List<Exception> errors = new ArrayList<>();
    NumberTable table;
    try (Connection connection = pool.getConnection()) {
      table = check.openTable(connection, errors::add);
    }
    Settler made = new Settler(session, pool, table, check, onError);
    synchronized (this) {
      if (settler != null) return;
      if (isStopped) made.stop();
      onOpen.accept(table, made);
      settler = made;
    }
    errors.forEach(made::log);
    made.start();
  }

  void stop() {
    synchronized (this) {
      isStopped = true;
      if (settler == null) return;
    }
    ReportedCommit.finish(settler);
    settler.stop();
  }

  private void retry() {
    while (settler == null) {
      try {
        Thread.sleep(RETRY_MS);
        if (isStopped || session.hasEnded()) return;
        open();
      } catch (InterruptedException ended) {
        return;
      } catch (SQLException | RuntimeException error) {
        log(error);
      }
    }
  }

  private void log(Exception error) {
    try {
      onError.accept(error);
    } catch (RuntimeException ignored) {
      // A failing error listener must not stop the attempts to open the table.
    }
  }
}
