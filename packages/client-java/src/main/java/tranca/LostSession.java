package tranca;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;

/**
 * A session that a connector has given up, but that the cluster may still have. A new leader restarts its time to live,
 * so its locks and licenses would block the connector's next session unless it is closed.
 */
final class LostSession {
  /**
   * The request id for `session.close`. It is larger than any id that the session has used, so it is never refused as
   * stale.
   */
  static final long CLOSE_ID = (1L << 53) - 1;

  /** The earliest time for closing the session. Until then, the application may still be working under its locks. */
  final long closeAtNs;
  private final long number;
  private final byte[] key;
  private final long ttlMs;

  LostSession(long number, byte[] key, long ttlMs, long closeAtNs) {
    this.number = number;
    this.key = key;
    this.ttlMs = ttlMs;
    this.closeAtNs = closeAtNs;
  }

  Pending resume() {
    return new Pending("session.resume", Map.of("session", number, "key", key, "outstanding", List.of()));
  }

  /** Returns the session's name in the format of the HTTP gateway. */
  String name() {
    return number + "-" + ttlMs + "-" + String.format("%032x", new BigInteger(1, key));
  }
}
