package tranca;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * The sessions of a connector, one after another. Each searches for the leader until it has found one. A new session
 * follows a lost one at once, and a refused one after a pause. It opens only after the cluster has ended the lost one.
 */
final class Sessions implements Caller {
  /** The pause after a refused session doubles between these limits. */
  private static final long PAUSE_MIN_MS = 100;
  private static final long PAUSE_MAX_MS = 5_000;
  /** The time without an open session after which {@link #await} stops waiting for the answer to a number's report. */
  private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(2);
  private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(100);

  final long patienceNs;
  private final boolean failsFast;
  private final Function<LostSession, Session> begin;
  /**
   * Guards the replacement of the session. It is never held during a wait for the cluster. A monitor would pin virtual
   * threads.
   */
  private final ReentrantLock guard = new ReentrantLock();
  private volatile Session latest;
  private volatile long begunNs;
  private volatile long pauseMs = PAUSE_MIN_MS;
  private volatile boolean isClosed;

  /** @param begin starts a new session. It gets the lost session that must end first, or null. */
  Sessions(Function<LostSession, Session> begin, long patienceNs, boolean failsFast) {
    this.begin = begin;
    this.patienceNs = patienceNs;
    this.failsFast = failsFast;
    replace(null);
  }

  /** Returns the newest session, which is open, is being opened, or was refused a moment ago. */
  @Override
  public Session current() {
    Session session = latest;
    if (session.isLost()) replace(session);
    return latest;
  }

  /** Returns the open session. Throws UnreachableException if none opens within the connector's patience. */
  @Override
  public Session live(Wait wait) {
    Session session = current();
    // A session that was lost just before `close` is never replaced. A call after `close` must still get `ClosedException`, and
    // not the error of the lost session.
    if (isClosed && session.isLost()) throw new ClosedException();
    Countdown patience = session.beginOpeningWait(patienceNs);
    long sinceNs = System.nanoTime();
    long leftNs = wait.limitNs;
    do {
      if (session.awaitOpen(wait.atMost(Math.min(leftNs, patience.nextWaitNs())))) return session;
      if (patience.leftNs() == 0) throw session.unreachable(Map.of());
      leftNs = wait.limitNs - (System.nanoTime() - sinceNs);
    } while (leftNs > 0);
    throw new TrancaException(Wait.OVER, session.unreachable(Map.of()).getMessage());
  }

  @Override
  public boolean isOpen() {
    Session session = current();
    return session.number() != 0 && !session.hasEnded();
  }

  @Override
  public boolean hasEnded() {
    return isClosed;
  }

  @Override
  public Map<String, Object> request(String operation, Map<String, ?> fields) {
    return live(Wait.INTERRUPTIBLE).request(operation, fields);
  }

  @Override
  public Pending start(String operation, Map<String, ?> fields) {
    Pending delivered = latest.pendingOf(operation, fields);
    deliver(delivered);
    return delivered;
  }

  @Override
  public Pending confirmSoon(Map<String, Object> fields) {
    Pending first = current().confirmSoon(fields);
    if (first == null) return null;
    Pending delivered = new Pending("sequence.confirm", fields);
    passOn(first.answer, delivered);
    return delivered;
  }

  /** Waits for the answer to a request from {@link #start}. If the wait ends first, the request stays queued. */
  @Override
  public Map<String, Object> await(Pending pending, Wait wait) {
    for (long sinceNs = System.nanoTime(); ; ) {
      try {
        return Wait.UNINTERRUPTIBLE.atMost(LOOK_NS).on(pending.answer);
      } catch (ExecutionException error) {
        throw Session.causeOf(error);
      } catch (InterruptedException | TimeoutException error) {
        long nowNs = System.nanoTime();
        if (!isOpen() && nowNs - begunNs >= REPORT_NS) throw latest.unreachable(Map.of());
        if (nowNs - sinceNs >= wait.limitNs) {
          throw new TrancaException(Wait.OVER, pending.operation.name + ": the cluster has not answered in time");
        }
      }
    }
  }

  void close() {
    guard.lock();
    isClosed = true;
    guard.unlock();
    // A session that has not opened does not exist at the cluster, so it needs no `session.close`.
    if (latest.number() == 0) latest.discard();
    else latest.close();
  }

  /**
   * Sends a request in the current session. A confirmation is repeated in the next session if this one is lost. That is
   * safe, because any session may confirm a number, and a duplicate is harmless.
   */
  private void deliver(Pending delivered) {
    CompletableFuture<Map<String, Object>> answer;
    try {
      answer = current().start(delivered.operation.name, delivered.fields).answer;
    } catch (TrancaException ended) {
      answer = CompletableFuture.failedFuture(ended);
    }
    passOn(answer, delivered);
  }

  private void passOn(CompletableFuture<Map<String, Object>> answer, Pending delivered) {
    answer.whenComplete((result, error) -> {
      boolean isRepeated = error instanceof SessionLostException && delivered.operation.name.equals("sequence.confirm");
      if (isRepeated && !isClosed) deliver(delivered);
      else if (error != null) delivered.answer.completeExceptionally(error);
      else delivered.answer.complete(result);
    });
  }

  private void replace(Session ended) {
    guard.lock();
    try {
      if (isClosed || latest != ended) return;
      Session next = begin.apply(ended == null ? null : ended.unended());
      if (failsFast) next.failFast(patienceNs, ended);
      begunNs = System.nanoTime();
      latest = next;
      next.ended.thenRun(() -> follow(next));
    } finally {
      guard.unlock();
    }
  }

  private void follow(Session ended) {
    if (ended.number() != 0) pauseMs = PAUSE_MIN_MS;
    long delayMs = ended.isLost() ? 0 : pauseMs;
    pauseMs = Math.min(2 * pauseMs, PAUSE_MAX_MS);
    CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, Threads::runListener).execute(() -> replace(ended));
  }
}
