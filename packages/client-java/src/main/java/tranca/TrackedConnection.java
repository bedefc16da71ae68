package tranca;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/**
 * A connection of {@link Numbers#dataSource}. It sees how a framework ends its transactions: it verifies their numbers before the
 * COMMIT, confirms them after it, and returns them after a ROLLBACK.
 * Like any connection, it serves one thread at a time.
 */
final class TrackedConnection implements InvocationHandler {
  /** The longest time that a ROLLBACK spends returning numbers on its own connection. The settler returns the rest. */
  private static final long RETURN_NS = TimeUnit.MILLISECONDS.toNanos(200);

  final Connection connection;
  /** True once the application has closed the connection, so that the pool may have given it to another user. */
  volatile boolean isReleased;
  private final List<DrawnNumber> drawn = new ArrayList<>();
  /**
   * For each savepoint, how many numbers were drawn before it. On an engine without transaction ids, `verify` could
   * otherwise mistake an undone draw for a lost transaction.
   */
  private final Map<Object, Integer> savepoints = new IdentityHashMap<>();
  /** True if a statement was made since the last transaction ended. */
  private boolean hasStatements;

  private TrackedConnection(Connection connection) {
    this.connection = connection;
  }

  static DataSource around(DataSource source) {
    return proxy(DataSource.class, (proxy, method, args) -> {
      Object result = forward(source, proxy, method, args);
      return result instanceof Connection ? proxy(Connection.class, new TrackedConnection((Connection) result)) : result;
    });
  }

  /**
   * Returns the tracker of a connection, even through a framework's wrappers. Returns null if the connection has none.
   */
  static TrackedConnection of(Connection connection) {
    try {
      return connection.isWrapperFor(TrackedConnection.class) ? connection.unwrap(TrackedConnection.class) : null;
    } catch (SQLException error) {
      return null;
    }
  }

  void add(DrawnNumber number) {
    drawn.add(number);
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] args) throws Throwable {
    String name = method.getName();
    Object argument = args == null ? null : args[0];
    if (argument == TrackedConnection.class) return name.equals("unwrap") ? this : (Object) name.equals("isWrapperFor");
    boolean commits = name.equals("commit") || (name.equals("setAutoCommit") && argument.equals(true));
    boolean ends = commits || name.equals("close") || (name.equals("rollback") && argument == null);
    // Some drivers commit when a connection is closed, so the outcome of its numbers is unknown then.
    boolean mayCommitUnseen = name.equals("close") && !drawn.isEmpty() && !connection.isClosed();
    if (name.equals("close")) isReleased = true;
    if (Statement.class.isAssignableFrom(method.getReturnType())) hasStatements = true;
    try {
      // A framework also turns autocommit on after a transaction has ended. A lost lock must not fail that call.
      if (commits) verify(name.equals("commit") || (hasStatements && !connection.getAutoCommit()));
      Object result = forward(connection, proxy, method, args);
      if (commits) confirm();
      else if (name.equals("rollback") && argument == null) giveBack();
      else if (name.equals("setSavepoint")) savepoints.put(result, drawn.size());
      else if (name.equals("releaseSavepoint")) savepoints.remove(argument);
      else if (name.equals("rollback") && savepoints.containsKey(argument)) takeBack(savepoints.get(argument));
      return result;
    } finally {
      if (ends) end(mayCommitUnseen);
    }
  }

  /**
   * Verifies the drawn numbers before a COMMIT, and rolls back and throws if that fails.
   *
   * @param checksLocks true to fail inside a lost lock even if no number was drawn
   */
  private void verify(boolean checksLocks) {
    TrancaException failure = null;
    for (DrawnNumber number : drawn) {
      try {
        number.verify();
      } catch (TrancaException error) {
        if (failure == null) failure = error;
      }
    }
    try {
      if (checksLocks && failure == null) Lock.mustAllowCommit(Enclosing.blocks());
    } catch (TrancaException error) {
      failure = error;
    }
    if (failure == null) return;
    try {
      connection.rollback();
      checkRollback();
    } catch (SQLException error) {
      failure.addSuppressed(error);
    }
    throw failure;
  }

  private void confirm() {
    List<DrawnNumber> committed = List.copyOf(drawn);
    drawn.clear();
    committed.forEach(DrawnNumber::settleAfterCommit);
  }

  /** Keeps the numbers in doubt if the ROLLBACK that has just run was incomplete. */
  private void checkRollback() {
    if (drawn.isEmpty() || !drawn.get(0).numbers.table.wasRollbackIncomplete(connection)) return;
    for (DrawnNumber number : drawn) number.leaveInDoubt(DrawnNumber.transactionLost(null));
  }

  private void giveBack() {
    checkRollback();
    long startedNs = System.nanoTime();
    for (DrawnNumber number : drawn) number.settleAfterRollback(System.nanoTime() - startedNs < RETURN_NS ? connection : null);
    drawn.clear();
  }

  private void takeBack(int kept) {
    for (DrawnNumber number : drawn.subList(kept, drawn.size())) number.isTakenBack = true;
  }

  private void end(boolean mayHaveCommitted) {
    for (DrawnNumber number : drawn) {
      if (mayHaveCommitted) number.settleLater();
      else number.settleLater(false);
    }
    drawn.clear();
    savepoints.clear();
    hasStatements = false;
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(TrackedConnection.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /**
   * Passes a call of a proxy on to its target. `equals` and `hashCode` use the proxy's identity, because frameworks
   * keep these objects in maps.
   */
  static Object forward(Object target, Object proxy, Method method, Object[] args) throws Throwable {
    if (method.getName().equals("equals")) return proxy == args[0];
    if (method.getName().equals("hashCode")) return System.identityHashCode(proxy);
    try {
      return method.invoke(target, args);
    } catch (InvocationTargetException error) {
      throw error.getCause();
    }
  }
}
