package tranca;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertTrue;

import com.zaxxer.hikari.HikariDataSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.Timeout;
import org.junit.runner.RunWith;
import org.junit.runners.Parameterized;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.support.TransactionTemplate;

/** Programs that begin and end their transactions themselves, and numbers that fail. The pool has one connection. */
@RunWith(Parameterized.class)
public final class OwnTransactionsTest {
  private static final Sequence INVOICES = Sequence.named("nf").gapless(6);
  private static final List<String> PLAIN = List.of("draw", "commit");
  private static final List<String> VERIFIED = List.of("draw", "verify", "commit");
  private static final List<String> IN_SAVEPOINT = List.of("SAVEPOINT own", "draw", "RELEASE SAVEPOINT own", "commit");
  private static final List<String> UNDONE = List.of("SAVEPOINT own", "draw", "ROLLBACK TO SAVEPOINT own", "commit");
  private static int databases;

  @Parameterized.Parameter public String engine;
  @Rule public final Timeout patience = Timeout.seconds(120);

  private final List<Program> programs = new ArrayList<>();
  private String name;
  private String url;
  private Program erp;

  @Parameterized.Parameters(name = "{0}")
  public static List<String> engines() {
    return List.of("postgresql", "mariadb");
  }

  @Before
  public void openDatabase() throws Exception {
    name = "own" + ++databases;
    String server = System.getProperty(engine.equals("mariadb") ? "mariadb" : "jdbc");
    try (Connection connection = DriverManager.getConnection(server)) {
      connection.createStatement().execute("CREATE SCHEMA " + name);
    }
    url = engine.equals("mariadb") ? server.replace("/erp?", "/" + name + "?") : server + "&currentSchema=" + name;
    erp = start();
  }

  @After
  public void close() {
    for (Program program : programs) {
      program.tranca.close();
      program.pool.close();
    }
  }

  @Test
  public void aCallerWithTheOnlyConnectionGetsItsNumbersSettled() throws SQLException {
    try (Connection connection = erp.pool.getConnection()) {
      for (List<String> steps : List.of(VERIFIED, PLAIN, IN_SAVEPOINT)) {
        DrawnNumber number = erp.play(connection, steps);
        assertEquals(Settlement.CONFIRMED, number.settle(true));
        assertEquals(steps.toString(), "confirmed", erp.stateOf(number.value()));
      }
      DrawnNumbers many = erp.numbers.drawMany(connection, erp.tranca.owner("ana"), INVOICES, 3);
      connection.commit();
      assertEquals(Settlement.CONFIRMED, many.settle(true));
      assertEquals("confirmed", erp.stateOf(many.get(0).value()));
      assertEquals(Settlement.RETURNED, erp.play(connection, List.of("draw", "rollback")).settle(false));
      assertEquals("free", erp.stateOf("000007"));
      // PostgreSQL's driver refuses this call inside a transaction.
      connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
      assertEquals(Settlement.CONFIRMED, erp.play(connection, VERIFIED).settle(true));
      assertEquals("confirmed", erp.stateOf("000007"));
    }
  }

  @Test
  public void settleAfterSettleLaterWaitsUntilTheClusterHasTheNumber() throws Exception {
    // A session's own reads wait for its confirmations, so another session looks.
    Program observer = start();
    try (Connection connection = erp.pool.getConnection()) {
      for (int count = 0; count < 10; count++) {
        DrawnNumber number = erp.play(connection, VERIFIED);
        number.settleLater(true);
        assertEquals(Settlement.CONFIRMED, number.settle());
        assertEquals("confirmed", observer.stateOf(number.value()));
      }
    }
  }

  @Test
  public void settleLeavesTheNextTransactionOfItsConnectionAlone() throws Exception {
    erp.sql.execute("CREATE TABLE note (id int)");
    try (Connection connection = erp.pool.getConnection()) {
      connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      DrawnNumber committed = erp.play(connection, IN_SAVEPOINT);
      DrawnNumber failed = erp.play(connection, List.of("draw", "rollback", "SELECT * FROM note"));
      start().sql.execute("INSERT INTO note VALUES (1)");
      committed.settle(true);
      failed.settle(false);
      assertFalse("the snapshot has lasted", connection.createStatement().executeQuery("SELECT * FROM note").next());
    }
  }

