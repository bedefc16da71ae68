// Made from packages/client/src/database/tuning.ts and the limits of the protocol, which explain each value:
// do not edit.
package tranca;

final class Tuning {
  static final int BLOCK_MIN = 10;
  static final int COMMITTED_COUNTERS_MAX = 10000;
  static final long DRAW_TTL_MS = 10000L;
  static final long DRAW_TTL_EACH_MS = 10L;
  static final int SKIPS_MAX = 10000;
  static final long BATCH_NS = 200_000_000L;
  static final long STALL_NS = 1000_000_000L;
  static final long SETTLE_WAIT_NS = 5000_000_000L;
  static final long LEASE_NS = 100_000_000L;
  static final int QUEUE_MAX = 10000;
  static final long GATHER_NS = 100_000_000L;
  static final long DRAW_WAIT_NS = 500_000_000L;
  static final int SUSPICIOUS_MAX = 3;
  static final int KEYS_MAX = 200;
  static final int KEY_VALUES_MAX = 10;
  static final int MESSAGE_MAX = 2000;
  static final int RECENT_MAX = 100;
  static final long ROUND_NS = 2000_000_000L;
  static final int BLOCKED_MAX = 50;
  static final long FIRST_PRUNE_NS = 3600000_000_000L;
  static final long PRUNE_NS = 86400000_000_000L;
  static final long ROW_RETENTION_MS = 7776000000L;
  static final long FAILURE_REPORT_NS = 10000_000_000L;
  static final int FAILURE_TEXT_BYTES_MAX = 200;
  static final int COMMITTED_MAX = 250;
  static final int NUMBERS_PER_REQUEST_MAX = 500;
  static final int PAGE_MAX = 1000;
  static final int SEQUENCE_COUNT_MAX = 10000;
  static final int WITHIN_MAX = 64;

  private Tuning() {}
}
