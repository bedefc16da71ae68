package tranca;

import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/**
 * A search for the leader. It tries all addresses in parallel, and repeats that until one of them leads. Each IP
 * address of a host name gets a separate thread, so one that hangs delays no other.
 */
final class Search {
  /** The receiver of the connection to the leader. A thread of the search calls it once. */
  interface Found {
    void accept(Search search, Line leader);
  }

  private static final int DIAL_TIMEOUT_MS = 1_000;
  private static final int DIAL_TLS_TIMEOUT_MS = 2_000;
  /**
   * The upper limit for the dial timeout, which doubles after each timeout. A member is slow when all clients connect
   * at once, and a client that gives up early only makes it repeat the work.
   */
  static final int DIAL_TIMEOUT_MAX_MS = 16_000;
  private static final long PAUSE_MIN_MS = 10;
  private static final long PAUSE_MAX_MS = 250;
  private static final long REFUSED_PAUSE_MS = 1_000;
  static final int CANDIDATES_MAX = 64;
  /**
   * The time after which the search asks followers to relay the connection, in case the leader cannot be reached
   * directly.
   */
  private static final long RELAY_AFTER_NS = TimeUnit.MILLISECONDS.toNanos(500);
  /**
   * The time for which the search stays connected to a follower, to hear the result of an election. A new dial would
   * cost a TLS handshake, and delay the election.
   */
  private static final int ELECTION_MS = 200;
  /**
   * The time for which the address of a lost leader is dialed with short timeouts, because it may be moving to another
   * machine. A connection attempt during the move loses its first packet, and the system repeats that only after a
   * second.
   */
  static final long MOVE_NS = TimeUnit.SECONDS.toNanos(5);
  private static final long MOVE_STEP_MS = 100;
  /** The factor by which a short dial timeout must exceed the time that the last connection to that address took. */
  private static final int CONNECT_SLACK = 3;

  private final DialOptions options;
  private final String cluster;
  private final LastAnswers answers;
  private final Found found;
  private final Consumer<Map<String, Object>> revoked;
  private final Line lost;
  private final long startedNs = System.nanoTime();
  private final AtomicBoolean isOver = new AtomicBoolean();
  /** Guards the fields below. A monitor would pin a virtual thread that stops the search. */
  private final ReentrantLock guard = new ReentrantLock();
  private final Condition news = guard.newCondition();
  private final Set<String> asked = new HashSet<>();
  private String hint;

  /**
   * Starts the search.
   *
   * @param cluster the name of the cluster whose leader is wanted, or null for any
   * @param failures the number of connections in a row that were given up. From two on, the search begins after a
   *     pause, so that the client does not reconnect in a tight loop.
   * @param lost the connection to the leader that is silent or gone, or null
   * @param revoked gets the detail of a refusal for revoked credentials
   */
  Search(
      Collection<String> addresses,
      DialOptions options,
      String cluster,
      int failures,
      Line lost,
      LastAnswers answers,
      Consumer<Map<String, Object>> revoked,
      Found found) {
    this.revoked = revoked;
    this.lost = lost;
    this.options = options;
    this.cluster = cluster;
    this.answers = answers;
    this.found = found;
    long pauseMs = failures < 2 ? 0 : Math.min(PAUSE_MAX_MS, PAUSE_MIN_MS << Math.min(failures - 1, 16));
    for (String address : addresses) ask(address, null, pauseMs);
  }

  /** Stops the search. Returns false if it had already stopped. */
  boolean stop() {
    boolean isFirst = !isOver.getAndSet(true);
    guarded(news::signalAll);
    return isFirst;
  }

  /**
   * Starts a thread that dials an address, unless one runs. `machine` is one of the address's IP addresses, or null for
   * all.
   */
  private void ask(String address, InetAddress machine, long pauseMs) {
    String label = machine == null ? address : address + " (" + machine.getHostAddress() + ")";
    guarded(() -> {
      if (isOver.get() || asked.size() >= CANDIDATES_MAX || !asked.add(label)) return;
      answers.expect(label);
      Threads.start("tranca-search", () -> {
        if (pauseMs == 0 || pause(pauseMs)) look(address, machine, label);
        guarded(() -> asked.remove(label));
      });
    });
  }

