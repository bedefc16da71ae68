package tranca;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;

/**
 * The names and options for {@link Connector#withLock(LockRequest, Connector.LockedWork)}. Each method returns a new object.
 *
 * <pre>{@code
 * LockRequest.of("order/17", "customer/4").user("maria").waitAtMost(Duration.ofSeconds(5))
 * }</pre>
 */
public final class LockRequest {
  private static final int USER_SIZE_MAX = 200;

  final List<String> names;
  /** The user whom the monitor shows as the holder of the locks, or an empty text. */
  final String user;
  final Duration waitLimit;
  /** The lock mode: `exclusive` or `shared`. */
  final String mode;
  /** The enclosing lock that the program has passed, or null. */
  final Lock within;
  /** True after {@link #withinNothing}. */
  final boolean isDetached;
  final boolean guardsRows;

  private LockRequest(List<String> names, String user, Duration waitLimit, String mode, Lock within, boolean isDetached, boolean guardsRows) {
    this.names = names;
    this.user = user;
    this.waitLimit = waitLimit;
    this.mode = mode;
    this.within = within;
    this.isDetached = isDetached;
    this.guardsRows = guardsRows;
  }

  /** Returns a request for exclusive locks on all these names, which waits until the names are free. */
  public static LockRequest of(String... names) {
    return of(Arrays.asList(names));
  }

  /** Returns a request for exclusive locks on all these names. A repeated name counts once, and an empty list locks nothing. */
  public static LockRequest of(Collection<String> names) {
    for (String name : names) Objects.requireNonNull(name, "lock: null, expected a name");
    return new LockRequest(List.copyOf(new LinkedHashSet<>(names)), "", Owner.FOREVER, "exclusive", null, false, true);
  }

  /** Names the user whom the monitor shows as the holder, in at most 200 bytes. Two threads of one user still exclude each other. */
  public LockRequest user(String user) {
    int size = Objects.requireNonNull(user, "user: null, expected a name").getBytes(StandardCharsets.UTF_8).length;
    if (size > USER_SIZE_MAX) throw new IllegalArgumentException("user: " + size + " bytes, expected at most " + USER_SIZE_MAX);
    return new LockRequest(names, user, waitLimit, mode, within, isDetached, guardsRows);
  }

  /** Limits the wait for the locks. The call is refused with `timeout` after this time, or with `held` if the time is zero. */
  public LockRequest waitAtMost(Duration wait) {
    return new LockRequest(names, user, Objects.requireNonNull(wait, "wait: null, expected a duration"), mode, within, isDetached, guardsRows);
  }

  /** Asks for shared locks: other threads may share the names at the same time, but no thread holds them exclusively. */
  public LockRequest shared() {
    return new LockRequest(names, user, waitLimit, "shared", within, isDetached, guardsRows);
  }

  /**
   * Says that the call is part of this lock's work. The call gets the lock's names again without waiting, also on another thread.
   * Parallel calls that pass the same lock do not exclude each other on its names.
   */
  public LockRequest within(LockView lock) {
    return within(lock == null ? null : lock.lock);
  }

  /** Says that the call is part of the work of a lock from {@link Owner#lock}: see {@link #within(LockView)}. */
  public LockRequest within(Lock lock) {
    return nested(Objects.requireNonNull(lock, "within: null, expected a lock, or a call of withinNothing"), false);
  }

  /**
   * Says that the call has nothing to do with the locks inside which its thread was started, nor with the other
   * locks of its owner. Use it in a job that a lock's work starts, and does not wait for.
   */
  public LockRequest withinNothing() {
    return nested(null, true);
  }

  /**
   * With false, the call is permitted inside a transaction. The lock then ends before the COMMIT, so it must guard something other
   * than the rows of that transaction, such as a file.
   */
  public LockRequest guardsRows(boolean guardsRows) {
    return new LockRequest(names, user, waitLimit, mode, within, isDetached, guardsRows);
  }

  /** Takes `within` and `withinNothing` from the other request, unless this one has either. */
  LockRequest orNestedAs(LockRequest other) {
    return within != null || isDetached ? this : nested(other.within, other.isDetached);
  }

  private LockRequest nested(Lock within, boolean isDetached) {
    return new LockRequest(names, user, waitLimit, mode, within, isDetached, guardsRows);
  }
}
