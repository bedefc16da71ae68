package tranca;

import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a session has waited too long for the cluster, and when it must prove that it still lives. Only the
 * session's thread uses this class. Other threads read its {@link Guarantee}.
 */
final class Deadline {
  /** The interval at which the clocks are compared, to notice that the machine has slept. */
  private static final long CLOCKS_NS = TimeUnit.MILLISECONDS.toNanos(500);

  final Guarantee guarantee;
  private final long ttlNs;
  /** The time by which the client's deadline comes before the cluster's. */
  private final long marginNs;
  private final long lockDelayNs;
  private final Countdown openingPatience;
  private boolean isProofAsked;
  /** The last jump of the clock that {@link #takeSleep} has reported, or null. */
  private Long reportedJumpNs;

  /**
   * @param terms the fields of `session.open`
   * @param patienceMs the time limit for opening the session
   */
  Deadline(Map<String, Object> terms, long patienceMs) {
    long ttlMs = ((Number) terms.get("ttlMs")).longValue();
    ttlNs = TimeUnit.MILLISECONDS.toNanos(ttlMs);
    marginNs = TimeUnit.MILLISECONDS.toNanos(Math.max(250, ttlMs / 10));
    lockDelayNs = TimeUnit.MILLISECONDS.toNanos(((Number) terms.getOrDefault("lockDelayMs", 0)).longValue());
    guarantee = new Guarantee(ttlNs - marginNs);
    openingPatience = new Countdown(System::nanoTime, TimeUnit.MILLISECONDS.toNanos(patienceMs));
  }

  /** Returns true if the session has not opened within its time limit. */
  boolean isOpeningOverdue() {
    return guarantee.provenNs() == null && openingPatience.leftNs() == 0;
  }

  /** Returns true if the session was open, and the client can no longer be sure that it lives. */
  boolean hasPassed() {
    return guarantee.provenNs() != null && guarantee.untilLostNs() == 0;
  }

  /** Returns the reason for the loss of a session whose deadline has passed. */
  String describeLoss() {
    String when = guarantee.jumpedNs() != null
        ? "since this machine slept, or its clock was set forward"
        : "for " + TimeUnit.NANOSECONDS.toMillis(ttlNs - marginNs) + " ms";
    return "the cluster has not answered " + when;
  }

  /** Returns the record with which the next session closes this one at the cluster. */
  LostSession giveUp(long number, byte[] key) {
    // A close frees the session's locks at once, so it must wait for their lock delay.
    long closeAtNs = System.nanoTime() + marginNs + lockDelayNs;
    return new LostSession(number, key, TimeUnit.NANOSECONDS.toMillis(ttlNs), closeAtNs);
  }

  /** Returns true once after each sleep of the machine. */
  boolean takeSleep() {
    Long jumpedNs = guarantee.jumpedNs();
    boolean hasSlept = jumpedNs != null && !jumpedNs.equals(reportedJumpNs);
    reportedJumpNs = jumpedNs;
    return hasSlept;
  }

  boolean isProofDue(long nowNs) {
    return nowNs >= proofDueNs();
  }

  /** Returns a request whose answer extends the guarantee. No further proof is due until {@link #endProof}. */
  Pending beginProof(long session) {
    isProofAsked = true;
    // The proof is a read, because a deposed leader that does not know it yet still answers pings.
    return new Pending("session.get", Map.of("session", session));
  }

  void endProof() {
    isProofAsked = false;
  }

  /** Returns the time at which the session must next look at its deadline, or send a proof. */
  long dueNs(boolean isBound) {
    if (guarantee.provenNs() == null) return System.nanoTime() + openingPatience.nextWaitNs();
    long dueNs = System.nanoTime() + Math.min(guarantee.untilLostNs(), CLOCKS_NS);
    return isBound ? Math.min(dueNs, proofDueNs()) : dueNs;
  }

  private long proofDueNs() {
    return isProofAsked ? Long.MAX_VALUE : guarantee.provenNs() + ttlNs / 3;
  }
}
