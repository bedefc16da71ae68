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

  private LockRequest(List<String> names, String user, Duration waitLimit, String mode) {
    this.names = names;
    this.user = user;
    this.waitLimit = waitLimit;
    this.mode = mode;
  }

  /** Returns a request for exclusive locks on all these names, which waits until the names are free. */
  public static LockRequest of(String... names) {
    return of(Arrays.asList(names));
  }

  /** Returns a request for exclusive locks on all these names. A repeated name counts once, and an empty list locks nothing. */
  public static LockRequest of(Collection<String> names) {
    for (String name : names) Objects.requireNonNull(name, "lock: null, expected a name");
    return new LockRequest(List.copyOf(new LinkedHashSet<>(names)), "", Owner.FOREVER, "exclusive");
  }

  /** Names the user whom the monitor shows as the holder, in at most 200 bytes. Two threads of one user still exclude each other. */
  public LockRequest user(String user) {
    int size = Objects.requireNonNull(user, "user: null, expected a name").getBytes(StandardCharsets.UTF_8).length;
    if (size > USER_SIZE_MAX) throw new IllegalArgumentException("user: " + size + " bytes, expected at most " + USER_SIZE_MAX);
    return new LockRequest(names, user, waitLimit, mode);
  }

  /** Limits the wait for the locks. The call is refused with `timeout` after this time, or with `held` if the time is zero. */
  public LockRequest waitAtMost(Duration wait) {
    return new LockRequest(names, user, Objects.requireNonNull(wait, "wait: null, expected a duration"), mode);
  }

  /** Asks for shared locks: other threads may share the names at the same time, but no thread holds them exclusively. */
  public LockRequest shared() {
    return new LockRequest(names, user, waitLimit, "shared");
  }
}
