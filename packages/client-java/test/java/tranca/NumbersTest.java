package tranca;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariProxyConnection;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.junit.After;
import org.junit.Before;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TestName;
import org.junit.rules.Timeout;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.jdbc.PgConnection;
import org.postgresql.util.HostSpec;

/** Numbers inside a transaction, against a cluster and the PostgreSQL of the property `jdbc`. Each test has its own schema. */
public final class NumbersTest {
  private static final Sequence INVOICES = Sequence.named("nf").company("01").gapless(6);

  @Rule public final TestName test = new TestName();
  @Rule public final Timeout patience = Timeout.seconds(300);

  private final PGSimpleDataSource source = new PGSimpleDataSource();
  private final List<DrawnNumber> drawn = new ArrayList<>();
  private final Map<Connection, Interruption> late = new ConcurrentHashMap<>();
  private final ThreadLocal<List<String>> prepared = ThreadLocal.withInitial(ArrayList::new);
  private Tranca tranca;
  private Numbers numbers;
  private Connection connection;

  @Before
  public void open() throws Exception {
    source.setUrl(System.getProperty("jdbc"));
    source.setCurrentSchema(test.getMethodName());
    connection = source.getConnection();
    execute("CREATE SCHEMA " + test.getMethodName());
    execute("CREATE TABLE invoice (number text, buyer int UNIQUE DEFERRABLE INITIALLY DEFERRED)");
    tranca = connect();
    numbers = tranca.numbers(source, error -> {});
  }

  @After
  public void close() throws SQLException {
    tranca.close();
    connection.close();
  }

  @Test
  public void aCommitConfirmsAndAnErrorReturns() throws SQLException {
    assertEquals("000001", numbers.transaction(connection, this::post));
    IllegalStateException error = new IllegalStateException("no stock");
    assertEquals(error, assertThrows(IllegalStateException.class, () -> numbers.transaction(connection, draw -> {
      post(draw);
      throw error;
    })));
    assertEquals(List.of("confirmed", "free"), states("000001", "000002"));
    assertTrue(connection.getAutoCommit());

    connection.setAutoCommit(false);
    assertEquals("000002", numbers.transaction(connection, this::post));
    assertFalse(connection.getAutoCommit());
    assertEquals(List.of(false, false, true), drawn.stream().map(DrawnNumber::isReissued).collect(Collectors.toList()));
    assertEquals(List.of("000001", "000002"), invoices());
  }

  @Test
  public void aNameMeansTheExistingSequenceOrTheDefaultOne() throws SQLException {
    assertEquals(List.of("000000001", "000000003", "000000001", "000001", "000002"), numbers.transaction((connection, draw) -> List.of(
        draw.next("order").text(),
        draw.many("order", 2).get(1).text(),
        draw.next(Sequence.named("order").company("02")).text(),
        draw.next(INVOICES).text(),
        draw.next(Sequence.named("nf").company("01")).text())));
    assertEquals(List.of("confirmed", "confirmed"), states("000001", "000002"));
    Map<String, Numbers.Work<?, RuntimeException>> refused = Map.of(
        "definitionDiffers", draw -> draw.next(INVOICES.gapless(3)),
        "unknownSequence", draw -> draw.next(tranca.owner("ana"), Sequence.named("unknown")));
    refused.forEach((code, work) -> assertEquals(code, assertThrows(RefusedException.class, () -> numbers.transaction(connection, work)).code()));
  }

  @Test
  public void aCommitThatTheDatabaseRefusesReturnsTheNumber() throws SQLException {
    SQLException error = assertThrows(SQLException.class, () -> numbers.transaction(connection, draw -> {
      execute("INSERT INTO invoice VALUES (NULL, 1), (NULL, 1)");
      return post(draw);
    }));
    assertEquals("23505", error.getSQLState());
    assertEquals(Settlement.RETURNED, settled(drawn.get(0)));
    assertEquals("000001", numbers.transaction(connection, this::post));
  }

  @Test
  public void aCommitWhoseAnswerIsLostConfirmsTheNumber() throws SQLException {
    Connection breaking = before("commit", 1, () -> {
      connection.commit();
      connection.close();
    });
    assertThrows(SQLException.class, () -> numbers.transaction(breaking, this::post));
    assertEquals(Settlement.CONFIRMED, settled(drawn.get(0)));
    assertEquals(List.of("confirmed"), states("000001"));
  }

  @Test
  public void aConnectionThatBreaksBeforeTheCommitGivesTheDriversError() {
    assertThrows(SQLException.class, () -> numbers.transaction((own, draw) -> {
      drawn.add(draw.next(tranca.owner("ana"), INVOICES));
      own.close();
      return null;
    }));
    assertEquals(Settlement.RETURNED, settled(drawn.get(0)));
  }

