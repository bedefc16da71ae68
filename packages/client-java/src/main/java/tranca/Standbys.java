package tranca;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The connections to the other members that stay open while a leader serves. A machine that loses power closes no
 * connection, so only the other members can announce the next leader.
 *
 * <p>Only the session's thread uses this class. The thread that dials a connection stays as its reader, even after that
 * member becomes the leader.
 */
final class Standbys {
  private static final int STANDBYS_MAX = 4;
  /**
   * The shortest pause before a standby connection is dialed. Nobody waits for it, and a long random pause keeps all
   * clients from dialing a restarted member at once.
   */
  private static final long PAUSE_MIN_NS = TimeUnit.SECONDS.toNanos(2);
  private static final long PAUSE_MAX_NS = TimeUnit.SECONDS.toNanos(60);
  /** The time after which a quiet connection gets a ping. It is closed if it then stays quiet for the same time. */
  private static final long KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(15);

  private static final class Endpoint {
    /** The time of the next dial, or of the next keep-alive check if the endpoint is connected. */
    long dueNs;
    int failures;
    /** The id of the member that last answered at this address, or null. */
    Long node;
    Line line;
    boolean isDialing;
    boolean isPinged;

    void postpone() {
      long pauseNs = Math.min(PAUSE_MAX_NS, PAUSE_MIN_NS << Math.min(failures / 2, 16));
      dueNs = System.nanoTime() + ThreadLocalRandom.current().nextLong(pauseNs / 2, pauseNs);
    }
  }

  private final DialOptions dialing;
  private final Line.Receiver receiver;
  private final Predicate<Runnable> post;
  private final List<Line> lines = new ArrayList<>();
  private Map<String, Endpoint> endpoints = new LinkedHashMap<>();
  private View leader;
  private long dueNs = System.nanoTime();

  /**
   * @param receiver gets the messages of the connections, and must pass them to {@link #hear}
   * @param post runs a task on the session's thread, and returns false if the session has ended
   */
  Standbys(DialOptions dialing, Line.Receiver receiver, Predicate<Runnable> post) {
    this.dialing = dialing;
    this.receiver = receiver;
    this.post = post;
  }

  boolean isEmpty() {
    return lines.isEmpty();
  }

  /** Returns the time at which {@link #keep} next has work. */
  long dueNs() {
    return dueNs;
  }

  /**
   * Updates the endpoints after a change of the leader or of the members. A new leader resets their counts of failures.
   */
  void follow(Line next, Collection<String> addresses) {
    Map<String, Endpoint> before = endpoints;
    boolean isNew = leader == null || !leader.node.equals(next.view.node);
    endpoints = new LinkedHashMap<>();
    leader = next.view;
    for (String address : addresses) {
      if (endpoints.size() == Search.CANDIDATES_MAX) break;
      Endpoint known = before.remove(address);
      Endpoint endpoint = known == null ? new Endpoint() : known;
      endpoints.put(address, endpoint);
      if (address.equals(next.address)) endpoint.node = leader.node;
      if (leader.node.equals(endpoint.node)) drop(endpoint);
      if (endpoint.line != null || !(isNew || known == null)) continue;
      endpoint.failures = 0;
      endpoint.postpone();
    }
    for (Endpoint endpoint : before.values()) drop(endpoint);
    dueNs = System.nanoTime();
  }

  /** Makes the connections that are missing, and pings quiet ones. */
  void keep(long nowNs) {
    if (nowNs < dueNs) return;
    dueNs = nowNs + PAUSE_MAX_NS;
    for (Map.Entry<String, Endpoint> entry : endpoints.entrySet()) {
      Endpoint endpoint = entry.getValue();
      if (endpoint.line != null && nowNs >= endpoint.dueNs) ping(endpoint, nowNs);
      if (endpoint.line == null && !isWanted(endpoint)) continue;
      if (nowNs >= endpoint.dueNs) startDial(entry.getKey(), endpoint);
      if (!endpoint.isDialing) dueNs = Math.min(dueNs, endpoint.dueNs);
    }
  }

