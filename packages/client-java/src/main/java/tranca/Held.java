package tranca;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.ReentrantLock;

/** A lock, permits, a code or a license that an owner holds. Closing the object gives it back. */
public abstract class Held implements AutoCloseable, Holdable {
  final Session session;
  final Holding holding;
  final Map<String, Object> fields;
  private final String release;
  private final long token;
  /** Lets only one thread at a time release or change the grant. A wait inside a monitor would pin a virtual thread. */
  final ReentrantLock closing = new ReentrantLock();
  boolean isReleased;

  Held(Session session, Holding holding, String release, Map<String, Object> fields, Map<String, Object> result) {
    this.session = session;
    this.holding = holding;
    this.release = release;
    this.fields = new HashMap<>(fields);
    this.token = (Long) result.getOrDefault("token", 0L);
  }

  /**
   * Returns the fencing token, which is larger than all earlier ones. Store it with the protected data, and refuse
   * smaller tokens there. A code has the token 0.
   */
  public long token() {
    return token;
  }

  @Override
  public boolean isHeld() {
    return holding.isHeld();
  }

  @Override
  public CompletionStage<String> whenLost() {
    return holding.whenLost();
  }

  @Override
  public String lossReason() {
    return holding.lossReason();
  }

  /**
   * Gives the grant back. A second call only waits for the first one. After the client was closed, it does nothing.
   *
   * @throws TrancaException a SessionLostException or RefusedException if the grant was lost, so that another owner may
   *     have had it meanwhile
   */
  @Override
  public void close() {
    closing.lock();
    try {
      if (isReleased) return;
      isReleased = true;
      giveBack();
    } catch (TrancaException error) {
      // The release was not sent, so the next `close` must try again.
      if (error.code().equals("outstandingExceeded")) isReleased = false;
      throw error;
    } finally {
      closing.unlock();
    }
  }

  void giveBack() {
    boolean wasGivenBack = !holding.giveBack() && holding.lossReason() == null;
    String reason = holding.lossReason();
    boolean wasTaken = reason != null && !List.of("closed", "sessionLost").contains(reason);
    // A release of permits or of a code names no grant. After a loss it is not sent, because it could free a newer
    // grant.
    boolean isSent = holding.kind.equals("lock") || holding.kind.equals("license") || !(wasTaken || wasGivenBack);
    if (isSent) session.giveBack(session.pendingOf(release, fields).returning(holding));
    // Report the loss here if the cluster's refusal has not done so: the release was not sent, or an interrupt ended
    // the wait for its answer.
    if (wasTaken && (!isSent || Thread.currentThread().isInterrupted())) {
      throw new RefusedException(release, "notHolder", Map.of("reason", reason));
    }
  }

  /** Sends a request about this grant. If the cluster answers that it is not held, the grant counts as lost. */
  void request(String operation) {
    session.request(session.pendingOf(operation, fields).using(holding));
  }
}
