package tranca;

import java.sql.SQLException;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * The client of a server: it starts without the cluster, and opens a new session whenever one is lost. Its owners, mutexes and
 * numbers stay valid. A lock or a license ends with the session that took it, and {@link Holdable#whenLost} says so.
 *
 * <pre>{@code
 * Connector tranca = Tranca.at("10.0.0.10:5555").namespace("production").connector();
 * DataSource source = tranca.numbers(pool).dataSource();
 * }</pre>
 *
 * <p>While no session is open, a call waits for {@link Tranca.Builder#patience}, and then throws {@link UnreachableException}.
 */
public final class Connector implements AutoCloseable {
  private final Sessions sessions;
  private final String namespace;
  /** Null: there is none. */
  private final EmergencyGateway gateway;
  private final Function<Session, Tranca> clientOf;
  private final Mutex.Entries mutexes = new Mutex.Entries();

  Connector(Sessions sessions, String namespace, EmergencyGateway gateway, Function<Session, Tranca> clientOf) {
    this.sessions = sessions;
    this.namespace = namespace;
    this.gateway = gateway;
    this.clientOf = clientOf;
  }

  /** A session is open. */
  public boolean isConnected() {
    return sessions.isOpen();
  }

  /** A user or thread. Each of its calls uses the session of that moment. */
  public Owner owner(String name) {
    return new Owner(sessions, gateway, name, true);
  }

  /** As {@link Tranca#lockLease}. */
  public LockLease lockLease(String... names) {
    return new LockLease(sessions, namespace, names);
  }

  /** As {@link Tranca#mutex}. */
  public Mutex mutex(String name) {
    return new Mutex(sessions, mutexes, name);
  }

  /** As {@link Tranca#numbers(DataSource)}. It needs no cluster to open, and settles numbers until the connector is closed. */
  public Numbers numbers(DataSource source) throws SQLException {
    return numbers(source, Tranca::logSettling);
  }

  /** @param onError hears why a number could not be settled yet. It is tried again, so this is for the log. */
  public Numbers numbers(DataSource source, Consumer<Exception> onError) throws SQLException {
    return new Numbers(sessions, source, onError);
  }

  /** As {@link Tranca#request}. */
  public Map<String, Object> request(String operation, Map<String, ?> fields) {
    return sessions.request(operation, fields);
  }

  /** The session of the moment, for example for a watch. Do not keep it, and do not close it. */
  public Tranca client() {
    return clientOf.apply(sessions.live(Wait.INTERRUPTIBLE));
  }

  /** Ends the session, and opens no other. */
  @Override
  public void close() {
    ReportedCommit.finish(sessions);
    sessions.close();
    if (gateway != null) gateway.close();
  }
}
