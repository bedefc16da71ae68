package tranca;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertFalse;
import static org.junit.Assert.assertThrows;
import static org.junit.Assert.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.Rule;
import org.junit.Test;
import org.junit.function.ThrowingRunnable;
import org.junit.rules.Timeout;

/** Tests license seats, the option `failFast`, and the test helper `EmptyNamespace` with its own licensed products and date. */
public final class ConnectorTest {
  private static final String ADDRESS = System.getProperty("addresses");
  private static final Duration HOUR = Duration.ofHours(1);

  @Rule public final Timeout patience = Timeout.seconds(120);

  @Test
  public void aSeatOutlivesItsConnectorAndEndsAtAnyOther() throws Exception {
    Map<String, Object> ana = Map.of("user", "ana", "group", "sales", "about", Map.of("routine", "shop"));
    long product = Long.getLong("product");
    Seat.Grant first;
    try (Connector tranca = ClientTest.at(ADDRESS).connector()) {
      first = tranca.seat(product, ana).acquire(HOUR);
    }
    assertEquals(List.of(true, false, product, "inUse"), List.of(first.isNew(), first.isEmergency(), first.product(), first.status()));
    try (Connector tranca = ClientTest.at(ADDRESS).connector()) {
      Seat seat = tranca.seat(product, ana);
      Seat.Grant again = seat.acquire(HOUR);
      assertEquals(List.of(false, first.token()), List.of(again.isNew(), again.token()));
      assertEquals(Arrays.asList(null, null), Arrays.asList(again.limitedBy(), again.latestEnd()));
      assertTrue(seat.release());
      assertFalse(seat.release());
      assertEquals("unknownFeature", codeOf(() -> tranca.seat("no such feature", ana).acquire(HOUR)));
      assertThrows(RefusedException.class, () -> seat.acquire(Duration.ofDays(8)));
    }
  }

  @Test
  public void aSeatThatTheLicenseNoLongerCoversNamesTheCauseAndItsLatestEnd() {
    TemporaryMember member = new TemporaryMember();
    try {
      member.set("products", Map.of(4010, 2));
      try (Connector tranca = Tranca.at(member.address).namespace("seats").connector()) {
        Seat ana = tranca.seat(4010, Map.of("user", "ana", "group", "sales"));
        ana.acquire(HOUR);
        tranca.seat(4010, Map.of("user", "bia", "group", "sales")).acquire(HOUR);
        member.set("products", Map.of(4010, 1));
        Seat.Grant limited = ana.acquire(Duration.ofDays(7));
        assertEquals("exhausted", limited.limitedBy());
        assertEquals(24 * 60, Duration.between(Instant.now(), limited.latestEnd()).toMinutes(), 5);
      }
    } finally {
      member.close();
    }
  }

  @Test
  public void aTestSetsItsProductsAndItsDate() {
    Map<String, ?> spec = Map.of("kind", "gapless", "digits", "decimal", "width", 2, "start", "01", "reset", "year", "utcOffsetMinutes", 0);
    Sequence yearly = Sequence.named("nf").spec(spec);
    try (EmptyNamespace test = EmptyNamespace.withProducts(Map.of(4010, 1)); Connector tranca = test.builder().connector()) {
      tranca.seat(4010, Map.of("user", "ana", "group", "sales")).acquire(HOUR);
      assertEquals("exhausted", codeOf(() -> tranca.seat(4010, Map.of("user", "bia", "group", "sales")).acquire(HOUR)));
      for (int year : List.of(2031, 2032)) {
        test.setDate(LocalDate.of(year, 12, 31));
        ReservedNumber number = tranca.owner("ana").reserve(yearly);
        assertEquals(List.of("" + year, "01"), List.of(number.period(), number.text()));
      }
      assertEquals("invalid", codeOf(() -> test.setDate(LocalDate.MAX)));
    }
  }

  @Test
  public void anEmptyListOfNamesNeedsNoCluster() throws Exception {
    try (ServerSocket silent = listen(); Connector tranca = through(silent).connector()) {
      assertEquals(List.of(true, 0L), tranca.withLock(List.of(), lock -> List.<Object>of(lock.isHeld(), lock.token())));
      Lock lock = tranca.owner("ana").lock();
      lock.downgrade();
      assertTrue(lock.isHeld());
      lock.close();
      assertFalse(lock.isHeld());
    }
  }

  @Test
  public void afterOneFullWaitCallsFailAtOnceUntilTheClusterIsBack() throws Exception {
    try (ServerSocket silent = listen();
        Connector patient = through(silent).failFast(false).connector();
        Connector fast = through(silent).connector()) {
      assertTrue(waitsForSession(fast));
      for (Connector tranca : List.of(patient, fast)) assertEquals("unreachable", codeOf(() -> tranca.withLock("a", lock -> null)));
      assertTrue(waitsForSession(patient));
      assertFalse(waitsForSession(fast));
      Threads.start("test", () -> forwardToMember(silent));
      while (!fast.isConnected()) Thread.yield();
      assertTrue(fast.withLock("a", LockView::isHeld));
    }
    assertThrows(IllegalArgumentException.class, () -> ClientTest.at(ADDRESS).failFast(true).connect());
  }

