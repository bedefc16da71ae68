package tranca;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.ForkJoinWorkerThread;

/** Starts the library's threads. They are daemons, so they never keep a program alive. */
final class Threads {
  private static final Executor LISTENERS = Executors.newCachedThreadPool(work -> daemon("tranca-lost", work));

  private Threads() {}

  static void start(String name, Runnable work) {
    daemon(name, work).start();
  }

  /**
   * Runs a listener on a pool that grows as needed. So a listener that blocks delays no other, and none depends on the
   * application's pools.
   */
  static void runListener(Runnable listener) {
    LISTENERS.execute(listener);
  }

  /**
   * Returns a key for the current thread. A worker of a ForkJoinPool runs other tasks inside `join`, on the same stack. Each of those
   * gets another key.
   */
  static Object currentTask() {
    Thread thread = Thread.currentThread();
    if (!(thread instanceof ForkJoinWorkerThread)) return thread;
    String task = ForkJoinTask.class.getName();
    return List.of(thread, StackWalker.getInstance().walk(frames -> frames.filter(frame -> frame.getClassName().equals(task)).count()));
  }

  private static Thread daemon(String name, Runnable work) {
    Thread thread = new Thread(() -> {
      Enclosing.forget();
      work.run();
    }, name);
    thread.setDaemon(true);
    return thread;
  }
}
