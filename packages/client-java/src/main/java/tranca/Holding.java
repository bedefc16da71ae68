package tranca;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/** The state of one grant: held, given back, or lost. {@link Holdings} detects the loss. */
final class Holding implements Holdable {
  private static final String GIVEN_BACK = "";

  /** The kind of grant, as `session.get` names it: `lock`, `semaphore`, `code`, `license` or `reservation`. */
  final String kind;
  final String owner;
  /**
   * The names that this grant still holds. A license or a reservation has one empty name. Only the session's thread
   * changes the set.
   */
  final Set<String> names;
  /** The cluster's id of a license or a reservation. Other kinds have 0. */
  long id;
  long token;
  /** True for a lock that one call holds. Its owner can have several such locks on one shared name, told apart by token. */
  boolean isOfCall;
  /** The time at which the grant expires, by {@link Guarantee#elapsedNs}. Null if it never expires. */
  volatile Long expiresNs;
  /** The session that holds this resource. Null for a lock call that needs no name from the cluster. */
  final Session session;
  /** How the grant has ended: {@link #GIVEN_BACK} or the reason for its loss. Null while it is held. */
  private final AtomicReference<String> end = new AtomicReference<>();
  private final CompletableFuture<String> lost = new CompletableFuture<>();
  private volatile CompletionStage<String> observed;

  Holding(Session session, String kind, String owner, List<String> names) {
    this.session = session;
    this.kind = kind;
    this.owner = owner;
    this.names = new LinkedHashSet<>(names);
  }

  @Override
  public boolean isHeld() {
    return (session == null || session.remainingNs() > 0) && lossReason() == null && end.get() == null;
  }

  @Override
  public CompletionStage<String> whenLost() {
    if (observed == null) observed = lost.minimalCompletionStage();
    String reason = lossReason();
    if (reason != null) Threads.runListener(() -> lost.complete(reason));
    return reason == null ? observed : CompletableFuture.completedStage(reason);
  }

  @Override
  public String lossReason() {
    // Check the session's end and the expiry here, because the session's thread may not have recorded them yet.
    if (session != null && session.hasEnded()) lose(session.endReason());
    if (expiresNs != null && session.guarantee.elapsedNs() - expiresNs >= 0) lose("expired");
    String reason = end.get();
    return GIVEN_BACK.equals(reason) ? null : reason;
  }

  /**
   * Marks the grant as lost, unless it has already ended. Listeners run on another thread, because the caller may be
   * the session's thread.
   */
  void lose(String reason) {
    if (end.compareAndSet(null, reason) && observed != null) Threads.runListener(() -> lost.complete(reason));
  }

  /** Marks the grant as given back. Returns false if it had already ended. */
  boolean giveBack() {
    return end.compareAndSet(null, GIVEN_BACK);
  }

  boolean isGivenBack() {
    return GIVEN_BACK.equals(end.get());
  }

  /** Marks the grant as held again, because the request for its release could not be sent. */
  void keep() {
    end.compareAndSet(GIVEN_BACK, null);
  }
}
