package tranca;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertNotNull;
import static org.junit.Assert.assertNull;

import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.junit.After;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TestName;
import org.junit.rules.Timeout;
import org.postgresql.ds.PGSimpleDataSource;

/** Confirmations that the next draw carries. Their clock stands still, and the settler asks nothing. */
public final class ConfirmationsTest {
  private static final String RESERVE = "sequence.reserve";

  @Rule public final TestName test = new TestName();
  @Rule public final Timeout patience = Timeout.seconds(300);

  private final PGSimpleDataSource source = new PGSimpleDataSource();
  private final BlockingQueue<Pending> entered = new LinkedBlockingQueue<>();
  private final AtomicLong nowNs = new AtomicLong();
  private Tranca busy;
  private Tranca other;
  private Numbers numbers;

  @After
  public void close() {
    if (busy != null) busy.close();
    if (other != null) other.close();
  }

  @Test
  public void aDocumentCostsOneRequestAndCloseSendsTheLast() throws Exception {
    open();
    for (int count = 0; count < 10; count++) post("nf");
    assertEquals(Collections.nCopies(10, RESERVE), operations());
    assertEquals(List.of("confirmed", "reserved"), List.of(state(other, "000010"), state(other, "000011")));
    assertEquals(List.of("000011"), new ArrayList<>(CommittedNumbers.OF_PROCESS.of(numbers.database()).values()));
    busy.close();
    assertEquals("confirmed", state(other, "000011"));
  }

  @Test
  public void aSeatALockAndADocumentCostFourRaftEntriesAtAnyPace() throws Exception {
    open();
    Owner maria = busy.owner("maria");
    Seat seat = new Seat(maria.session, null, "product", Long.getLong("product"), Map.of("user", "maria"));
    int count = 100;
    for (long pauseNs : List.of(0L, 2 * Confirmations.WAIT_NS)) {
      long first = lastRaftIndex();
      for (int at = 0; at < count; at++) {
        nowNs.addAndGet(pauseNs);
        seat.acquire(Duration.ofMinutes(30));
        maria.withLock(LockRequest.of("order/17"), lock -> post("nf"));
      }
      // The tolerance is for the entries that the member writes meanwhile for its clock and for other sessions.
      assertEquals(4, (lastRaftIndex() - first) / (double) count, 0.1);
    }
    assertEquals("confirmed", state(other, "000201"));
    seat.release();
  }

  @Test
  public void theSessionReadsItsOwnAndABorrowedConnectionWaits() throws Exception {
    open();
    assertEquals("confirmed", state(busy, post("nf")));
    try (Connection connection = source.getConnection()) {
      assertEquals("confirmed", state(other, numbers.transaction(connection, draw -> next(draw, "nf"))));
    }
  }

  @Test
  public void withoutANextDrawItLeavesAlone() throws Exception {
    open();
    String value = post("nf");
    post("orders");
    assertEquals("reserved", state(other, value));
    entered.clear();
    nowNs.addAndGet(Confirmations.WAIT_NS);
    entered.take().answer.join();
    assertEquals("confirmed", state(other, value));
  }

  @Test
  public void whatADrawDoesNotConfirmLeavesAlone() {
    mustLeaveAlone(draw -> draw.answer.completeExceptionally(new TrancaException("exhausted", "no number")));
    mustLeaveAlone(draw -> draw.answer.complete(Map.of("confirmed", 0L)));
  }

  private void mustLeaveAlone(Consumer<Pending> answer) {
    Confirmations all = new Confirmations(entered::add, nowNs::get);
    Map<String, Object> number = Map.of("owner", "maria", "name", "nf", "scope", Map.of(), "value", "1", "id", 1L);
    Map<String, Object> asked = Map.of("owner", "maria", "name", "nf", "database", 7L);
    assertNull(all.admit(number, false));
    all.accept(new Pending(RESERVE, asked));
    all.accept(all.admit(number, false));
    Pending draw = new Pending(RESERVE, asked);
    all.accept(draw);
    entered.clear();
    answer.accept(draw);
    all.advance();
    assertEquals(List.of("sequence.confirm"), operations());
    assertNotNull(all.admit(number, false));
    all.end(new ClosedException());
  }

  @SuppressWarnings("unchecked")
  private void open() throws Exception {
    source.setUrl(System.getProperty("jdbc"));
    source.setCurrentSchema(test.getMethodName());
    try (Connection connection = source.getConnection()) {
      connection.createStatement().execute("CREATE SCHEMA " + test.getMethodName());
    }
    busy = ClientTest.at(System.getProperty("addresses")).namespace(test.getMethodName()).connect();
    other = ClientTest.at(System.getProperty("addresses")).namespace(test.getMethodName()).connect();
    Object session = field(Tranca.class, "session").get(busy);
    Object all = field(Session.class, "confirmations").get(session);
    Consumer<Pending> enter = (Consumer<Pending>) field(Confirmations.class, "enter").get(all);
    Consumer<Pending> note = entered::add;
    field(Confirmations.class, "enter").set(all, note.andThen(enter));
    nowNs.set(System.nanoTime());
    field(Confirmations.class, "clock").set(all, (LongSupplier) nowNs::get);
    Class<?>[] types = {Caller.class};
    Caller withoutDoubts = (Caller) Proxy.newProxyInstance(getClass().getClassLoader(), types, (proxy, called, args) ->
        called.getName().equals("request") && args[0].equals("sequence.inDoubt")
            ? Map.of("numbers", List.of())
            : called.invoke(session, args));
    numbers = new Numbers(withoutDoubts, source, error -> {});
    // The first document shows that the session is busy.
    assertEquals("confirmed", state(other, post("nf")));
    entered.clear();
  }

  private static Field field(Class<?> type, String name) throws NoSuchFieldException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  private String post(String name) throws SQLException {
    return numbers.transaction((connection, draw) -> next(draw, name));
  }

  private String next(Numbers.Draw draw, String name) throws SQLException {
    return draw.next(busy.owner("maria"), Sequence.named(name).gapless(6)).text();
  }

  private long lastRaftIndex() {
    return (Long) Fields.of(other.request("status", Map.of()).get("status")).get("lastIndex");
  }

  private List<String> operations() {
    return entered.stream().map(one -> one.operation.name).filter(name -> name.startsWith("sequence.")).collect(Collectors.toList());
  }

  private static Object state(Tranca client, String value) {
    Object scope = Sequence.named("nf").fields.get("scope");
    return client.request("sequence.lookup", Map.of("name", "nf", "scope", scope, "value", value)).get("state");
  }
}
