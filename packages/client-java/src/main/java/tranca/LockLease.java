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
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An exclusive lock that is held for a time, even if the process ends. It survives {@code close()} and a crash.
 *
 * <pre>{@code
 * if (tranca.lockLease("nightly").tryAcquire(Duration.ofHours(1))) nightly();
 * }</pre>
 */
public final class LockLease {
  // In the cluster, a lease is a session without a connection that holds the lock. All clients derive the same session
  // from the same key and names: see docs/scheduled-jobs.md. Until `lock.lease` sets its duration, that session expires
  // two seconds after its last request. So a call that fails halfway needs no cleanup.

  private static final String HOLDER = "lease";
  private static final int KEY_SIZE = 16;
  private static final long TTL_MS = 2_000;
  private static final Duration DURATION_MAX = Duration.ofHours(24);
  private static final long HEARTBEAT_NS = TimeUnit.MILLISECONDS.toNanos(500);
  /**
   * The most attempts of an `acquire` that does not wait. The lease's session may end between two steps, for example in
   * a failover, and the call then starts again.
   */
  private static final int TRIES_MAX = 3;
  private static final Set<String> BUSY = Set.of("held", "timeout", "lockDelay");
  private static final SecureRandom RANDOM = new SecureRandom();

  private final Caller caller;
  private final String namespace;
  private final List<String> names;
  private final boolean isKeyGiven;
  /** True once an `acquire` has used the first key. */
  private final AtomicBoolean isKeyUsed = new AtomicBoolean();
  private volatile String key;
  private volatile long token;

  LockLease(Caller caller, String namespace, String... names) {
    this(caller, namespace, List.of(names), UUID.randomUUID().toString(), false);
  }

  private LockLease(Caller caller, String namespace, List<String> names, String key, boolean isKeyGiven) {
    if (names.isEmpty()) throw new IllegalArgumentException("names: none is given, expected at least one");
    if (key == null || key.isEmpty()) throw new IllegalArgumentException("key: it is null or empty, expected a text");
    this.caller = caller;
    this.namespace = namespace;
    this.names = List.copyOf(new LinkedHashSet<>(names));
    this.key = key;
    this.isKeyGiven = isKeyGiven;
  }

  /**
   * Returns a lease of the same names with this key, which may be any text. Objects with the same names and key are the
   * same holder, in every process.
   */
  public LockLease withKey(String key) {
    return new LockLease(caller, namespace, names, key, true);
  }

  /**
   * Returns the edit lock of these names: a lease that belongs to a user, on every server of an application.
   *
   * @param application the same text on all servers of the application, in at most 200 bytes
   * @param user the text that other users see, in at most 200 bytes
   */
  public UserLease forUser(String application, String user) {
    if (isKeyGiven) throw new IllegalArgumentException("key: it is given, expected none in the lease of a user");
    return new UserLease(caller, names, application, user);
  }

  /**
   * Returns the key. With it and the names, another process with the same client name can renew or release the lease.
   * Without {@link #withKey}, the key is random, and changes with each later `acquire` that succeeds.
   */
  public String key() {
    return key;
  }

  public List<String> names() {
    return names;
  }

  /** Returns the fencing token of this object's last {@link #acquire} or {@link #renew}, or 0 before the first one. */
  public long token() {
    return token;
  }

  /** Takes the lease as {@link #acquire(Duration, Duration)} does, but does not wait for a busy name. */
  public void acquire(Duration duration) {
    acquire(duration, Duration.ZERO);
  }

  /**
   * Takes all names or none. If a given key already has the lease, its time starts again. Without {@link #withKey},
   * each call is a new holder, so extend a lease with {@link #renew}. After an error other than a refusal, the lease
   * may be held, and {@link #release} ends it.
   *
   * @param duration the time from the grant until the lease ends: at least 2 s, and at most 24 h
   * @throws RefusedException `held` without a wait, or `timeout` when the wait is over
   */
  public void acquire(Duration duration, Duration wait) {
    Map<String, Object> terms = terms(duration);
    List<Object> locks = new ArrayList<>();
    for (String name : names) locks.add(Map.of("name", name, "mode", "exclusive"));
    long waitMs = Owner.msOf(wait);
    long startedNs = System.nanoTime();
    String holder = isKeyUsed.getAndSet(true) && !isKeyGiven ? UUID.randomUUID().toString() : key;
    for (int tries = 1; ; tries++) {
      Map<String, Object> session = begin(holder);
      long leftMs = waitMs <= 0 ? waitMs : Owner.restOf(waitMs, startedNs);
      try {
        awaitGrant(session, Map.of("owner", HOLDER, "locks", locks, "waitMs", leftMs));
        key = holder;
        // The last step ignores interrupts. Otherwise the caller could get an error although it holds a lease of hours.
        token = (Long) ask(session, "lock.lease", terms).get("token");
        return;
      } catch (RefusedException refusal) {
        boolean mayWait = waitMs < 0 || Owner.restOf(waitMs, startedNs) > 1;
        if (!refusal.code().equals("sessionUnknown") || (tries >= TRIES_MAX && !mayWait)) throw refusal;
      }
    }
  }

