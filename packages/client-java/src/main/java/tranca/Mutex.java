package tranca;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;

/**
 * A lock of the cluster as a {@link java.util.concurrent.locks.Lock}. One thread of all programs holds it, and may enter it again.
 * Mutexes of one client with the same name are the same lock. It has no conditions.
 *
 * <p>Unlike a lock in memory, it can be lost: see {@link #held}. Then {@link #unlock} throws, and so does entering it again.
 */
public final class Mutex implements java.util.concurrent.locks.Lock {
  /** How long `tryLock` waits beyond its time for a cluster that does not answer. It covers a change of the leader. */
  private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(3);
  /** The longest time limit that the cluster accepts for a wait. The client itself times longer waits. */
  private static final long QUEUE_MAX_NS = TimeUnit.MILLISECONDS.toNanos(Contract.PROTOCOL.limit("waitMaxMs"));
  /** The refusals which mean that the lock is busy, so that `tryLock` returns false. */
  private static final Set<String> BUSY = Set.of("held", "timeout", "lockDelay");
  /**
   * The counter for unique owner names. Each lock and unlock also writes it, which gives threads of different clients
   * the memory ordering of a Java lock.
   */
  private static final AtomicLong TURNS = new AtomicLong();

  /** The mutexes that the threads of one client hold, indexed by {@link Threads#currentTask} and name. */
  static final class Entries {
    private final Map<Map.Entry<Object, String>, Entry> all = new ConcurrentHashMap<>();
  }

  private static final class Entry {
    final Lock lock;
    final Enclosing enclosing;
    long depth = 1;

    Entry(Lock lock) {
      this.lock = lock;
      this.enclosing = new Enclosing(Enclosing.Kind.MUTEX, lock);
    }
  }

  private final Caller session;
  private final Map<Map.Entry<Object, String>, Entry> entries;
  private final String name;

  Mutex(Caller session, Entries entries, String name) {
    this.session = session;
    this.entries = entries.all;
    this.name = Objects.requireNonNull(name, "mutex: null, expected a name");
  }

  /**
   * Returns the current thread's grant, which has the fencing token and reports a loss.
   *
   * @throws IllegalMonitorStateException if the thread has not locked the mutex
   */
  public Lock held() {
    return own().lock;
  }

  @Override
  public void lock() {
    if (!enterAgain()) acquire(Owner.FOREVER, Wait.UNINTERRUPTIBLE);
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    acquireInterruptibly(Owner.FOREVER, Wait.INTERRUPTIBLE);
  }

  @Override
  public boolean tryLock() {
    return enterAgain() || acquire(Duration.ZERO, Wait.UNINTERRUPTIBLE.atMost(GRACE_NS));
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    long waitNs = Math.max(0, unit.toNanos(time));
    if (waitNs > QUEUE_MAX_NS) return acquireInterruptibly(Owner.FOREVER, Wait.INTERRUPTIBLE.atMost(waitNs));
    return acquireInterruptibly(Duration.ofNanos(waitNs), Wait.INTERRUPTIBLE.atMost(waitNs + GRACE_NS));
  }

  @Override
  public void unlock() {
    Entry entry = own();
    if (--entry.depth > 0) return;
    entries.remove(key());
    TURNS.incrementAndGet();
    entry.enclosing.close();
    entry.lock.close();
  }

  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("a lock of the cluster has no conditions: use a watch");
  }

  private boolean acquireInterruptibly(Duration queued, Wait wait) throws InterruptedException {
    if (Thread.interrupted()) throw new InterruptedException();
    try {
      return enterAgain() || acquire(queued, wait);
    } catch (TrancaException error) {
      if (error.code().equals("aborted") && Thread.interrupted()) throw new InterruptedException();
      throw error;
    }
  }

  private boolean enterAgain() {
    Entry entry = entries.get(key());
    if (entry == null) return false;
    String reason = entry.lock.lossReason();
    if (reason != null) throw new RefusedException("lock.acquire", "notHolder", Map.of("name", name, "reason", reason));
    entry.depth++;
    return true;
  }

  private boolean acquire(Duration queued, Wait wait) {
    Locker locker = new Locker(session, "mutex#" + TURNS.incrementAndGet(), Locker.Holder.ONLY_CALL);
    try {
      entries.put(key(), new Entry(locker.take(LockRequest.of(name).waitAtMost(queued), false, wait)));
      TURNS.incrementAndGet();
      return true;
    } catch (TrancaException error) {
      if (error.code().equals(Wait.OVER) || (queued != Owner.FOREVER && BUSY.contains(error.code()))) return false;
      throw error;
    }
  }

  private Entry own() {
    Entry entry = entries.get(key());
    if (entry == null) throw new IllegalMonitorStateException("the current thread has not locked " + name);
    return entry;
  }

  private Map.Entry<Object, String> key() {
    return Map.entry(Threads.currentTask(), name);
  }
}