  @Test
  public void aConnectionThatWasGivenBackIsNotUsed() throws SQLException {
    for (boolean isTracked : List.of(false, true)) {
      DrawnNumber number;
      try (Connection connection = (isTracked ? erp.numbers.dataSource() : erp.pool).getConnection()) {
        number = erp.play(connection, PLAIN);
        assertTrue(number.held.take(erp.numbers.table) != null);
        assertEquals("on another thread", null, CompletableFuture.supplyAsync(() -> number.held.take(erp.numbers.table)).join());
      }
      assertEquals(null, number.held.take(erp.numbers.table));
    }
  }

  @Test
  public void aRollbackToASavepointAfterVerifyReturnsTheNumber() throws SQLException {
    try (Connection connection = erp.pool.getConnection()) {
      erp.play(connection, List.of("SAVEPOINT own", "draw", "verify", "ROLLBACK TO SAVEPOINT own", "commit")).settleLater(true);
    }
    while (erp.stateOf("000001").equals("reserved")) erp.numbers.settleDoubts();
    assertEquals("free", erp.stateOf("000001"));
  }

  @Test
  public void aJobClosesItsPoolBeforeItsClient() throws Exception {
    erp.numbers.close();
    for (List<String> steps : List.of(PLAIN, UNDONE, IN_SAVEPOINT)) {
      Program job = start();
      DrawnNumber number;
      try (Connection connection = job.pool.getConnection()) {
        number = job.play(connection, steps);
      }
      job.pool.close();
      number.settleLater(true);
      job.tranca.close();
    }
    assertEquals(List.of("confirmed", "inDoubt", "inDoubt"), firstStates());
    start().numbers.settleDoubts();
    assertEquals("only the missing row needs a person", List.of("confirmed", "inDoubt", "confirmed"), firstStates());
  }