  @Test
  public void theDriversOwnConnectionKeepsItsClassAndCommitsNoLateStatement() throws Exception {
    mustCommitNoLateStatement(racing(), own -> (PgConnection) own);
  }

  @Test
  public void aPoolsConnectionCommitsNoLateStatement() throws Exception {
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setDataSource(racing());
      pool.setMaximumPoolSize(2);
      mustCommitNoLateStatement(pool, own -> ((HikariProxyConnection) own).unwrap(PgConnection.class));
    }
  }

  /** Its connections note what is {@link #prepared}. They run their {@link #late} statement as late as a thread can. */
  private DataSource racing() {
    return new PGSimpleDataSource() {
      private static final long serialVersionUID = 1;

      @Override
      public Connection getConnection() throws SQLException {
        HostSpec[] host = {new HostSpec(source.getServerNames()[0], source.getPortNumbers()[0])};
        Properties settings = org.postgresql.Driver.parseURL(source.getUrl(), null);
        settings.setProperty("user", source.getUser());
        settings.setProperty("password", source.getPassword());
        return new PgConnection(host, settings, source.getUrl()) {
          private void runLate() throws SQLException {
            Interruption statement = late.remove(this);
            if (statement != null) statement.run();
          }

          @Override
          public PreparedStatement prepareStatement(String sql) throws SQLException {
            prepared.get().add(sql);
            return super.prepareStatement(sql);
          }

          @Override
          public void setAutoCommit(boolean isOn) throws SQLException {
            super.setAutoCommit(isOn);
            runLate();
          }

          @Override
          public void abort(Executor executor) throws SQLException {
            runLate();
            super.abort(executor);
          }

          @Override
          public void close() throws SQLException {
            runLate();
            super.close();
          }
        };
      }
    };
  }

  private interface Cast {
    PgConnection of(Connection connection) throws SQLException;
  }

  private void mustCommitNoLateStatement(DataSource racing, Cast toDriver) throws SQLException {
    assertThrows(IllegalStateException.class, () -> tranca.numbers(racing, error -> {}).transaction((own, draw) -> {
      PgConnection cast = toDriver.of(own);
      String insert = "INSERT INTO invoice (number) VALUES ('" + draw.next(tranca.owner("ana"), INVOICES).text() + "')";
      // This method sends no BEGIN, even with autocommit off.
      late.put(cast, () -> cast.execSQLUpdate(insert));
      throw new IllegalStateException("deadline");
    }));
    assertEquals(Map.of(), late);
    assertEquals(List.of(), invoices());
    assertEquals(List.of("free"), states("000001"));
  }

  @Test
  public void aDocumentCostsOneShortInsertAndItsCommit() throws SQLException {
    Numbers noted = tranca.numbers(racing());
    // No check of the table comes between the documents.
    noted.settleDoubts();
    noted.close();
    for (int turn = 0; turn < 2; turn++) {
      prepared.get().clear();
      noted.transaction((own, draw) -> draw.next(tranca.owner("ana"), INVOICES));
    }
    assertEquals(List.of(noted.table.dialect.get("useWithServer").text, noted.table.dialect.get("commit").text), prepared.get());
    assertEquals(List.of("confirmed", "confirmed"), states("000001", "000002"));
  }

  @Test
  public void aDatabaseThatWasMovedNeedsNoRestart() throws SQLException {
    execute("ALTER SCHEMA " + test.getMethodName() + " RENAME TO moved");
    source.setCurrentSchema("moved");
    Numbers.ConnectionWork<String, RuntimeException> work = (own, draw) -> draw.next(tranca.owner("ana"), INVOICES).text();
    assertEquals("wrongDatabase", assertThrows(TrancaException.class, () -> numbers.transaction(work)).code());
    execute("DELETE FROM moved.tranca_numbers WHERE counter IN ('#server', '#catalog', '#schema')");
    numbers.settler.questionPlace();
    // The second round begins after the question.
    numbers.settleDoubts();
    numbers.settleDoubts();
    assertTrue(numbers.transaction(work).startsWith("00000"));
  }

  @Test
  public void aDrawThatFindsNoTableReturnsItsNumbers() throws SQLException {
    execute("DROP TABLE tranca_numbers");
    assertEquals("42P01", assertThrows(SQLException.class, () -> numbers.transaction(connection, this::post)).getSQLState());
    assertEquals(List.of("free"), states("000001"));
    assertThrows(SQLException.class, () -> numbers.transaction(connection, draw -> draw.many(tranca.owner("ana"), INVOICES, 2)));
    assertEquals(List.of("free", "free"), states("000001", "000002"));
  }

  @Test
  public void anUnknownSequenceAsksForItsDefinition() {
    Numbers.Work<DrawnNumber, RuntimeException> work = draw -> draw.next(tranca.owner("ana"), Sequence.named("new"));
    assertTrue(assertThrows(RefusedException.class, () -> numbers.transaction(connection, work)).getMessage().contains("gapless(width)"));
  }

  @Test
  public void aDrawOutsideATransactionIsRefused() throws SQLException {
    Owner owner = tranca.owner("ana");
    IllegalArgumentException error =
        assertThrows(IllegalArgumentException.class, () -> numbers.draw(connection, owner, INVOICES));
    assertEquals(Mistake.of("notInTransaction").getMessage(), error.getMessage());
    Numbers.Draw late = numbers.transaction(connection, draw -> draw);
    assertThrows(IllegalStateException.class, () -> late.next(owner, INVOICES));
    assertEquals("000001", numbers.transaction(connection, this::post));
  }

  @Test
  public void aFrameworkSettlesAfterItsCommit() throws SQLException {
    connection.setAutoCommit(false);
    DrawnNumber number = numbers.draw(connection, tranca.owner("ana"), INVOICES);
    assertEquals(Settlement.PENDING, number.settle());
    connection.commit();
    assertEquals(Settlement.CONFIRMED, settled(number));
    assertEquals(List.of("confirmed"), states("000001"));
  }

  @Test
  public void theNumbersOfALostHolderFollowItsTransaction() throws Exception {
    connection.setAutoCommit(false);
    drawAndGetLost();
    assertEquals(1, numbers.settleDoubts());
    assertEquals(List.of("inDoubt"), states("000001"));
    connection.commit();
    assertEquals(0, numbers.settleDoubts());

    DrawnNumber lost = drawAndGetLost();
    connection.rollback();
    assertEquals(0, numbers.settleDoubts());
    assertEquals(List.of("confirmed", "free"), states("000001", "000002"));
    // The document with that number is somebody else's.
    assertEquals("000002", numbers.transaction(connection, this::post));
    assertEquals(Settlement.RETURNED, settled(lost));
  }

  @Test
  public void theBackgroundSettlesWithoutACall() throws Exception {
    connection.setAutoCommit(false);
    try (Watch watch = tranca.watchFrom(2L, "nf", "sequence.confirmed")) {
      drawAndGetLost();
      connection.commit();
      assertEquals("000001", watch.next().get("value"));
    }
  }

  @Test
  public void aHolderThatWakesLateIsShutOut() throws Exception {
    Tranca sleeper = connect();
    Numbers own = sleeper.numbers(source);
    // Its first statement writes the row.
    Connection sleeping = before("prepareStatement", 1, () -> {
      sleeper.close();
      assertEquals(0, numbers.settleDoubts());
    });
    assertThrows(ClosedException.class, () -> own.transaction(sleeping, draw -> draw.next(sleeper.owner("ana"), INVOICES)));
    assertEquals(List.of(), column("SELECT serial_no FROM tranca_numbers WHERE aborted = 0 AND reserved_ms > 0"));
    assertEquals("000001", numbers.transaction(connection, this::post));
  }

  @Test
  public void numbersThatAreOnDocumentsArePassedOver() throws SQLException {
    numbers.transaction(connection, this::post);
    Object counter = drawn.get(0).reservation.row.get("counter");
    execute("INSERT INTO tranca_numbers VALUES ('" + counter + "', '000002', -1, 0, 0)");
    assertEquals("000003", numbers.transaction(connection, this::post));
    assertEquals(List.of("confirmed"), states("000002"));
  }

  @Test
  public void pruningKeepsTombstonesAndTheLargestNumber() throws SQLException {
    execute("INSERT INTO tranca_numbers VALUES ('a', '1', 1, 0, 10), ('a', '2', 2, 2, 10), ('a', '3', -3, 0, 10),"
        + " ('a', '4', 4, 0, 20), ('a', '5', 5, 0, 10), ('b', '1', 6, 0, 10)");
    numbers.settler.prune(20);
    List<String> left = column("SELECT counter || serial_no FROM tranca_numbers WHERE reserved_ms > 0 ORDER BY 1");
    assertEquals(List.of("a2", "a3", "a4", "a5", "b1"), left);
  }

  @Test
  public void clientsThatCreateTheTableAtOnceAgreeOnItsId() throws SQLException {
    execute("DROP TABLE tranca_numbers");
    List<CompletableFuture<Long>> ids = new ArrayList<>();
    for (int at = 0; at < 4; at++) {
      CompletableFuture<Long> id = new CompletableFuture<>();
      ids.add(id);
      Threads.start("test", () -> {
        try (Connection own = source.getConnection()) {
          id.complete(NumberTable.open(own).id);
        } catch (SQLException | RuntimeException error) {
          id.completeExceptionally(error);
        }
      });
    }
    assertEquals(1, ids.stream().map(CompletableFuture::join).distinct().count());
  }

  @Test
  public void aProgramStartsWhileItsDatabaseIsDown() throws Exception {
    int[] ports = source.getPortNumbers();
    try (java.net.ServerSocket free = new java.net.ServerSocket(0)) {
      source.setPortNumbers(new int[] {free.getLocalPort()});
    }
    List<Exception> errors = new java.util.concurrent.CopyOnWriteArrayList<>();
    try (Numbers drawing = tranca.numbers(source, errors::add); Numbers idle = tranca.numbers(source, error -> {})) {
      assertEquals("08001", ((SQLException) errors.get(0)).getSQLState());
      assertEquals("08001", assertThrows(SQLException.class, () -> drawing.transaction((own, draw) -> draw.next(INVOICES))).getSQLState());
      assertEquals("database", assertThrows(TrancaException.class, drawing::settleDoubts).code());
      source.setPortNumbers(ports);
      assertEquals("000001", drawing.transaction(connection, this::post));
      // Without a draw, only the attempts in the background open the table. The rule `patience` limits this wait.
      while (idle.settler == null) Thread.sleep(20);
      assertEquals(drawing.database(), idle.database());
    }
    source.setDatabaseName("misspelled");
    assertEquals("3D000", assertThrows(SQLException.class, () -> tranca.numbers(source)).getSQLState());
  }

  @Test
  public void aTableThatCannotBeCreatedIsAClearError() {
    source.setCurrentSchema("missing");
    SQLException error = assertThrows(SQLException.class, () -> tranca.numbers(source));
    assertEquals("the table tranca_numbers cannot be read or created", error.getMessage());
    assertEquals("3F000", ((SQLException) error.getCause()).getSQLState());
  }

  @Test
  public void aTableThatDoesNotSurviveACrashIsRefused() throws SQLException {
    execute("ALTER TABLE tranca_numbers SET UNLOGGED");
    assertEquals("database", assertThrows(TrancaException.class, () -> tranca.numbers(source)).code());
  }

  /** `settle` gives up on a busy machine. The round comes after it, so the cluster has heard the result too. */
  private Settlement settled(DrawnNumber number) {
    while (number.settle() == Settlement.PENDING) Thread.yield();
    numbers.settleDoubts();
    return number.settle();
  }

  private Tranca connect() throws Exception {
    return ClientTest.at(System.getProperty("addresses")).namespace(test.getMethodName()).connect();
  }

  private String post(Numbers.Draw draw) throws SQLException {
    DrawnNumber number = draw.next(tranca.owner("maria"), INVOICES);
    drawn.add(number);
    execute("INSERT INTO invoice (number) VALUES ('" + number.text() + "')");
    return number.text();
  }

  /** Draws in the open transaction, with a session that ends at once. */
  private DrawnNumber drawAndGetLost() throws Exception {
    try (Tranca holder = connect()) {
      return holder.numbers(source).draw(connection, holder.owner("ana"), INVOICES);
    }
  }

  private List<Object> states(String... values) {
    List<Object> states = new ArrayList<>();
    for (String value : values) {
      Map<String, Object> number = Map.of("name", "nf", "scope", INVOICES.fields.get("scope"), "value", value);
      states.add(tranca.request("sequence.lookup", number).get("state"));
    }
    return states;
  }

  private interface Interruption {
    void run() throws SQLException;
  }

  /** The connection, with something that happens before one call of one method. */
  private Connection before(String method, int call, Interruption interruption) {
    int[] calls = {0};
    Class<?>[] types = {Connection.class};
    return (Connection) Proxy.newProxyInstance(getClass().getClassLoader(), types, (proxy, called, args) -> {
      if (called.getName().equals(method) && ++calls[0] == call) interruption.run();
      try {
        return called.invoke(connection, args);
      } catch (InvocationTargetException error) {
        throw error.getCause();
      }
    });
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private List<String> invoices() throws SQLException {
    return column("SELECT number FROM invoice ORDER BY 1");
  }

  private List<String> column(String sql) throws SQLException {
    try (Statement statement = connection.createStatement(); ResultSet rows = statement.executeQuery(sql)) {
      List<String> values = new ArrayList<>();
      while (rows.next()) values.add(rows.getString(1));
      return values;
    }
  }
}
