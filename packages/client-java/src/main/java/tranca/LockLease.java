package tranca;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * An exclusive lock that is held for a time, whatever becomes of the process. It survives {@code close()} and a crash.
 *
 * <pre>{@code
 * if (tranca.lockLease("nightly").tryAcquire(Duration.ofHours(1))) nightly();
 * }</pre>
 */
public final class LockLease {
  // A lease is a session without a connection that holds the lock. All clients make the same session from the same key and names:
  // see docs/scheduled-jobs.md. Until lock.lease gives it its time, it ends two seconds after its last request. So a call that
  // fails or dies on the way has nothing to give back.

  private static final String HOLDER = "lease";
  private static final int KEY_SIZE = 16;
  private static final long TTL_MS = 2_000;
  private static final Duration DURATION_MAX = Duration.ofHours(24);
  private static final long HEARTBEAT_MS = 500;
  /** The session may end between two steps, for example in a change of leader. A call that does not wait begins anew so often. */
  private static final int TRIES_MAX = 3;
  private static final Set<String> BUSY = Set.of("held", "timeout", "lockDelay");
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Caller caller;
  private final String namespace;
  private final List<String> names;
  private final String key;
  private final byte[] sessionKey;
  private volatile long token;

  LockLease(Caller caller, String namespace, String... names) {
    this(caller, namespace, List.of(names), UUID.randomUUID().toString());
  }

