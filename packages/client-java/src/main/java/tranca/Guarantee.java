package tranca;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * The time for which a session is certain to live. Any thread may use it.
 *
 * <p>All times come from System.nanoTime, which stands still while the machine sleeps. So if the wall clock jumps ahead
 * of it, nothing is guaranteed until the cluster answers a request that was sent after the jump.
 */
final class Guarantee {
  private static final long JUMP_NS = TimeUnit.SECONDS.toNanos(1);
  /**
   * The time that the cluster gets to answer after a jump of the wall clock. So merely setting the clock forward loses
   * no session.
   */
  private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(2);
  /** The longest time between the readings of the two clocks. After a longer gap, both are read again. */
  private static final long READING_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The wall clock in milliseconds. It is a variable so that tests can replace it. */
  static volatile LongSupplier wallClock = System::currentTimeMillis;

  private final long lengthNs;
  private final ReentrantLock guard = new ReentrantLock();
  private Long offsetNs;
  private long deadlineNs;
  private long sleptNs;
  /** The sending time of the latest request that the leader has answered. Null before the first answer. */
  private volatile Long provenNs;
  /** The time at which the wall clock was seen to jump. Null once the leader has answered a later request. */
  private volatile Long jumpedNs;

  Guarantee(long lengthNs) {
    this.lengthNs = lengthNs;
  }

  Long provenNs() {
    return provenNs;
  }

  Long jumpedNs() {
    return jumpedNs;
  }

  /** Extends the guarantee, because the leader has answered a request that was sent at this time. */
  void prove(long sentNs) {
    guard.lock();
    try {
      compareClocks();
      if (jumpedNs != null && sentNs - jumpedNs >= 0) jumpedNs = null;
      if (provenNs != null && (jumpedNs != null || sentNs - provenNs <= 0)) return;
      deadlineNs = sentNs + lengthNs;
      provenNs = sentNs;
    } finally {
      guard.unlock();
    }
  }

  /** Returns the time until the session counts as lost. Call it only after the first {@link #prove}. */
  long untilLostNs() {
    guard.lock();
    try {
      compareClocks();
      return Math.max(0, deadlineNs - System.nanoTime());
    } finally {
      guard.unlock();
    }
  }

  long remainingNs() {
    long leftNs = provenNs == null ? 0 : untilLostNs();
    return jumpedNs == null ? leftNs : 0;
  }

  /** Returns System.nanoTime plus all the time that the machine has slept. */
  long elapsedNs() {
    guard.lock();
    try {
      compareClocks();
      return System.nanoTime() + sleptNs;
    } finally {
      guard.unlock();
    }
  }

  private void compareClocks() {
    long nowNs;
    long wallMs;
    do {
      nowNs = System.nanoTime();
      wallMs = wallClock.getAsLong();
    } while (System.nanoTime() - nowNs > READING_NS);
    long offset = TimeUnit.MILLISECONDS.toNanos(wallMs) - nowNs;
    if (offsetNs != null && offset - offsetNs > JUMP_NS) {
      jumpedNs = nowNs;
      sleptNs += offset - offsetNs;
      long leftNs = deadlineNs - nowNs;
      deadlineNs = nowNs + Math.min(leftNs, Math.max(leftNs - (offset - offsetNs), GRACE_NS));
    }
    offsetNs = offset;
  }
}