  /**
   * Handles a message from a standby connection, and returns true if it is about the leader. A null message means that
   * the connection broke.
   */
  boolean hear(Line from, List<?> message) {
    if (!lines.contains(from)) return false;
    Endpoint endpoint = endpoints.get(from.address);
    if (message == null) {
      fail(endpoint);
      return false;
    }
    endpoint.isPinged = false;
    endpoint.dueNs = System.nanoTime() + KEEP_ALIVE_NS;
    try {
      if (message.get(0).equals(Line.PING)) from.send(Line.frame(Arrays.asList(Line.PONG, message.get(1))));
      Contract.Event kind = message.get(0).equals(Line.EVENT) ? Contract.PROTOCOL.events.get(message.get(1)) : null;
      if (kind == null) return false;
      from.view.note(kind.name, kind.row.read(message.subList(2, message.size())));
      return kind.name.equals("leader");
    } catch (ClassCastException | NullPointerException | IndexOutOfBoundsException | IllegalArgumentException error) {
      fail(endpoint);
      return false;
    }
  }

  /**
   * Returns the standby connection to a member that has replaced the leader of `current`, or null. The caller then owns
   * that connection.
   *
   * @param current the connection to the leader, or null if there is none
   */
  Line takeLeader(Line current, boolean isSilent) {
    Line best = null;
    for (Line line : lines) {
      if (line.view.leads() && (best == null || line.view.compareTerms(best.view) > 0)) best = line;
    }
    if (best == null) return null;
    boolean isNext =
        current == null || best.view.replaces(current.view) || (isSilent && best.view.compareTerms(current.view) == 0);
    return isNext ? release(endpoints.get(best.address)) : null;
  }

  void close() {
    for (Endpoint endpoint : endpoints.values()) drop(endpoint);
    endpoints.clear();
  }

  private boolean isWanted(Endpoint endpoint) {
    int count = lines.size();
    for (Endpoint one : endpoints.values()) if (one.isDialing) count++;
    return !endpoint.isDialing && count < STANDBYS_MAX && !isConnected(endpoint.node);
  }

  private boolean isConnected(Long node) {
    for (Line line : lines) if (Objects.equals(line.view.node, node)) return true;
    return leader.node.equals(node);
  }

  private void startDial(String address, Endpoint endpoint) {
    try {
      Threads.start("tranca-read", () -> {
        Line line = dial(address);
        boolean isAlive = post.test(() -> dialed(address, endpoint, line));
        if (line == null) return;
        if (isAlive) line.readAll(receiver);
        else line.close();
      });
      endpoint.isDialing = true;
    } catch (OutOfMemoryError error) {
      // The system cannot start another thread. The session works without this standby connection.
      fail(endpoint);
    }
  }

  /**
   * Connects to a member, and returns null on failure. If that address is needed later, the search reports its error.
   */
  private Line dial(String address) {
    try {
      Line.Attempt attempt = new Line.Attempt(address, Address.parse(address).machines().get(0), address, Search.DIAL_TIMEOUT_MAX_MS);
      return Line.dial(attempt, dialing);
    } catch (IOException | RuntimeException error) {
      return null;
    }
  }

  private void dialed(String address, Endpoint endpoint, Line line) {
    endpoint.isDialing = false;
    dueNs = System.nanoTime();
    if (line != null && endpoints.get(address) == endpoint && Objects.equals(line.view.cluster, leader.cluster)) {
      endpoint.node = line.view.node;
      if (!isConnected(endpoint.node)) {
        endpoint.line = line;
        endpoint.failures = 0;
        endpoint.isPinged = false;
        endpoint.dueNs = dueNs + KEEP_ALIVE_NS;
        lines.add(line);
        return;
      }
    }
    if (line != null) line.close();
    fail(endpoint);
  }

  private void ping(Endpoint endpoint, long nowNs) {
    if (endpoint.isPinged) {
      fail(endpoint);
      return;
    }
    endpoint.isPinged = true;
    endpoint.dueNs = nowNs + KEEP_ALIVE_NS;
    endpoint.line.ping();
  }

  private void fail(Endpoint endpoint) {
    drop(endpoint);
    endpoint.failures++;
    endpoint.postpone();
  }

  private void drop(Endpoint endpoint) {
    Line line = release(endpoint);
    if (line != null) line.close();
  }

  private Line release(Endpoint endpoint) {
    Line line = endpoint.line;
    if (line == null) return null;
    endpoint.line = null;
    lines.remove(line);
    endpoint.postpone();
    dueNs = System.nanoTime();
    return line;
  }
}