  /** Tries to take the lease as {@link #tryAcquire(Duration, Duration)} does, but does not wait for a busy name. */
  public boolean tryAcquire(Duration duration) {
    return tryAcquire(duration, Duration.ZERO);
  }

  /**
   * Takes the lease as {@link #acquire(Duration, Duration)} does, but returns false if another holder has one of the
   * names.
   */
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
   * Sets the lease to end `duration` from now, which may be earlier or later than before. A duration below 2 s counts
   * as 2 s.
   *
   * @throws RefusedException `notHolder` if the lease has ended
   */
  public void renew(Duration duration) {
    Map<String, Object> terms = terms(duration.isNegative() || duration.isZero() ? Duration.ofMillis(1) : duration);
    token = prolong(begin(key), terms);
  }

  /**
   * Releases the names that this key still holds. Returns false if it did not hold them all. Other holders keep their
   * names.
   */
  public boolean release() {
    Map<String, Object> session = begin(key);
    boolean wasHeld = true;
    try {
      // Shorten the lease first. That shows whether it is held, and ends it within two seconds even if the close is
      // lost.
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
    return Map.of("owner", HOLDER, "names", names, "durationMs", msOf(duration));
  }

  static long msOf(Duration duration) {
    if (duration.isNegative() || duration.isZero() || duration.compareTo(DURATION_MAX) > 0) {
      throw new IllegalArgumentException("duration: " + duration + ", expected 1 ms to 24 h");
    }
    return Owner.msOf(duration);
  }

  /** Sets the lease's remaining time, and returns its fencing token. */
  private long prolong(Map<String, Object> session, Map<String, Object> terms) {
    try {
      return (Long) ask(session, "lock.lease", terms).get("token");
    } catch (RefusedException refusal) {
      if (!refusal.code().equals("sessionUnknown")) throw refusal;
      throw new RefusedException("lock.lease", "notHolder", Map.of("name", names.get(0), "holders", List.of()));
    }
  }

  /** Finds the session of this key's lease, or opens it. Returns the fields `session` and `key` of its requests. */
  private Map<String, Object> begin(String holder) {
    String identity = namespace + "\0" + holder + "\0" + String.join("\0", new TreeSet<>(names));
    try {
      byte[] sessionKey = Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(identity.getBytes(StandardCharsets.UTF_8)), KEY_SIZE);
      Map<String, Object> terms = Map.of("key", sessionKey, "client", HOLDER, "installation", "production", "ttlMs", TTL_MS);
      return Map.of("session", caller.request("session.begin", terms).get("session"), "key", sessionKey);
    } catch (NoSuchAlgorithmException error) {
      throw new IllegalStateException("every Java platform has SHA-256", error);
    }
  }

  private Map<String, Object> ask(Map<String, Object> session, String operation, Map<String, Object> fields) {
    Session carrier = caller.live(Wait.UNINTERRUPTIBLE);
    return carrier.await(send(carrier, session, operation, fields), Wait.UNINTERRUPTIBLE);
  }

  /**
   * Asks for the lock, and waits for the grant. It renews the lease's session meanwhile, because the request would
   * leave the queue when that session expires.
   */
  private void awaitGrant(Map<String, Object> session, Map<String, Object> fields) {
    Session carrier = caller.live(Wait.INTERRUPTIBLE);
    Pending request = send(carrier, session, "lock.acquire", fields);
    for (Pending beat = null; ; ) {
      try {
        Wait.INTERRUPTIBLE.atMost(HEARTBEAT_NS).on(request.answer);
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

  private Pending send(Session carrier, Map<String, Object> session, String operation, Map<String, Object> fields) {
    byte[] request = new byte[KEY_SIZE];
    RANDOM.nextBytes(request);
    Map<String, Object> to = Map.of("session", session.get("session"), "key", session.get("key"), "request", request);
    Pending call = new Pending(operation, fields).carriedTo(to);
    carrier.mustNotBeDown(call);
    carrier.submit(call);
    return call;
  }
}
