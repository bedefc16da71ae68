package tranca;

import java.util.Optional;
import javax.sql.DataSource;

/**
 * Detects Spring's transactions, so that the library stays out of them. It uses reflection, because Spring is not a
 * dependency.
 */
final class Spring {
  private static final Class<?> PROXY = find("org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy");
  private static final Class<?> MANAGER = find("org.springframework.transaction.support.TransactionSynchronizationManager");
  private static final Class<?> TEST = find("org.springframework.test.context.transaction.TestTransaction");

  private Spring() {}

  /** Returns the pool behind Spring's proxy, which would hand out the connection of the application's transaction. */
  static DataSource poolOf(DataSource source) {
    if (PROXY == null || !PROXY.isInstance(source)) return source;
    try {
      return poolOf((DataSource) PROXY.getMethod("getTargetDataSource").invoke(source));
    } catch (ReflectiveOperationException error) {
      throw new IllegalArgumentException("source: a proxy of Spring's transactions, expected the pool itself", error);
    }
  }

  /** Returns true if a Spring transaction on this thread holds a connection of `source`. */
  static boolean holdsConnection(DataSource source) {
    try {
      return MANAGER != null && (Boolean) MANAGER.getMethod("hasResource", Object.class).invoke(null, source);
    } catch (ReflectiveOperationException error) {
      return false;
    }
  }

  /**
   * Returns true if this thread is in a transaction of Spring that has yet to end. The transaction that Spring's test framework puts
   * around a test counts only inside a transactional method of the application.
   */
  static boolean isInTransaction() {
    if (!ask(MANAGER, "isActualTransactionActive") || !ask(MANAGER, "isSynchronizationActive")) return false;
    Optional<StackWalker.StackFrame> innermost = StackWalker.getInstance()
        .walk(frames -> frames.filter(frame -> frame.getClassName().startsWith("org.springframework.transaction.")).findFirst());
    // Spring still reports a transaction while it runs the callbacks `afterCommit`.
    return innermost.isPresent() ? !innermost.get().getMethodName().equals("invokeAfterCommit") : !ask(TEST, "isActive");
  }

  private static boolean ask(Class<?> type, String method) {
    try {
      return type != null && (Boolean) type.getMethod(method).invoke(null);
    } catch (ReflectiveOperationException | LinkageError error) {
      return false;
    }
  }

  private static Class<?> find(String name) {
    try {
      return Class.forName(name, false, Spring.class.getClassLoader());
    } catch (ClassNotFoundException | LinkageError error) {
      return null;
    }
  }
}
