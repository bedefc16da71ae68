package tranca;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Looks for the leader: asks all addresses at a time, again and again, until one of them leads. */
final class Search {
  /** Called by a thread of the search, once. */
  interface Found {
    void accept(Search search, Line leader);
  }

  private static final int DIAL_TIMEOUT_MS = 1_000;
  private static final int DIAL_TLS_TIMEOUT_MS = 2_000;
  /** A node to which all clients connect at once needs longer. Whoever gives up early only makes it begin again. */
  private static final int DIAL_TIMEOUT_MAX_MS = 16_000;
  private static final long PAUSE_MIN_MS = 10;
  private static final long PAUSE_MAX_MS = 250;
  private static final long REFUSED_PAUSE_MS = 1_000;
  private static final int ADDRESSES_MAX = 64;
  /** A leader that is not reached for this time is perhaps reached through a follower. */
  private static final long RELAY_AFTER_NS = TimeUnit.MILLISECONDS.toNanos(500);
  /** A follower tells when another leader is elected. To dial again would cost a TLS handshake, and delay the election. */
  private static final int ELECTION_MS = 200;

  private final DialOptions options;
  private final String cluster;
  private final Found found;
  private final long startedNs = System.nanoTime();
  private final Map<String, String> complaints = new LinkedHashMap<>();
  private String hint;
  private boolean isOver;

  /**
   * @param cluster the only one whose leader will do; null: any
   * @param failures how many leaders in a row were found in vain: it begins after a pause, so that they are not asked in a
   *     tight loop
   */
  Search(Collection<String> addresses, DialOptions options, String cluster, int failures, Found found) {
    this.options = options;
    this.cluster = cluster;
    this.found = found;
    long pauseMs = failures < 2 ? 0 : Math.min(PAUSE_MAX_MS, PAUSE_MIN_MS << Math.min(failures - 1, 16));
    for (String address : addresses) ask(address, pauseMs);
  }

  synchronized void stop() {
    isOver = true;
    notifyAll();
  }

  /** What each address said last. */
  synchronized String describe() {
    return complaints.entrySet().stream()
        .map(complaint -> complaint.getKey() + ": " + complaint.getValue())
        .collect(Collectors.joining("; "));
  }

  private synchronized void ask(String address, long pauseMs) {
    if (isOver || complaints.containsKey(address) || complaints.size() >= ADDRESSES_MAX) return;
    complaints.put(address, "no answer yet");
    Threads.start("tranca-search", () -> {
      if (pauseMs == 0 || pause(address, "no answer yet", pauseMs)) look(address);
    });
  }

  private void look(String address) {
    long pauseMs = PAUSE_MIN_MS;
    int timeoutMs = options.tls == null ? DIAL_TIMEOUT_MS : DIAL_TLS_TIMEOUT_MS;
    while (true) {
      String said = "it does not lead";
      try {
        if (dial(address, timeoutMs)) return;
      } catch (IOException | RuntimeException error) {
        said = error.getMessage() == null ? error.getClass().getSimpleName() : error.getMessage();
        if (error instanceof Line.HelloRefused) pauseMs = REFUSED_PAUSE_MS;
        else if (error instanceof SocketTimeoutException) timeoutMs = Math.min(2 * timeoutMs, DIAL_TIMEOUT_MAX_MS);
      }
      if (!pause(address, said, pauseMs)) return;
      pauseMs = Math.min(2 * pauseMs, PAUSE_MAX_MS);
    }
  }

  /** False: the search is over. Ends early when another leader is named, since everybody may know more by then. */
  private synchronized boolean pause(String address, String said, long pauseMs) {
    complaints.put(address, said);
    if (isOver) return false;
    try {
      wait(ThreadLocalRandom.current().nextLong(pauseMs / 2, pauseMs + 1));
    } catch (InterruptedException error) {
      return false;
    }
    return !isOver;
  }

  /** True: the search is over. */
  private boolean dial(String address, int timeoutMs) throws IOException {
    boolean relay = System.nanoTime() - startedNs >= RELAY_AFTER_NS;
    Line line = Line.dial(address, options, timeoutMs, relay);
    if (cluster != null && !cluster.equals(line.welcome.get("cluster"))) {
      // It does not know our session, which would look as if that had been lost.
      line.close();
      throw new IOException("it belongs to another cluster, " + line.welcome.get("cluster"));
    }
    boolean isFirst = false;
    try {
      boolean leads = "leader".equals(line.welcome.get("role")) && !Boolean.TRUE.equals(line.welcome.get("draining"));
      isFirst = (leads || willLead(line)) && end();
    } finally {
      if (!isFirst) line.close();
    }
    if (isFirst) found.accept(this, line);
    return isOver();
  }

  /** Follows the node's hints. After the loss of a leader, it also waits a moment for the election. */
  private boolean willLead(Line line) throws IOException {
    for (Object member : (List<?>) line.welcome.getOrDefault("members", List.of())) ask((String) member, 0);
    String named = (String) Fields.of(line.welcome.getOrDefault("leader", Map.of())).get("address");
    // The address that moves with the leader is about to leave this node.
    if (follow(named) || cluster == null || line.address.equals(named)) return false;
    synchronized (this) {
      complaints.put(line.address, "it does not lead");
    }
    Map<String, Object> leader = line.nextLeader(ELECTION_MS);
    if (line.welcome.get("node").equals(leader.get("node"))) return true;
    follow((String) leader.getOrDefault("address", named));
    return false;
  }

  private synchronized boolean isOver() {
    return isOver;
  }

  /** True: it was not over before. */
  private synchronized boolean end() {
    boolean isFirst = !isOver;
    stop();
    return isFirst;
  }

  private synchronized boolean follow(String leader) {
    if (leader != null) ask(leader, 0);
    if (!Objects.equals(leader, hint)) {
      hint = leader;
      notifyAll();
    }
    return isOver;
  }
}
