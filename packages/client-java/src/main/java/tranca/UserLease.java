package tranca;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * An edit lock: an exclusive lock that belongs to a user for a time, on every server of an application. Its calls never wait.
 *
 * <pre>{@code
 * UserLease lease = tranca.lockLease("order/42").forUser("shop", "maria");
 * lease.acquire(Duration.ofMinutes(10)); // put lease.token() into the form
 * lease.save(form.token, lock -> store(form)); // in a later request
 * }</pre>
 */
public final class UserLease {
  /** The user who has a lease. */
  public static final class Holder {
    private final Map<?, ?> fields;

    private Holder(Map<?, ?> fields) {
      this.fields = fields;
    }

    public String user() {
      return (String) fields.get("owner");
    }

    public String application() {
      return (String) fields.get("client");
    }

    public Instant since() {
      return Instant.ofEpochMilli((Long) fields.get("sinceMs"));
    }

    public Instant until() {
      return Instant.ofEpochMilli((Long) fields.get("untilMs"));
    }
  }

  private static final int HOLDER_SIZE_MAX = 200;
  private static final AtomicLong SAVES = new AtomicLong();

  private final Caller caller;
  private final List<String> names;
  private final String application;
  private final String user;
  private volatile Map<String, Object> grant = Map.of("token", 0L, "sinceMs", 0L, "untilMs", 0L);

  UserLease(Caller caller, List<String> names, String application, String user) {
    this.caller = caller;
    this.names = names;
    this.application = checked("application", application);
    this.user = checked("user", user);
  }

  /** Returns the fencing token of this object's last `acquire`, `renew` or `takeOver`, or 0. Pass it to {@link #save}. */
  public long token() {
    return (Long) grant.get("token");
  }

  /** Returns since when the user has the lease, as of the call that set {@link #token}. */
  public Instant since() {
    return Instant.ofEpochMilli((Long) grant.get("sinceMs"));
  }

  /** Returns when the lease ends, as of the call that set {@link #token}. */
  public Instant until() {
    return Instant.ofEpochMilli((Long) grant.get("untilMs"));
  }

  /**
   * Takes all names or none, and renews those that the user has. The lease ends `duration` from now: at least 2 s, and at most 24 h.
   *
   * @throws RefusedException `held`, whose detail has `user`, `application`, `sinceMs` and `untilMs` if a user has the name
   */
  public void acquire(Duration duration) {
    grant = ask("lock.leaseAcquire", Map.of("durationMs", LockLease.msOf(duration)));
  }

  /** Takes the lease as {@link #acquire} does, but returns false if another holder has one of the names. */
  public boolean tryAcquire(Duration duration) {
    try {
      acquire(duration);
      return true;
    } catch (RefusedException refusal) {
      if (refusal.code().equals("held") || refusal.code().equals("lockDelay")) return false;
      throw refusal;
    }
  }

  /**
   * Sets the lease to end `duration` from now. Less than 2 s, also zero or less, counts as 2 s.
   *
   * @throws RefusedException `notHolder` if the user does not have every name
   */
  public void renew(Duration duration) {
    long durationMs = duration.isNegative() || duration.isZero() ? 1 : LockLease.msOf(duration);
    grant = ask("lock.leaseAcquire", Map.of("durationMs", durationMs, "renewOnly", true));
  }

  /** Takes the lease from another user as {@link #takeOver(Duration, String)} does, without recording a reason. */
  public void takeOver(Duration duration) {
    takeOver(duration, "");
  }

  /**
   * Takes the lease as {@link #acquire} does, even if another user of the application has it. The cluster's history
   * records both users and `reason`.
   *
   * @throws RefusedException `held` while a save runs (`isSaving` in the detail), or if anything else holds a name
   */
  public void takeOver(Duration duration, String reason) {
    grant = ask("lock.leaseTakeOver", Map.of("durationMs", LockLease.msOf(duration), "reason", reason));
  }

  /** Ends the user's lease. Returns false if the user did not have every name. Other holders keep their names. */
  public boolean release() {
    return (Boolean) ask("lock.leaseRelease", Map.of()).get("wasHeld");
  }

  /** Returns the user who has a lease of one of the names, whoever that is. */
  public Optional<Holder> holder() {
    for (String name : names) {
      for (Object holder : (List<?>) caller.request("lock.get", Map.of("namespace", "", "name", name)).get("holders")) {
        if (((Map<?, ?>) holder).get("untilMs") != null) return Optional.of(new Holder((Map<?, ?>) holder));
      }
    }
    return Optional.empty();
  }

  /**
   * Runs `work` under the user's lease, like `withLock`. Nobody else gets the names until `work` has ended, even if the lease ends
   * first. Put the transaction inside `work`.
   *
   * @param token the lease's {@link #token} from the time at which the page read the record
   * @throws RefusedException without running `work`: `notHolder` if the user has lost the lease since then, and `held` while another
   *     save of the lease runs
   */
  public <T, E extends Exception> T save(long token, Connector.LockedWork<T, E> work) throws E {
    Map<String, Object> lease = Map.of("application", application, "user", user, "token", token);
    Locker locker = new Locker(caller, user + " (task " + SAVES.incrementAndGet() + ")", Locker.Holder.ONLY_CALL, lease);
    return locker.runBlock(LockRequest.of(names).waitAtMost(Duration.ZERO), work);
  }

  private Map<String, Object> ask(String operation, Map<String, Object> more) {
    Map<String, Object> fields = new HashMap<>(more);
    fields.putAll(Map.of("names", names, "application", application, "user", user));
    return caller.request(operation, fields);
  }

  private static String checked(String field, String value) {
    int size = value == null ? 0 : value.getBytes(StandardCharsets.UTF_8).length;
    if (size > 0 && size <= HOLDER_SIZE_MAX) return value;
    throw new IllegalArgumentException(field + ": " + size + " bytes, expected a text of 1 to " + HOLDER_SIZE_MAX);
  }
}
