package tranca;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.sql.DataSource;

/**
 * One session at the cluster. All threads of a program share it, and take locks and licenses through its owners.
 *
 * <pre>{@code
 * try (Tranca tranca = Tranca.at("10.0.0.1:5555,10.0.0.2:5555").namespace("production").connect()) {
 *   try (Lock lock = tranca.owner("maria").lock("SA1000001")) {
 *     save(record, lock.token());
 *   }
 * }
 * }</pre>
 *
 * <p>A request that has begun waits through broken connections and changes of the leader, and is done once. All errors
 * are {@link TrancaException}s; a value that cannot be right is an IllegalArgumentException before anything is sent.
 */
public final class Tranca implements AutoCloseable {
  private final Session session;
  private final DialOptions dialing;
  private final String namespace;
  private final Duration patience;
  private final Mutex.Entries mutexes = new Mutex.Entries();

  private Tranca(Session session, DialOptions dialing, String namespace, Duration patience) {
    this.patience = patience;
    this.session = session;
    this.dialing = dialing;
    this.namespace = namespace;
  }

  /**
   * Returns a builder for a client of the cluster at these addresses: one or several `host:port`, separated by commas.
   */
  public static Builder at(String addresses) {
    return new Builder(addresses);
  }

  /** The settings of a client. Only the namespace is required. */
  public static final class Builder {
    /**
     * The time limit for opening a connector's session. It is practically endless, because a connector never stops
     * searching.
     */
    private static final long ENDLESS_MS = TimeUnit.DAYS.toMillis(36_500);

    private final Set<String> addresses = new LinkedHashSet<>();
    private final Map<String, Object> terms = new HashMap<>();
    private Duration patience = Duration.ofSeconds(30);
    private SSLContext tls;
    private String serverName;
    private String token;
    private Boolean standby;
    private String emergencyGateway;
    /** The option `failFast`, or null if the program has not set it. */
    private Boolean failsFast;
    private Consumer<SessionLostException> onLost;

    private Builder(String text) {
      for (String address : text.split(",")) {
        if (!address.isBlank()) addresses.add(address.strip());
      }
      if (addresses.isEmpty()) throw new IllegalArgumentException("addresses: none is given, expected host:port");
      for (String address : addresses) Address.parse(address);
      terms.put("client", hostName() + ":" + ProcessHandle.current().pid());
      terms.put("installation", "production");
      terms.put("ttlMs", 30_000L);
      terms.put("lockDelayMs", 0L);
      terms.put("codesMax", 20);
    }

    /** Sets the namespace. Each namespace has separate locks, sequences and codes. */
    public Builder namespace(String namespace) {
      return set("namespace", namespace);
    }

    /** Sets the client name that administrators see. Default: the host name and the process id. */
    public Builder client(String client) {
      return set("client", client);
    }

    /** Sets the kind of installation: `production` (the default), `homologation` or `development`. */
    public Builder installation(String installation) {
      return set("installation", installation);
    }

    /**
     * Sets how long the cluster keeps the session without hearing from the client: 2 s to 10 minutes. Default: 30 s.
     */
    public Builder timeToLive(Duration ttl) {
      return set("ttlMs", ttl.toMillis());
    }

    /** Sets how long this session's locks stay unavailable to others after the session is lost. Default: zero. */
    public Builder lockDelay(Duration delay) {
      return set("lockDelayMs", delay.toMillis());
    }

    /**
     * Limits how many codes (record keys, such as a new customer's id) the session may have reserved at a time. Default: 20. The
     * value 20 applies to each owner, and any other value to the whole session.
     */
    public Builder codesMax(int codes) {
      return set("codesMax", codes);
    }

    /** Sets how long `connect`, `watch` and each call of a connector may wait for a leader. Default: 30 s. */
    public Builder patience(Duration patience) {
      this.patience = patience;
      return this;
    }

    /**
     * With true, an outage does not fill the application's threads. After one call of a {@link Connector} has waited for the whole
     * {@link #patience} without reaching a leader, calls throw {@link UnreachableException} at once until the cluster answers again.
     * A failover, a wait for a busy lock and a stall of this process are no outage. With false, each call waits for the whole
     * patience, which suits a batch job. Default: true.
     */
    public Builder failFast(boolean failsFast) {
      this.failsFast = failsFast;
      return this;
    }

    /** Turns TLS on. {@link Tls} builds the context from certificate files. */
    public Builder tls(SSLContext tls) {
      this.tls = tls;
      return this;
    }

    /** Sets the name that the members' certificates must have. Default: the host of each address. */
    public Builder serverName(String serverName) {
      this.serverName = serverName;
      return this;
    }

    /** Sets the access token. Without TLS, the client sends it only to this machine. */
    public Builder token(String token) {
      this.token = token;
      return this;
    }

    /**
     * With true, the client keeps a connection to each other member, so that it finds the next leader sooner. Default:
     * true with TLS.
     */
    public Builder standby(boolean standby) {
      this.standby = standby;
      return this;
    }

    /**
     * Sets a listener for the loss of a session. It runs on a thread of the library, and should stop all work that
     * relies on the session's locks.
     */
    public Builder onLost(Consumer<SessionLostException> onLost) {
      this.onLost = onLost;
      return this;
    }

    /**
     * Sets the URL of a gateway that grants licenses to a {@link Connector} while no member answers: see
     * docs/emergency.md.
     */
    public Builder emergencyGateway(String url) {
      this.emergencyGateway = url;
      return this;
    }

