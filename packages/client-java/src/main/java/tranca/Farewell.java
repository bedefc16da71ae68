package tranca;

import java.util.Map;

/**
 * Closes a connector's lost session at the cluster, before its next session opens. It resumes the lost session, waits
 * until {@link LostSession#closeAtNs}, and then closes it. Only the session's thread uses this class, but any thread
 * may call {@link #lost}.
 */
final class Farewell {
  private final LeaderLink link;
  private final RequestTable requests;
  private volatile LostSession lost;
  /** The id of the `session.resume` or `session.close` that awaits its answer, or null. */
  private Long awaitedId;
  /** True while the lost session is resumed on the current connection, and waits for the time of its close. */
  private boolean isResumed;

  /** @param lost the session to close, or null if there is none */
  Farewell(LostSession lost, LeaderLink link, RequestTable requests) {
    this.lost = lost;
    this.link = link;
    this.requests = requests;
  }

  /** Returns the lost session, or null once the cluster has ended it. */
  LostSession lost() {
    return lost;
  }

  boolean awaitsAnswer() {
    return awaitedId != null;
  }

  void onConnected() {
    send(lost.resume(), requests.nextId());
  }

  void onDisconnected() {
    awaitedId = null;
    isResumed = false;
  }

  void tick(long nowNs) {
    if (nowNs < dueNs()) return;
    isResumed = false;
    send(new Pending("session.close", Map.of()), LostSession.CLOSE_ID);
  }

  /** Returns the time at which {@link #tick} sends the close, or Long.MAX_VALUE. */
  long dueNs() {
    return isResumed ? lost.closeAtNs : Long.MAX_VALUE;
  }

  void onAnswer(long id) {
    if (id != awaitedId) return;
    awaitedId = null;
    if (id == LostSession.CLOSE_ID) finish();
    else isResumed = true;
  }

  void onRefusal(long id, String cause) {
    if (id != awaitedId) return;
    if (Binding.MOVED.contains(cause) || cause.equals("busy") || cause.equals("staleGeneration")) link.drop(cause);
    else finish();
  }

  private void send(Pending request, long id) {
    awaitedId = id;
    requests.sendUnlisted(request, id);
  }

  private void finish() {
    lost = null;
    // A connection serves only one session, so the next session needs a new connection.
    link.reconnect();
  }
}
