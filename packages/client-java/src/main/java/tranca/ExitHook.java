package tranca;

/** Work that runs if the program ends without closing the client. The library's threads run on beside it. */
final class ExitHook {
  private final Thread thread;
  private boolean isAdded;

  ExitHook(Runnable work) {
    thread = new Thread(work, "tranca-exit");
  }

  /** Returns false if the work will not run: the program is ending already, or may have no hooks. */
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
