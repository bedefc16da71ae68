package tranca;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Counts down the time for which the cluster may stay silent. The time in which this process is stalled does not count, because
 * the cluster's answer may have arrived meanwhile and still be unread in the socket.
 */
final class Countdown {
  /** The longest time that a waiting call may let pass between two readings of its countdown. */
  static final long READ_NS = TimeUnit.MILLISECONDS.toNanos(500);
  /** A longer gap between two readings of the countdown means that this process was stalled. */
  private static final long STALL_NS = 2 * READ_NS;

  private final LongSupplier clock;
  private long leftNs;
  private long readAtNs;

  Countdown(LongSupplier clock, long durationNs) {
    this.clock = clock;
    leftNs = durationNs;
    readAtNs = clock.getAsLong();
  }

  /** Returns the time that remains, or 0. */
  synchronized long leftNs() {
    long passedNs = clock.getAsLong() - readAtNs;
    readAtNs += passedNs;
    if (passedNs <= STALL_NS) leftNs -= passedNs;
    return Math.max(0, leftNs);
  }

  /** Returns how long a call may wait before it reads this countdown again. */
  long nextWaitNs() {
    return Math.min(leftNs(), READ_NS);
  }
}