    /** Returns a connector without waiting for the cluster. It opens a new session whenever one is lost. */
    public Connector connector() {
      DialOptions dialing = dialing();
      GatewayEndpoint endpoint = emergencyGateway == null ? null : new GatewayEndpoint(emergencyGateway, dialing);
      String namespace = (String) terms.get("namespace");
      Duration limit = patience;
      long limitNs = TimeUnit.MILLISECONDS.toNanos(limit.toMillis());
      Sessions sessions = new Sessions(opener(dialing, ENDLESS_MS), limitNs, !Boolean.FALSE.equals(failsFast));
      Map<String, Object> known = Map.of("namespace", namespace, "client", dialing.client, "type", terms.get("installation"));
      EmergencyGateway gateway = endpoint == null ? null : new EmergencyGateway(endpoint, sessions, known);
      return new Connector(sessions, namespace, gateway, session -> new Tranca(session, dialing, namespace, limit));
    }

    /** Opens one session, and waits until it is open. Throws UnreachableException if no leader is found in time. */
    public Tranca connect() {
      if (emergencyGateway != null) throw new IllegalArgumentException("emergencyGateway: it needs connector(), not connect()");
      if (Boolean.TRUE.equals(failsFast)) throw new IllegalArgumentException("failFast: it needs connector(), not connect()");
      DialOptions dialing = dialing();
      Session session = opener(dialing, patience.toMillis()).apply(null);
      try {
        session.awaitOpen(Wait.INTERRUPTIBLE);
      } catch (RuntimeException error) {
        session.discard();
        throw error;
      }
      return new Tranca(session, dialing, (String) terms.get("namespace"), patience);
    }

    private DialOptions dialing() {
      if (terms.get("namespace") == null) throw new IllegalArgumentException("namespace: it is missing, expected a name");
      DialOptions dialing = new DialOptions((String) terms.get("client"), tls, serverName, token);
      for (String address : addresses) dialing.mustNotExpose(address);
      return dialing;
    }

    /**
     * Returns a function that starts sessions. It copies the settings, so later changes of this builder do not affect
     * it.
     */
    private Function<LostSession, Session> opener(DialOptions dialing, long patienceMs) {
      boolean wantsStandbys = standby == null ? tls != null : standby;
      Map<String, Object> fixed = new HashMap<>(terms);
      Consumer<SessionLostException> listener = onLost;
      return before -> new Session(addresses, dialing, fixed, patienceMs, listener, wantsStandbys, before);
    }

    private Builder set(String field, Object value) {
      terms.put(field, value);
      return this;
    }

    private static String hostName() {
      try {
        return InetAddress.getLocalHost().getHostName();
      } catch (UnknownHostException error) {
        return "java";
      }
    }
  }

  /** Returns the owner with this name, such as a user or a thread. Locks, numbers and licenses are taken through it. */
  public Owner owner(String name) {
    return new Owner(session, null, name);
  }

  /**
   * Returns a lock that is held for a time, even after this session ends. This call sends nothing:
   * {@link LockLease#acquire} takes the lock.
   */
  public LockLease lockLease(String... names) {
    return new LockLease(session, namespace, names);
  }

  /**
   * Returns a cluster-wide {@link java.util.concurrent.locks.Lock}. Only one thread of all programs holds it at a time.
   */
  public Mutex mutex(String name) {
    return new Mutex(session, mutexes, name);
  }

  /**
   * Returns gapless numbers that commit together with the rows of a database. Call it once for each database. It
   * creates the table `tranca_numbers` there, and settles the numbers of lost processes while this session lives.
   * Errors that delay the settling go to the System.Logger `tranca`.
   *
   * @param source the pool. The background work takes at most one of its connections.
   * @throws TrancaException `databaseCopied` if the table comes from another database
   */
  public Numbers numbers(DataSource source) throws SQLException {
    return numbers(source, Tranca::logSettling);
  }

  static void logSettling(Exception error) {
    System.getLogger("tranca").log(System.Logger.Level.INFO, "a number is settled later: " + error);
  }

  /**
   * Returns the gapless numbers of a database, with a listener for errors of the background work.
   *
   * @param onError gets each error that delays the settling of a number. The library retries, so only log it.
   */
  public Numbers numbers(DataSource source, Consumer<Exception> onError) throws SQLException {
    return new Numbers(session, source, onError);
  }

  /**
   * Sends any command or read of docs/protocol.md, and returns the fields of its result. Values are numbers, texts,
   * lists and maps, and whole numbers come back as Long. The namespace defaults to that of the session.
   */
  public Map<String, Object> request(String operation, Map<String, ?> fields) {
    return session.request(operation, fields);
  }

  /**
   * Watches the namespace's events from now on, for names that begin with `prefix`. Without `kinds`, it reports all
   * kinds.
   */
  public Watch watch(String prefix, String... kinds) {
    return watchFrom(null, prefix, kinds);
  }

  /** Watches events from a given revision on. To continue an earlier watch, pass its {@link Watch#revision()} + 1. */
  public Watch watchFrom(Long revision, String prefix, String... kinds) {
    Map<String, Object> filters = new HashMap<>();
    filters.put("namespace", namespace);
    filters.put("prefix", prefix);
    filters.put("kinds", List.of(kinds));
    return new Watch(session, dialing, filters, revision, patience.toMillis());
  }

  /** Returns the cluster's number for this session. */
  public long session() {
    return session.number();
  }

  /** Returns how long the session and its grants are guaranteed if the cluster sends nothing more. */
  public Duration remaining() {
    return Duration.ofNanos(session.remainingNs());
  }

  public boolean isLost() {
    return session.isLost();
  }

  /** Ends the session and gives back everything that it holds. */
  @Override
  public void close() {
    ReportedCommit.finish(session);
    session.close();
  }
}
