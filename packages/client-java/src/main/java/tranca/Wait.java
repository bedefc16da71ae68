package tranca;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** How a caller waits for an answer: whether an interrupt ends the wait, and how long it may last. */
final class Wait {
  /** The code of the error that a caller gets when its wait times out. */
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

  /**
   * Waits on a latch, because `get` and `join` of a future make a worker of a ForkJoinPool run other tasks of the program meanwhile.
   * An interrupt that does not end the wait stays set.
   */
  <T> T on(CompletableFuture<T> answer) throws ExecutionException, InterruptedException, TimeoutException {
    if (answer.isDone()) return answer.get();
    long startedNs = System.nanoTime();
    CountDownLatch done = new CountDownLatch(1);
    // Completing `left` unregisters the latch from the answer, so repeated waits for one answer leak no callbacks.
    CompletableFuture<T> left = new CompletableFuture<>();
    CompletableFuture.anyOf(answer, left).whenComplete((result, error) -> done.countDown());
    boolean wasInterrupted = false;
    try {
      while (!answer.isDone()) {
        long restNs = limitNs - (System.nanoTime() - startedNs);
        if (restNs <= 0) throw new TimeoutException();
        try {
          block(done, restNs);
        } catch (InterruptedException error) {
          if (isInterruptible) throw error;
          wasInterrupted = true;
        }
      }
      return answer.get();
    } finally {
      left.complete(null);
      if (wasInterrupted) Thread.currentThread().interrupt();
    }
  }

  /**
   * Waits for the latch, and lets a ForkJoinPool start a spare worker meanwhile. The holder of an awaited lock may need
   * that pool.
   */
  private static void block(CountDownLatch done, long limitNs) throws InterruptedException {
    ForkJoinPool.ManagedBlocker blocker = new ForkJoinPool.ManagedBlocker() {
      @Override
      public boolean block() throws InterruptedException {
        done.await(limitNs, TimeUnit.NANOSECONDS);
        return true;
      }

      @Override
      public boolean isReleasable() {
        return done.getCount() == 0;
      }
    };
    try {
      ForkJoinPool.managedBlock(blocker);
    } catch (RejectedExecutionException noSpareWorker) {
      blocker.block();
    }
  }
}