  @Test
  public void aJobThatEndsWithoutClosingConfirmsItsNumber() throws Exception {
    erp.numbers.close();
    List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
    for (String property : List.of("addresses", "ca", "cert", "key")) command.add("-D" + property + "=" + System.getProperty(property));
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), Program.class.getName(), name, url));
    assertEquals(0, new ProcessBuilder(command).inheritIO().start().waitFor());
    assertEquals("confirmed", erp.stateOf("000001"));
  }

  @Test
  public void aNumberThatWasRolledBackGoesToTheNextDocument() throws SQLException {
    for (int turn = 0; turn < 10; turn++) {
      boolean commits = turn % 2 == 1;
      try (Connection connection = erp.pool.getConnection()) {
        DrawnNumber number = erp.play(connection, commits ? VERIFIED : List.of("draw", "rollback"));
        number.settleLater(commits);
        assertEquals(turn / 2 + 1, Integer.parseInt(number.value()));
      }
    }
  }

  @Test
  public void aDrawOvertakesANumberThatKeepsFailing() throws SQLException {
    try (Connection connection = erp.pool.getConnection()) {
      for (int expected : List.of(1, 1, 1, 2)) {
        DrawnNumber number = erp.play(connection, List.of("draw", "rollback"));
        number.settleLater(false);
        assertEquals(expected, Integer.parseInt(number.value()));
      }
    }
  }

  @Test
  public void aNumberThatSpringRollsBackGoesToTheNextDocument() {
    TransactionTemplate template = new TransactionTemplate(new DataSourceTransactionManager(erp.numbers.dataSource()));
    for (int turn = 0; turn < 10; turn++) {
      boolean fails = turn % 2 == 0;
      String value = template.execute(status -> {
        if (fails) status.setRollbackOnly();
        try {
          return erp.play(DataSourceUtils.getConnection(erp.numbers.dataSource()), List.of("draw")).value();
        } catch (SQLException error) {
          throw new AssertionError(error);
        }
      });
      assertEquals(turn / 2 + 1, Integer.parseInt(value));
    }
  }

  @Test
  public void eachKeyGetsPastANumberThatWasTypedIn() {
    erp.sql.execute("CREATE TABLE line (invoice varchar(20), item varchar(20), PRIMARY KEY (invoice, item))");
    erp.sql.execute("CREATE TABLE invoice (part varchar(99), number varchar(20), PRIMARY KEY (part, number))");
    List<String> rows = new ArrayList<>(List.of("('B', 'INV-#')"));
    for (String part : List.of("A", "2027", "A&B", "O''Brien", "C ", "550e8400-e29b-41d4-a716-446655440000")) rows.add("('" + part + "', '#')");
    for (String row : rows) {
      erp.sql.execute("INSERT INTO invoice VALUES " + row.replace("#", "000003"));
      String posted = erp.post(Sequence.named("nf" + rows.indexOf(row)).gapless(6), Collections.nCopies(5, row));
      assertTrue(row + ": " + posted, posted.matches("1 2 x (x 4|4 5)"));
    }
  }

  @Test
  public void onlyTheNumbersOwnKeySetsItAside() {
    erp.sql.execute("CREATE TABLE invoice (number varchar(20) PRIMARY KEY, order_no varchar(20) UNIQUE, note text, day date)");
    assertEquals("a double click", "1 2 x 3 4", erp.post(INVOICES, ofOrders(2, 3, 3, 4, 5)));
    erp.sql.execute("INSERT INTO invoice VALUES ('000005', 'by hand', '10.000000', '2020-01-01')");
    assertEquals("x 6 7", erp.post(INVOICES, ofOrders(7, 8, 9)));
  }

  private static List<String> ofOrders(Integer... orders) {
    return Stream.of(orders).map(order -> "('#', '00000" + order + "', NULL, NULL)").collect(Collectors.toList());
  }

  private List<Object> firstStates() {
    return Stream.of("000001", "000002", "000003").map(erp::stateOf).collect(Collectors.toList());
  }

  private Program start() throws Exception {
    programs.add(new Program(name, url));
    return programs.get(programs.size() - 1);
  }

  /** An application with its own pool and session. */
  static final class Program {
    final HikariDataSource pool = new HikariDataSource();
    final JdbcTemplate sql = new JdbcTemplate(pool);
    final Tranca tranca;
    final Numbers numbers;

    Program(String namespace, String url) throws Exception {
      pool.setJdbcUrl(url);
      pool.setMaximumPoolSize(1);
      tranca = ClientTest.at(System.getProperty("addresses")).namespace(namespace).connect();
      numbers = tranca.numbers(pool, error -> {});
    }

    /** Commits one number, and closes neither the pool nor the client. The arguments are the namespace and the URL. */
    public static void main(String[] args) throws Exception {
      Program job = new Program(args[0], args[1]);
      try (Connection connection = job.pool.getConnection()) {
        job.play(connection, PLAIN).settleLater(true);
      }
    }

    /** Runs the steps. One in capitals is a statement. */
    DrawnNumber play(Connection connection, List<String> steps) throws SQLException {
      connection.setAutoCommit(false);
      DrawnNumber number = null;
      for (String step : steps) {
        if (step.equals("draw")) number = numbers.draw(connection, tranca.owner("ana"), INVOICES);
        else if (step.equals("verify")) number.verify();
        else if (step.equals("commit")) connection.commit();
        else if (step.equals("rollback")) connection.rollback();
        else connection.createStatement().execute(step);
      }
      return number;
    }

    /** Tries each row once, with the number in place of `#`. Gives the numbers, and `x` for a violated key. */
    String post(Sequence sequence, List<String> rows) {
      List<String> results = new ArrayList<>();
      for (String row : rows) {
        try (Connection connection = pool.getConnection()) {
          results.add(numbers.transaction(connection, draw -> {
            String text = draw.next(tranca.owner("ana"), sequence).text();
            connection.createStatement().execute("INSERT INTO invoice VALUES " + row.replace("#", text));
            return text.replaceFirst("^0+", "");
          }));
        } catch (SQLException error) {
          results.add(String.valueOf(error.getSQLState()).startsWith("23") ? "x" : error.toString());
        }
      }
      return String.join(" ", results);
    }

    Object stateOf(String value) {
      return tranca.request("sequence.lookup", Map.of("name", "nf", "scope", INVOICES.fields.get("scope"), "value", value)).get("state");
    }
  }
}
