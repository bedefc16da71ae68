package tranca;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * The queue through which other threads give work to a session's thread, and the record of the session's end. Any
 * thread may use it. Nothing enters the queue after the end, so the session's thread can empty it a last time.
 */
final class Inbox {
  private final LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  /** Makes the check for the end and the addition of a task one step. A monitor would pin virtual threads. */
  private final ReentrantLock guard = new ReentrantLock();
  /** The source of the error that each caller gets after the end. Null while the session lives. */
  private volatile Supplier<TrancaException> end;

  /** Queues a task for the session's thread. Returns false, and queues nothing, if the session has ended. */
  boolean post(Runnable task) {
    return post(task, null);
  }

  /** Ends the session with this error, and wakes its thread. Returns false if the session had already ended. */
  boolean finish(Supplier<TrancaException> error) {
    return post(() -> {}, error);
  }

  boolean hasEnded() {
    return end != null;
  }

  /** Returns a new exception that says why the session has ended. Call it only after the end. */
  TrancaException endError() {
    return end.get();
  }

  /** Returns the next task, or null if none arrives in this time. */
  Runnable take(long waitNs) throws InterruptedException {
    return tasks.poll(waitNs, TimeUnit.NANOSECONDS);
  }

  /** Runs the tasks that were still queued when the session ended. */
  void runRemaining() {
    for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) task.run();
  }

  private boolean post(Runnable task, Supplier<TrancaException> ending) {
    guard.lock();
    try {
      if (end != null) return false;
      end = ending;
      return tasks.add(task);
    } finally {
      guard.unlock();
    }
  }
}