  private void look(String address, InetAddress machine, String label) {
    long pauseMs = PAUSE_MIN_MS;
    int timeoutMs = options.tls == null ? DIAL_TIMEOUT_MS : DIAL_TLS_TIMEOUT_MS;
    while (true) {
      int stepMs = stepMs(address);
      if (stepMs > 0) pauseMs = Math.min(pauseMs, stepMs);
      try {
        // Resolve the name in each round, because a member may get another IP address.
        List<InetAddress> machines = Address.parse(address).machines();
        if (machine != null && (machines.size() == 1 || !machines.contains(machine))) {
          answers.forget(label);
          return;
        } else if (machine == null && machines.size() > 1) {
          answers.forget(label);
          for (InetAddress one : machines) ask(address, one, 0);
        } else {
          Line.Attempt attempt = new Line.Attempt(address, machine == null ? machines.get(0) : machine, label, timeoutMs);
          attempt.relay = System.nanoTime() - startedNs >= RELAY_AFTER_NS;
          if (stepMs > 0) attempt.connectMs = stepMs;
          consider(Line.dial(attempt, options));
        }
      } catch (IOException | RuntimeException error) {
        if (!isOver.get()) answers.record(label, error.getMessage() == null ? error.getClass().getSimpleName() : error.getMessage());
        Map<String, Object> revocation = error instanceof Line.HelloRefused ? ((Line.HelloRefused) error).revocation : null;
        if (revocation != null && !isOver.get()) revoked.accept(revocation);
        if (error instanceof Line.HelloRefused) pauseMs = REFUSED_PAUSE_MS;
        else if (error instanceof Line.NotReached && stepMs > 0) pauseMs = 0;
        else if (error instanceof SocketTimeoutException) timeoutMs = Math.min(2 * timeoutMs, DIAL_TIMEOUT_MAX_MS);
      }
      if (!pause(pauseMs)) return;
      pauseMs = Math.min(Math.max(2 * pauseMs, PAUSE_MIN_MS), PAUSE_MAX_MS);
    }
  }

  /**
   * Returns the short connect timeout for an address that may be moving to another machine, or 0 for any other address.
   */
  private int stepMs(String address) {
    if (lost == null || !lost.address.equals(address) || System.nanoTime() - startedNs >= MOVE_NS) return 0;
    return moveStepMs(lost);
  }

  /**
   * Returns the time between two connection attempts at the address of the lost connection, while that address may be moving
   * to another machine (as a virtual IP address does in a failover).
   */
  static int moveStepMs(Line lost) {
    long measuredMs = TimeUnit.NANOSECONDS.toMillis(CONNECT_SLACK * lost.connectNs);
    return (int) Math.min(Line.CONNECT_TIMEOUT_MS, Math.max(MOVE_STEP_MS, measuredMs));
  }

  /**
   * Pauses before the next dial, and returns false if the search is over. The pause ends early when a member names a
   * new leader.
   */
  private boolean pause(long pauseMs) {
    guard.lock();
    try {
      if (!isOver.get()) news.await(ThreadLocalRandom.current().nextLong(pauseMs / 2, pauseMs + 1), TimeUnit.MILLISECONDS);
      return !isOver.get();
    } catch (InterruptedException error) {
      return false;
    } finally {
      guard.unlock();
    }
  }

  /** Ends the search with this connection if its member leads, and closes the connection otherwise. */
  private void consider(Line line) throws IOException {
    boolean isFirst = false;
    try {
      if (cluster != null && !cluster.equals(line.welcome.get("cluster"))) {
        // Another cluster does not know our session, and its answer would make the session look lost.
        throw new IOException("it belongs to another cluster, " + line.welcome.get("cluster"));
      }
      isFirst = (line.view.leads() || willLead(line)) && stop();
    } finally {
      if (!isFirst) line.close();
    }
    if (isFirst) found.accept(this, line);
  }

  /**
   * Adds the addresses that a follower names to the search. After the loss of a leader, it also waits briefly for the
   * election, and returns true if this member wins it.
   */
  private boolean willLead(Line line) throws IOException {
    if (isOver.get()) return false;
    answers.record(line.label, "it does not lead");
    for (Object member : (List<?>) line.welcome.getOrDefault("members", List.of())) ask((String) member, null, 0);
    String named = (String) Fields.of(line.welcome.getOrDefault("leader", Map.of())).get("address");
    follow(named);
    // Do not wait at a follower that names the dialed address as the leader's: that virtual address is about to leave
    // it.
    if (cluster == null || line.address.equals(named)) return false;
    Map<String, Object> leader = line.nextLeader(ELECTION_MS);
    if (line.welcome.get("node").equals(leader.get("node"))) return true;
    follow((String) leader.getOrDefault("address", named));
    return false;
  }

  private void follow(String leader) {
    if (leader != null) ask(leader, null, 0);
    guarded(() -> {
      if (!Objects.equals(leader, hint)) news.signalAll();
      hint = leader;
    });
  }

  private void guarded(Runnable step) {
    guard.lock();
    try {
      step.run();
    } finally {
      guard.unlock();
    }
  }
}
