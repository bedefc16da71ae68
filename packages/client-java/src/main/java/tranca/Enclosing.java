package tranca;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A block of `withLock`, a mutex or a transaction that a thread is inside. A new thread inherits the blocks and transactions of the
 * thread that creates it. That is only a hint, because a pool may create a thread there, and then give it other work.
 */
final class Enclosing implements AutoCloseable {
  /** A DETACHED_BLOCK comes from {@link LockRequest#withinNothing}. It hides the blocks and transactions around it from its work. */
  enum Kind { BLOCK, DETACHED_BLOCK, MUTEX, TRANSACTION }

  /**
   * The blocks that each thread is inside, with the innermost last. The references are weak, so that a pooled thread
   * keeps no class of an undeployed application alive.
   */
  private static final ThreadLocal<List<WeakReference<Enclosing>>> OF_THREAD = new InheritableThreadLocal<>() {
    @Override
    protected List<WeakReference<Enclosing>> initialValue() {
      return List.of();
    }

    @Override
    protected List<WeakReference<Enclosing>> childValue(List<WeakReference<Enclosing>> ofParent) {
      return weakly(visible());
    }
  };

  private final Kind kind;
  /** The lock of the block or mutex. Null for a transaction. */
  private final Lock lock;
  private final Thread thread = Thread.currentThread();
  /** The {@link Threads#currentTask} of a transaction, or null. */
  private final Object task;
  private volatile boolean isOpen = true;

  /** Enters a block, mutex or transaction on the current thread. The same thread must close it. */
  Enclosing(Kind kind, Lock lock) {
    this.kind = kind;
    this.lock = lock;
    this.task = kind == Kind.TRANSACTION ? Threads.currentTask() : null;
    OF_THREAD.set(weakly(Stream.concat(all(), Stream.of(this))));
  }

  @Override
  public void close() {
    isOpen = false;
  }

  /** Drops the blocks and transactions that the current thread has inherited from its creator. */
  static void forget() {
    OF_THREAD.remove();
  }

  /** Returns the locks of the running blocks that the current thread has entered or inherited, with the innermost last. */
  static List<Lock> blocks() {
    return locksOf(visible());
  }

  /**
   * Returns the locks of the blocks that the current call is certainly part of. There are none on a worker of a
   * ForkJoinPool, because it runs unrelated tasks inside `join`.
   */
  static List<Lock> provenBlocks() {
    return Thread.currentThread() instanceof ForkJoinWorkerThread ? List.of() : locksOf(visible().filter(Enclosing::isOfThisThread));
  }

  /** Returns the locks that only the current thread can release: its mutexes, and its blocks, also the hidden ones. */
  static List<Lock> locksOfThread() {
    return locksOf(all().filter(Enclosing::isOfThisThread));
  }

  /** Returns true inside the work of {@link Numbers#transaction}. On a worker of a ForkJoinPool, only its own task is inside. */
  static boolean isInTransaction() {
    boolean isWorker = Thread.currentThread() instanceof ForkJoinWorkerThread;
    return visible().anyMatch(one -> one.kind == Kind.TRANSACTION && (!isWorker || one.task.equals(Threads.currentTask())));
  }

  private boolean isOfThisThread() {
    return thread == Thread.currentThread();
  }

  private static Stream<Enclosing> all() {
    return OF_THREAD.get().stream().map(WeakReference::get).filter(one -> one != null && one.isOpen);
  }

  private static Stream<Enclosing> visible() {
    List<Enclosing> visible = new ArrayList<>();
    all().forEachOrdered(one -> {
      if (one.kind == Kind.DETACHED_BLOCK) visible.clear();
      if (one.kind != Kind.MUTEX) visible.add(one);
    });
    return visible.stream();
  }

  private static List<Lock> locksOf(Stream<Enclosing> all) {
    return all.map(one -> one.lock).filter(lock -> lock != null && lock.isOpen).collect(Collectors.toCollection(ArrayList::new));
  }

  private static List<WeakReference<Enclosing>> weakly(Stream<Enclosing> all) {
    return all.map(WeakReference::new).collect(Collectors.toList());
  }
}
