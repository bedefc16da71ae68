package tranca;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Decides for one session of a connector with `failFast` whether the cluster is known to be down. That is so while the opening of the
 * session, or a probe, has had no answer for the whole patience. The time that a call itself waits does not count, because the call
 * may be waiting for a busy lock.
 */
final class OutageDetector {
  /** The interval at which a session with waiting calls checks that the cluster still answers. */
  static final long PROBE_NS = TimeUnit.MILLISECONDS.toNanos(500);
  /** The shortest wait for the answer to a probe. A failover takes less, so it is no outage even with a short patience. */
  private static final long PROBE_WAIT_MIN_NS = TimeUnit.SECONDS.toNanos(3);
  /** The longest normal time between two checks for an answer. A longer gap counts as a pause of the process. */
  private static final long GAP_MAX_NS = 2 * PROBE_NS;

  private final LongSupplier clock;
  private final long patienceNs;
  private final CompletableFuture<?> opened;
  /** The latest wait for an answer; null before the first one. */
  private final AtomicReference<Awaited> latest = new AtomicReference<>();

  private final class Awaited {
    final long sinceNs;
    volatile long limitNs;
    final CompletableFuture<?> answer;
    /** The time from `sinceNs` to the latest check for the answer. */
    private long checkedNs;

    Awaited(CompletableFuture<?> answer, long sinceNs, long limitNs) {
      this.answer = answer;
      this.sinceNs = sinceNs;
      this.limitNs = limitNs;
    }

    /** Extends the limit by a pause of the process, after which the answer may still be unread in the socket. */
    synchronized void skipPause() {
      long gapNs = clock.getAsLong() - sinceNs - checkedNs;
      if (gapNs > GAP_MAX_NS && checkedNs < limitNs) limitNs += gapNs;
      checkedNs += gapNs;
    }

    /** Returns true if the cluster has answered. A refusal counts as an answer. */
    boolean isAnswered() {
      return answer.isDone() && answer.handle((result, error) -> !(error instanceof SessionLostException)).join();
    }
  }

  /** @param before the detector of the previous session, whose outage continues until this session opens; null: there is none */
  OutageDetector(LongSupplier clock, long patienceNs, CompletableFuture<?> opened, OutageDetector before) {
    this.clock = clock;
    this.patienceNs = patienceNs;
    this.opened = opened;
    Awaited unanswered = before == null ? null : before.checkLatest();
    if (unanswered != null && !unanswered.isAnswered()) latest.set(new Awaited(opened, unanswered.sinceNs, unanswered.limitNs));
  }

  /** Returns false for an operation that gives back something of the session, because the session may outlive the outage. */
  static boolean mayFailFast(Pending pending) {
    return pending.operation.name.equals("seat.release") || !Undo.ALWAYS_FIT.contains(pending.operation.name);
  }

  /** Returns true if the caller of a request that is on its way may leave without the answer. */
  static boolean mayLeave(Pending pending) {
    // The cluster may have granted the lease, and an error would leave it held for hours without its caller's knowledge.
    if (pending.answeredAs.name.equals("lock.lease")) return false;
    return mayFailFast(pending) && (pending.isDetached || pending.operation.name.startsWith("seat.") || !Undo.isFinal(pending));
  }

  boolean isDown() {
    return leftNs() <= 0;
  }

  /** Notes that a call waits for the session to open, and returns how long that call may wait. */
  long beginOpeningWait() {
    if (opened.isDone()) return patienceNs;
    latest.compareAndSet(null, new Awaited(opened, clock.getAsLong(), patienceNs));
    return Math.max(0, Math.min(patienceNs, leftNs()));
  }

  /** Sends a read in `session`, unless one is on its way or was sent a moment ago. Only a leader with a majority answers a read. */
  void maybeProbe(long session, Consumer<Pending> submit) {
    Awaited last = latest.get();
    long nowNs = clock.getAsLong();
    if (last != null && (!last.isAnswered() || nowNs - last.sinceNs < PROBE_NS)) return;
    Pending probe = new Pending("session.get", Map.of("session", session));
    if (latest.compareAndSet(last, new Awaited(probe.answer, nowNs, Math.max(patienceNs, PROBE_WAIT_MIN_NS)))) submit.accept(probe);
  }

  /** Returns the latest wait. If it is the wait for a probe, a pause of the process does not count. */
  private Awaited checkLatest() {
    Awaited awaited = latest.get();
    if (awaited != null && awaited.answer != opened) awaited.skipPause();
    return awaited;
  }

  private long leftNs() {
    Awaited awaited = checkLatest();
    boolean isOver = awaited == null || awaited.isAnswered();
    return isOver ? Long.MAX_VALUE : awaited.limitNs - (clock.getAsLong() - awaited.sinceNs);
  }
}
