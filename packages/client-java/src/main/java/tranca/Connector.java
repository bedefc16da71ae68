package tranca;

import java.sql.SQLException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * The client for a long-running application, such as a web server. It can start while the cluster is down, and opens a new session
 * whenever one is lost. Its owners, mutexes and {@link Numbers} objects stay valid across sessions. A lock or a license ends with the
 * session that took it, and {@link Holdable#whenLost} reports that.
 *
 * <pre>{@code
 * Connector tranca = Tranca.at("10.0.0.10:5555").namespace("production").connector();
 * Numbers numbers = tranca.numbers(pool);
 *
 * tranca.seat(4000, Map.of("user", user, "group", "sales")).acquire(Duration.ofMinutes(30));
 * tranca.withLock("order/" + id, lock -> numbers.transaction((connection, draw) -> insert(connection, draw.next("invoice").text())));
 * }</pre>
 *
 * <p>While no session is open, a call waits for {@link Tranca.Builder#patience}, and then throws {@link UnreachableException}.
 * Further calls throw at once until the cluster is back: see {@link Tranca.Builder#failFast}.
 */
public final class Connector implements AutoCloseable {
  /** The work that {@link Connector#withLock} runs while it holds the locks. */
  @FunctionalInterface
  public interface LockedWork<T, E extends Exception> {
    T run(LockView lock) throws E;
  }

  private final Sessions sessions;
  private final String namespace;
  /** The emergency gateway, or null if the connector has none. */
  private final EmergencyGateway gateway;
  private final Function<Session, Tranca> clientOf;
  private final Mutex.Entries mutexes = new Mutex.Entries();
  private final AtomicLong lockCalls = new AtomicLong();

  Connector(Sessions sessions, String namespace, EmergencyGateway gateway, Function<Session, Tranca> clientOf) {
    this.sessions = sessions;
    this.namespace = namespace;
    this.gateway = gateway;
    this.clientOf = clientOf;
  }

  /** Returns true if a session is open now. */
  public boolean isConnected() {
    return sessions.isOpen();
  }

  /**
   * Returns the seat of a user for a product. This call sends nothing: {@link Seat#acquire} takes the seat.
   *
   * @param fields `user`, and optionally `group`, `company`, `host` and `about`
   */
  public Seat seat(long product, Map<String, ?> fields) {
    return new Seat(sessions, gateway, "product", product, fields);
  }

  /** Returns the seat of a user for a feature, with the fields of {@link #seat(long, Map)}. */
  public Seat seat(String feature, Map<String, ?> fields) {
    return new Seat(sessions, gateway, "feature", feature, fields);
  }

  /**
   * Waits for the lock, runs `work` on this thread, releases the lock, and returns the result of `work`. The lock excludes every other
   * call, also in this process. A `withLock` inside `work` gets the same names again if it runs on this thread. On another thread,
   * and on a worker of a ForkJoinPool, it needs {@link LockRequest#within(LockView)}.
   *
   * @throws TrancaException `notHolder` or `sessionLost` if the lock was lost before `work` had ended; `lockInTransaction` inside
   *     {@link Numbers#transaction} or a transaction of Spring
   */
  public <T, E extends Exception> T withLock(String name, LockedWork<T, E> work) throws E {
    return withLock(LockRequest.of(name), work);
  }

  /** Runs `work` as {@link #withLock(String, LockedWork)} does, with all these names locked. An empty list locks nothing. */
  public <T, E extends Exception> T withLock(Collection<String> names, LockedWork<T, E> work) throws E {
    return withLock(LockRequest.of(names), work);
  }

  /** Runs `work` as {@link #withLock(String, LockedWork)} does, with the names and options of the request. */
  public <T, E extends Exception> T withLock(LockRequest request, LockedWork<T, E> work) throws E {
    String owner = (request.user.isEmpty() ? "" : request.user + " ") + "(task " + lockCalls.incrementAndGet() + ")";
    return new Locker(sessions, owner, Locker.Holder.ONLY_CALL).runBlock(request, work);
  }

  /**
   * Returns the owner with this name, such as a user or a thread. Each of its calls uses the session that is open then.
   */
  public Owner owner(String name) {
    return new Owner(sessions, gateway, name);
  }

  /** Returns a lock that is held for a time, even after this process ends: see {@link Tranca#lockLease}. */
  public LockLease lockLease(String... names) {
    return new LockLease(sessions, namespace, names);
  }

  /** Returns a cluster-wide lock with the interface of a Java lock: see {@link Tranca#mutex}. */
  public Mutex mutex(String name) {
    return new Mutex(sessions, mutexes, name);
  }

  /**
   * Returns the gapless numbers of a database, as {@link Tranca#numbers(DataSource)} does. This call also succeeds
   * while the cluster or the database is down. The object settles numbers until the connector is closed.
   */
  public Numbers numbers(DataSource source) throws SQLException {
    return numbers(source, Tranca::logSettling);
  }

  /**
   * Returns the gapless numbers of a database, with a listener for errors of the background work.
   *
   * @param onError gets each error that delays the settling of a number. The library retries, so only log it.
   */
  public Numbers numbers(DataSource source, Consumer<Exception> onError) throws SQLException {
    return new Numbers(sessions, source, onError);
  }

  /** Sends any request of the protocol in the current session: see {@link Tranca#request}. */
  public Map<String, Object> request(String operation, Map<String, ?> fields) {
    return sessions.request(operation, fields);
  }

  /** Returns the current session, for example to start a watch. Do not keep it, and do not close it. */
  public Tranca client() {
    return clientOf.apply(sessions.live(Wait.INTERRUPTIBLE));
  }

  /** Ends the session, and stops the connector from opening another one. */
  @Override
  public void close() {
    ReportedCommit.finish(sessions);
    sessions.close();
    if (gateway != null) gateway.close();
  }
}