  @Test
  public void anOldMemberIsRefusedAndIsNoOutage() throws Exception {
    try (ServerSocket old = listen()) {
      Threads.start("test", () -> greetAsLeader(old, "0.5.0"));
      Tranca.Builder at = Tranca.at("127.0.0.1:" + old.getLocalPort()).namespace("old").patience(HOUR);
      mustNameUpgrade(at::connect);
      try (Connector fast = at.connector()) {
        mustNameUpgrade(() -> fast.withLock("a", lock -> null));
        mustNameUpgrade(() -> fast.seat(4000, Map.of("user", "ana")).acquire(HOUR));
      }
    }
  }

  @Test
  public void aFrozenClusterEndsTheWaitsWhileTheSessionLivesAndABusyLockDoesNot() throws Exception {
    try (Connector fast = ClientTest.at(ADDRESS).patience(Duration.ofMillis(100)).connector()) {
      while (!fast.isConnected()) Thread.yield();
      Lock held = fast.owner("ana").lock("busy");
      assertEquals("timeout", codeOf(() -> fast.owner("bia").lock(Duration.ofMillis(4200), "busy")));
      CompletableFuture<String> ofLease = new CompletableFuture<>();
      Threads.start("test", () -> ofLease.complete(codeOf(() -> fast.lockLease("busy").acquire(HOUR, HOUR))));
      while (((List<?>) fast.request("lock.get", Map.of("name", "busy")).get("queue")).isEmpty()) Thread.yield();
      signalMember("-STOP");
      try {
        assertEquals("unreachable", ofLease.get());
        assertEquals("unreachable", codeOf(() -> fast.withLock("left", lock -> null)));
        assertTrue(isDown(fast));
      } finally {
        signalMember("-CONT");
      }
      while (isDown(fast)) Thread.yield();
      assertTrue(held.isHeld());
      assertTrue(fast.withLock("left", LockView::isHeld));
    }
  }

  @Test
  public void aCallThatWaitsForALockDoesNotWakeUp() throws Exception {
    try (Connector fast = ClientTest.at(ADDRESS).connector(); Lock held = fast.owner("ana").lock("asleep")) {
      Owner bia = fast.owner("bia");
      assertEquals("held", codeOf(() -> bia.lock(Duration.ZERO, "asleep")));
      long before = countWaitsOfThisThread();
      assertEquals("timeout", codeOf(() -> bia.lock(Duration.ofNanos(5 * OutageDetector.PROBE_NS), "asleep")));
      long waits = countWaitsOfThisThread() - before;
      // One wait is for the answer. The thread may also wait briefly for the inbox.
      assertTrue(waits + " waits", waits <= 3);
    }
  }

  @Test
  public void anOutageDoesNotEndTheRequestForTheDurationOfALease() {
    Map<String, Object> to = Map.of("session", 1, "key", new byte[16], "request", new byte[16]);
    Pending lease = new Pending("lock.lease", Map.of("owner", "lease", "names", List.of("a"), "durationMs", HOUR.toMillis()));
    assertFalse(OutageDetector.mayLeave(lease.carriedTo(to)));
    assertTrue(OutageDetector.mayLeave(new Pending("session.close", Map.of()).carriedTo(to)));
  }

  @Test
  public void aPauseOfTheProcessWithAnUnreadAnswerIsNoOutage() {
    AtomicLong nowMs = new AtomicLong();
    OutageDetector outage =
        new OutageDetector(() -> TimeUnit.MILLISECONDS.toNanos(nowMs.get()), TimeUnit.SECONDS.toNanos(5), new CompletableFuture<>(), null);
    outage.maybeProbe(1, unanswered -> {});
    nowMs.addAndGet(10_000);
    while (!outage.isDown()) nowMs.addAndGet(500);
    assertEquals("the whole patience passes after the pause", 15_000, nowMs.get());
    nowMs.addAndGet(10_000);
    assertTrue("a known outage lasts without checks", outage.isDown());
  }

  @Test
  public void aStallOfTheProcessBeforeTheFirstSessionIsNoOutage() {
    AtomicLong nowMs = new AtomicLong();
    OutageDetector outage =
        new OutageDetector(() -> TimeUnit.MILLISECONDS.toNanos(nowMs.get()), TimeUnit.SECONDS.toNanos(5), new CompletableFuture<>(), null);
    Countdown patience = outage.beginOpeningWait();
    nowMs.addAndGet(6_000);
    while (!outage.isDown()) nowMs.addAndGet(TimeUnit.NANOSECONDS.toMillis(patience.nextWaitNs()));
    assertEquals("the whole patience passes after the stall", 11_000, nowMs.get());
  }