  private LockLease(Caller caller, String namespace, List<String> names, String key) {
    if (names.isEmpty()) throw new IllegalArgumentException("names: none is given, expected at least one");
    if (key == null || key.isEmpty()) throw new IllegalArgumentException("key: it is null or empty, expected a text");
    this.caller = caller;
    this.namespace = namespace;
    this.names = List.copyOf(new LinkedHashSet<>(names));
    this.key = key;
    String identity = namespace + "\0" + key + "\0" + String.join("\0", new TreeSet<>(names));
    try {
      sessionKey = Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(identity.getBytes(StandardCharsets.UTF_8)), KEY_SIZE);
    } catch (NoSuchAlgorithmException error) {
      throw new IllegalStateException("every Java platform has SHA-256", error);
    }
  }

  /** The same names with this key, which is any text. Objects with the same names and key are the same holder, in every process. */
  public LockLease withKey(String key) {
    return new LockLease(caller, namespace, names, key);
  }

  /** By default a new random one. With it and the names, another process of the same client name renews or releases the lease. */
  public String key() {
    return key;
  }

  public List<String> names() {
    return names;
  }

  /** The fencing token of the last {@link #acquire} or {@link #renew} of this object; 0 before. */
  public long token() {
    return token;
  }

  /** As {@link #acquire(Duration, Duration)}, without a wait. */
  public void acquire(Duration duration) {
    acquire(duration, Duration.ZERO);
  }

  /**
   * Takes all names or none, for `duration` from the grant: at least 2 s, and at most 24 h. If this key has the lease already, its
   * time begins anew. Refused `held`, or `timeout` when the wait is over. After an error that is no refusal, the lease may be held:
   * {@link #release} ends it.
   */
  public void acquire(Duration duration, Duration wait) {
    Map<String, Object> terms = terms(duration);
    List<Object> locks = new ArrayList<>();
    for (String name : names) locks.add(Map.of("name", name, "mode", "exclusive"));
    long waitMs = Owner.msOf(wait);
    long startedNs = System.nanoTime();
    for (int tries = 1; ; tries++) {
      long session = begin();
      long leftMs = waitMs <= 0 ? waitMs : Owner.restOf(waitMs, startedNs);
      try {
        awaitGrant(session, Map.of("owner", HOLDER, "locks", locks, "waitMs", leftMs));
        // An interrupt no longer ends the call: its error would hide a lease of hours.
        token = (Long) ask(session, "lock.lease", terms).get("token");
        return;
      } catch (RefusedException refusal) {
        boolean mayWait = waitMs < 0 || Owner.restOf(waitMs, startedNs) > 1;
        if (!refusal.code().equals("sessionUnknown") || (tries >= TRIES_MAX && !mayWait)) throw refusal;
      }
    }
  }

  /** As {@link #tryAcquire(Duration, Duration)}, without a wait. */
  public boolean tryAcquire(Duration duration) {
    return tryAcquire(duration, Duration.ZERO);
  }

  /** As {@link #acquire(Duration, Duration)}, but false if somebody else has one of the names. */
  public boolean tryAcquire(Duration duration, Duration wait) {
    try {
      acquire(duration, wait);
      return true;
    } catch (RefusedException refusal) {
      if (BUSY.contains(refusal.code())) return false;
      throw refusal;
    }
  }

  /**
   * The lease ends `duration` from now, which may be earlier or later than before. Less than 2 s, also zero or less, counts as 2 s.
   * Refused `notHolder` if it has ended.
   */
  public void renew(Duration duration) {
    Map<String, Object> terms = terms(duration.isNegative() || duration.isZero() ? Duration.ofMillis(1) : duration);
    token = prolong(begin(), terms);
  }

  /** Frees what this key still holds. False if that was not every name. The lease of another key stays. */
  public boolean release() {
    long session = begin();
    boolean wasHeld = true;
    try {
      // If this proves that it is held, the lease ends within two seconds even if the next request is lost.
      prolong(session, terms(Duration.ofMillis(1)));
    } catch (RefusedException refusal) {
      if (!refusal.code().equals("notHolder")) throw refusal;
      wasHeld = false;
    }
    try {
      ask(session, "session.close", Map.of());
    } catch (RefusedException refusal) {
      if (!refusal.code().equals("sessionUnknown")) throw refusal;
    }
    return wasHeld;
  }

  private Map<String, Object> terms(Duration duration) {
    if (duration.isNegative() || duration.isZero() || duration.compareTo(DURATION_MAX) > 0) {
      throw new IllegalArgumentException("duration: " + duration + ", expected 1 ms to 24 h");
    }
    return Map.of("owner", HOLDER, "names", names, "durationMs", Owner.msOf(duration));
  }

  /** Gives the token. */
  private long prolong(long session, Map<String, Object> terms) {
    try {
      return (Long) ask(session, "lock.lease", terms).get("token");
    } catch (RefusedException refusal) {
      if (!refusal.code().equals("sessionUnknown")) throw refusal;
      throw new RefusedException("lock.lease", "notHolder", Map.of("name", names.get(0), "holders", List.of()));
    }
  }

  /** Finds the session of the lease, or opens it. */
  private long begin() {
    Map<String, Object> terms = Map.of("key", sessionKey, "client", HOLDER, "installation", "production", "ttlMs", TTL_MS);
    return (Long) caller.request("session.begin", terms).get("session");
  }

  private Map<String, Object> ask(long session, String operation, Map<String, Object> fields) {
    Session carrier = caller.live(Wait.UNINTERRUPTIBLE);
    return carrier.await(send(carrier, session, operation, fields), Wait.UNINTERRUPTIBLE);
  }

  /** A request keeps its place in the queue only while its session gives signs of life. */
  private void awaitGrant(long session, Map<String, Object> fields) {
    Session carrier = caller.live(Wait.INTERRUPTIBLE);
    Pending request = send(carrier, session, "lock.acquire", fields);
    for (Pending beat = null; ; ) {
      try {
        request.answer.get(HEARTBEAT_MS, TimeUnit.MILLISECONDS);
        return;
      } catch (TimeoutException stillWaiting) {
        carrier.checkWhileWaiting(request);
        if (beat == null || beat.answer.isDone()) beat = send(carrier, session, "session.renew", Map.of());
      } catch (ExecutionException error) {
        throw Session.causeOf(error);
      } catch (InterruptedException error) {
        Thread.currentThread().interrupt();
        throw Session.aborted(request);
      }
    }
  }

  private Pending send(Session carrier, long session, String operation, Map<String, Object> fields) {
    byte[] request = new byte[KEY_SIZE];
    RANDOM.nextBytes(request);
    Pending call = new Pending(operation, fields).carriedTo(Map.of("session", session, "key", sessionKey, "request", request));
    carrier.mustNotBeDown(call);
    carrier.submit(call);
    return call;
  }
}
