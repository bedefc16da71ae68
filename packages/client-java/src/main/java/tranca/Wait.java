package tranca;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** How a caller waits for an answer: whether an interrupt ends the wait, and how long it may last. */
final class Wait {
  /** The code of the error when the time is over. */
  static final String OVER = "deadline";
  static final Wait INTERRUPTIBLE = new Wait(true, Long.MAX_VALUE);
  static final Wait UNINTERRUPTIBLE = new Wait(false, Long.MAX_VALUE);

  final boolean isInterruptible;
  final long limitNs;

  private Wait(boolean isInterruptible, long limitNs) {
    this.isInterruptible = isInterruptible;
    this.limitNs = limitNs;
  }

  Wait atMost(long limitNs) {
    return new Wait(isInterruptible, limitNs);
  }

  /** An interrupt that does not end the wait stays set. */
  <T> T on(Future<T> answer) throws ExecutionException, InterruptedException, TimeoutException {
    long startedNs = System.nanoTime();
    boolean wasInterrupted = false;
    try {
      while (true) {
        try {
          return limitNs == Long.MAX_VALUE ? answer.get() : answer.get(limitNs - (System.nanoTime() - startedNs), TimeUnit.NANOSECONDS);
        } catch (InterruptedException error) {
          if (isInterruptible) throw error;
          wasInterrupted = true;
        }
      }
    } finally {
      if (wasInterrupted) Thread.currentThread().interrupt();
    }
  }
}