  @Test
  public void aLicenseOfTheGatewayThatArrivesWhileTheConnectorClosesIsLost() throws Exception {
    HttpServer gateway = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    String url = "http://127.0.0.1:" + gateway.getAddress().getPort();
    GatewaySession session = new GatewaySession(new GatewayEndpoint(url, new DialOptions("test", null, null, null)), "name");
    gateway.createContext("/v1/ops/license.checkout", exchange -> {
      session.close();
      byte[] body = Json.write(Map.of("grant", 1, "product", 4000, "status", "inUse")).getBytes("UTF-8");
      exchange.sendResponseHeaders(200, body.length);
      exchange.getResponseBody().write(body);
      exchange.close();
    });
    gateway.setExecutor(work -> Threads.start("test", work));
    gateway.start();
    try {
      assertEquals("closed", session.checkOut(Map.of("owner", "ana")).lossReason());
    } finally {
      gateway.stop(0);
    }
  }

  @Test
  public void aMemberWithoutLockCallsGetsNoLockRequest() throws Exception {
    try (ServerSocket old = listen()) {
      Threads.start("test", () -> greetAsLeader(old, "0.6.0"));
      Connector tranca = Tranca.at("127.0.0.1:" + old.getLocalPort()).namespace("old").connector();
      Map<String, ?> part = Map.of("op", "lock.acquire", "locks", List.of(Map.of("name", "a")), "call", "handle");
      for (ThrowingRunnable call : List.<ThrowingRunnable>of(
          () -> tranca.withLock("a", lock -> null),
          () -> tranca.owner("ana").reentrant(true).lock("a"),
          () -> tranca.request("bundle", Map.of("owner", "ana", "parts", List.of(part))))) {
        RefusedException refusal = assertThrows(RefusedException.class, call);
        assertEquals("levelTooLow", refusal.code());
        assertTrue(refusal.getMessage(), refusal.getMessage().endsWith("tranca upgrade check"));
      }
      ((Sessions) tranca.owner("ana").session).current().discard();
    }
  }

  private static long countWaitsOfThisThread() {
    return ManagementFactory.getThreadMXBean().getThreadInfo(Thread.currentThread().getId()).getWaitedCount();
  }

  private static void signalMember(String signal) throws Exception {
    assertEquals(0, new ProcessBuilder("sh", "-c", "kill " + signal + " " + Long.getLong("pid")).start().waitFor());
  }

  private static boolean isDown(Connector tranca) {
    try {
      tranca.request("lock.get", Map.of("name", "a"));
      return false;
    } catch (UnreachableException down) {
      return true;
    }
  }

  /**
   * Returns true if a call of the connector waits for a session. The call is made on an interrupted thread: only a call that
   * waits notices the interrupt, so the test needs no clock.
   */
  private static boolean waitsForSession(Connector tranca) {
    Thread.currentThread().interrupt();
    String code = codeOf(() -> tranca.withLock("a", lock -> null));
    Thread.interrupted();
    assertTrue(code, List.of("aborted", "unreachable").contains(code));
    return code.equals("aborted");
  }

  private static ServerSocket listen() throws IOException {
    return new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
  }

  private static Tranca.Builder through(ServerSocket server) throws Exception {
    return ClientTest.at("127.0.0.1:" + server.getLocalPort()).patience(Duration.ofMillis(100));
  }

  private static void mustNameUpgrade(ThrowingRunnable call) {
    RefusedException refusal = assertThrows(RefusedException.class, call);
    assertEquals("levelTooLow", refusal.code());
    assertTrue(refusal.getMessage(), refusal.getMessage().endsWith("is older than 0.6.0: upgrade the members first"));
  }

  /** Answers each hello as a leader of this version does, and the opening of a session. It answers nothing else. */
  private static void greetAsLeader(ServerSocket server, String software) {
    Map<String, Object> welcome = Map.of("version", 1, "software", software, "cluster", "old", "node", 1, "name", "n1", "role", "leader");
    while (!server.isClosed()) {
      try (Socket client = server.accept()) {
        client.getOutputStream().write(Line.frame(List.of(Line.OK, 0, welcome)));
        DataInputStream requests = new DataInputStream(client.getInputStream());
        // The first two requests are the hello and session.open.
        for (int count = 0; count < 2; count++) requests.readNBytes(requests.readInt());
        client.getOutputStream().write(Line.frame(List.of(Line.OK, 1, 7)));
        requests.readAllBytes();
      } catch (IOException error) {
        // The client has left, or the test has closed the server socket.
      }
    }
  }

  private static void forwardToMember(ServerSocket server) {
    try {
      while (true) {
        Socket client = server.accept();
        Socket member = new Socket("127.0.0.1", Address.parse(ADDRESS).port);
        Threads.start("test", () -> copy(client, member));
        Threads.start("test", () -> copy(member, client));
      }
    } catch (IOException error) {
      // The test has closed the server socket.
    }
  }

  private static void copy(Socket from, Socket to) {
    try (Socket source = from; Socket target = to) {
      source.getInputStream().transferTo(target.getOutputStream());
    } catch (IOException error) {
      // The client or the member has closed the connection.
    }
  }

  private static String codeOf(ThrowingRunnable call) {
    return assertThrows(TrancaException.class, call).code();
  }
}
