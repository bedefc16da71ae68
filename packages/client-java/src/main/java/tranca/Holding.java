package tranca;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/** The state of one grant: held, given back, or lost. {@link Holdings} finds out about the loss. */
final class Holding implements Holdable {
  private static final String GIVEN_BACK = "";

  /** As in session.get. */
  final String kind;
  final String owner;
  /** The names that the cluster still has for it; one empty name for a kind with an id. Only the session's thread changes it. */
  final Set<String> names;
  /** Of a license or a reservation. */
  long id;
  long token;
  /** True for a lock that one call holds. Its owner can have several such locks on one shared name, told apart by token. */
  boolean isOfCall;
  /** By {@link Guarantee#elapsedNs}; null: it has no time to live. */
  volatile Long expiresNs;
  /** The session that holds this resource. Null for a lock call that needs no name from the cluster. */
  final Session session;
  /** Null, {@link #GIVEN_BACK} or the reason of the loss. */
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
    // The session's thread may not have run yet.
    if (session != null && session.hasEnded()) lose(session.endReason());
    if (expiresNs != null && session.guarantee.elapsedNs() - expiresNs >= 0) lose("expired");
    String reason = end.get();
    return GIVEN_BACK.equals(reason) ? null : reason;
  }

  /** The first end counts. Listeners never run on the calling thread, which may be the session's. */
  void lose(String reason) {
    if (end.compareAndSet(null, reason) && observed != null) Threads.runListener(() -> lost.complete(reason));
  }

  /** False: it had ended before. */
  boolean giveBack() {
    return end.compareAndSet(null, GIVEN_BACK);
  }

  boolean isGivenBack() {
    return GIVEN_BACK.equals(end.get());
  }

  /** The request that should give it back was not sent. */
  void keep() {
    end.compareAndSet(GIVEN_BACK, null);
  }
}
