package tranca;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the calls of {@link Connector#withLock}. Each outermost call gets a new owner, so the cluster makes all other threads wait.
 * A nested call uses that owner, and asks the cluster only for the names that its thread does not hold yet.
 */
final class ThreadLocker {
  /** The owner and the locks of one thread, from the start of its outermost call of `withLock` until that call ends. */
  private static final class Task {
    final Owner owner;
    final Map<String, Lock> locksByName = new HashMap<>();

    Task(Owner owner) {
      this.owner = owner;
    }
  }

  private final Caller caller;
  private final ThreadLocal<Task> tasks = new ThreadLocal<>();
  private final AtomicLong taskCount = new AtomicLong();

  ThreadLocker(Caller caller) {
    this.caller = caller;
  }

  <T, E extends Exception> T withLock(LockRequest request, Connector.LockedWork<T, E> work) throws E {
    Task enclosing = tasks.get();
    if (enclosing != null) return run(enclosing, request, work);
    String name = (request.user.isEmpty() ? "" : request.user + " ") + "(task " + taskCount.incrementAndGet() + ")";
    Task task = new Task(new Owner(caller, name).reentrant(false));
    tasks.set(task);
    try {
      return run(task, request, work);
    } finally {
      tasks.remove();
    }
  }

  private static <T, E extends Exception> T run(Task task, LockRequest request, Connector.LockedWork<T, E> work) throws E {
    Set<Lock> used = new LinkedHashSet<>();
    List<String> missing = new ArrayList<>();
    for (String name : request.names) {
      Lock outer = task.locksByName.get(name);
      if (outer == null) missing.add(name);
      else if (request.mode.equals("shared") || outer.fields.get("mode").equals("exclusive")) used.add(outer);
      else throw new RefusedException("lock.acquire", "upgrade", Map.of("name", name), ": an enclosing withLock has it shared");
    }
    LockView reentered = new LockView(List.copyOf(used));
    reentered.mustNotBeLost();
    try (Lock lock = task.owner.lock(request.mode, request.waitLimit, Wait.INTERRUPTIBLE, missing.toArray(new String[0]))) {
      // A lock of an enclosing `withLock` call may have been lost while this call waited for its additional locks.
      reentered.mustNotBeLost();
      used.add(lock);
      for (String name : missing) task.locksByName.put(name, lock);
      T result = work.run(new LockView(List.copyOf(used)));
      reentered.mustNotBeLost();
      return result;
    } finally {
      missing.forEach(task.locksByName::remove);
    }
  }
}
