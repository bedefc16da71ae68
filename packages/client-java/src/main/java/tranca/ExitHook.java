package tranca;

/**
 * A JVM shutdown hook, for work that must run if the program ends without closing the client. The library's threads
 * still run during the hook.
 */
final class ExitHook {
  private final Thread thread;
  private boolean isAdded;

  ExitHook(Runnable work) {
    thread = new Thread(work, "tranca-exit");
  }

  /**
   * Registers the hook. Returns false if it will not run, because the program is already ending or may not add hooks.
   */
  synchronized boolean add() {
    if (!isAdded) isAdded = unlessExiting(() -> Runtime.getRuntime().addShutdownHook(thread));
    return isAdded && thread.getState() == Thread.State.NEW;
  }

  synchronized void remove() {
    if (isAdded) isAdded = !unlessExiting(() -> Runtime.getRuntime().removeShutdownHook(thread));
  }

  private static boolean unlessExiting(Runnable change) {
    try {
      change.run();
      return true;
    } catch (IllegalStateException | SecurityException error) {
      return false;
    }
  }
}
