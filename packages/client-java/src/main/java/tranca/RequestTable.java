package tranca;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The requests of a session that have no answer yet. After a change of connection they are sent again, in order, with
 * the same ids and bytes, so the cluster executes each one once (docs/protocol.md, "Exactly once"). Only the session's
 * thread uses this class.
 */
final class RequestTable {
  private static final int OUTSTANDING_MAX = 32_768;
  private static final long BUSY_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final int REISSUES_MAX = 3;

  private final LeaderLink link;
  private final Guarantee guarantee;
  private final Holdings holdings;
  private final Consumer<Pending> onAnswered;
  private final Map<Long, Pending> table = new LinkedHashMap<>();
  /** For each owner, the id of its latest unanswered `owner.release`, the request that frees all that it holds. */
  private final Map<Object, Long> ownerReleases = new HashMap<>();
  private final List<Long> unsent = new ArrayList<>();
  /** For each request that a busy leader has refused, the time at which it is sent again. */
  private final Map<Long, Long> busyUntilNs = new LinkedHashMap<>();
  /** The ids of the answers that the next request acknowledges, so that the cluster can forget them. */
  private List<Long> acks = new ArrayList<>();
  private long lastId;
  private boolean isClosing;

  /** @param onAnswered gets each request that has its result or its final refusal, before its caller does */
  RequestTable(LeaderLink link, Guarantee guarantee, Holdings holdings, Consumer<Pending> onAnswered) {
    this.link = link;
    this.guarantee = guarantee;
    this.holdings = holdings;
    this.onAnswered = onAnswered;
  }

  /** Returns the unanswered request with this id, or null. */
  Pending get(long id) {
    return table.get(id);
  }

  boolean isEmpty() {
    return table.isEmpty();
  }

  boolean isClosing() {
    return isClosing;
  }

  /** Refuses all further requests, because `session.close` is queued. */
  void beginClosing() {
    isClosing = true;
  }

  /** Fails every request that is still unanswered when the session has ended. */
  void failAll(Supplier<TrancaException> error) {
    for (Pending pending : table.values()) pending.answer.completeExceptionally(error.get());
  }

  // -- new requests --------------------------------------------------------------------------------------------

  /** Queues a request for the next {@link #flush}, or answers it at once if it must not be sent. */
  void add(Pending pending) {
    int most = Undo.ALWAYS_FIT.contains(pending.operation.name) ? OUTSTANDING_MAX * 3 / 2 : OUTSTANDING_MAX;
    if (isClosing) {
      pending.answer.completeExceptionally(new ClosedException());
    } else if (table.size() >= most) {
      String message = most + " requests wait for their answers";
      if (pending.returns != null) pending.returns.keep();
      holdings.onRefusal(pending, "outstandingExceeded", Map.of());
      pending.answer.completeExceptionally(new TrancaException("outstandingExceeded", message));
    } else if (holdings.passesCodeOn(pending, table.values())) {
      pending.answer.complete(Map.of("released", true));
    } else if (pending.returns != null && pending.returns.kind.equals("semaphore") && pending.returns.names.isEmpty()) {
      // The semaphore permits that this request would release were lost after the call began. Refuse it here, because
      // at the cluster it could only release permits that the owner has acquired since.
      refuse(pending, "notHolder", Map.of("reason", "unknown"));
    } else {
      enqueue(pending);
      holdings.onQueued(pending);
    }
  }

  /** Handles a request whose caller has stopped waiting. It stays in the table, so that a late grant is given back. */
  void abandon(Pending pending) {
    if (pending.answer.isDone()) {
      if (pending.answer.isCompletedExceptionally()) return;
      undo(pending, pending.answer.join());
      if (pending.grants != null) holdings.giveBack(pending.grants);
      return;
    }
    pending.isAbandoned = true;
    if (!Undo.mayWait(pending)) return;
    for (Map.Entry<Long, Pending> one : table.entrySet()) {
      if (one.getValue() != pending) continue;
      add(new Pending("request.cancel", Map.of("request", one.getKey())));
      return;
    }
  }

  private void enqueue(Pending pending) {
    table.put(++lastId, pending);
    unsent.add(lastId);
    if (pending.operation.name.equals("owner.release")) ownerReleases.put(pending.fields.get("owner"), lastId);
  }

  private void undo(Pending pending, Map<String, Object> result) {
    for (Pending undone : Undo.of(pending.operation.name, pending.fields, result)) {
      if (!(pending.isOwnerReleased && undone.operation.name.equals("semaphore.release"))) add(undone);
    }
  }

  private static void refuse(Pending pending, String cause, Map<String, Object> detail) {
    pending.answer.completeExceptionally(new RefusedException(pending.operation.name, cause, detail));
  }

  // -- sending -------------------------------------------------------------------------------------------------

  /** Queues the requests again whose pause after the refusal `busy` is over. */
  void retryBusy(long nowNs) {
    busyUntilNs.forEach((id, untilNs) -> {
      if (untilNs <= nowNs) unsent.add(id);
    });
    busyUntilNs.keySet().removeAll(unsent);
  }

  /** Returns the time at which {@link #retryBusy} next has work, or Long.MAX_VALUE. */
  long dueNs() {
    long dueNs = Long.MAX_VALUE;
    for (long untilNs : busyUntilNs.values()) dueNs = Math.min(dueNs, untilNs);
    return dueNs;
  }

  /** Sends the queued requests in one write. Call it only while the session is bound to a leader. */
  void flush() {
    List<Long> due = new ArrayList<>(unsent);
    unsent.clear();
    List<byte[]> frames = new ArrayList<>();
    for (Long id : due) addFrame(id, frames);
    if (!frames.isEmpty()) link.send(frames);
  }

  /** Returns an id for a request that is sent with {@link #sendUnlisted}. */
  long nextId() {
    return ++lastId;
  }

  /** Sends a request that is valid only on the current connection, such as `session.resume`. It is never repeated. */
  void sendUnlisted(Pending pending, long id) {
    link.send(List.of(frameOf(pending, id, List.of())));
  }

  /**
   * Returns the ids that `session.resume` must name: those of the sent commands without an answer. The cluster forgets
   * all other answers then, so this also drops the acknowledgments that were not sent yet.
   */
  List<Long> beginResume() {
    List<Long> outstanding = new ArrayList<>();
    // This loop avoids a lambda, whose first use takes milliseconds and would delay a failover.
    for (Map.Entry<Long, Pending> one : table.entrySet()) {
      if (one.getValue().needsAck() && one.getValue().sentNs != null) outstanding.add(one.getKey());
    }
    acks = new ArrayList<>();
    return outstanding;
  }

  /** Queues all requests again in their order, because the session is bound to a new connection. */
  void onBound() {
    unsent.clear();
    unsent.addAll(table.keySet());
  }

  /** Ends the pauses after `busy`, because the next connection gets all requests again anyway. */
  void onDisconnected() {
    busyUntilNs.clear();
  }

  private void addFrame(long id, List<byte[]> frames) {
    Pending pending = table.get(id);
    if (pending == null) return;
    // A member without the feature `calls` would ignore the fields of a lock call, and let a second call into the lock.
    if (pending.isLockCall() && !link.hasFeature("calls")) {
      table.remove(id);
      if (pending.sentNs != null) acks.add(id);
      refuse(pending, "levelTooLow", Map.of("needs", 10L, "level", 9L));
      return;
    }
    List<Long> known = pending.isDetached ? List.of() : acks;
    if (!pending.isDetached) acks = new ArrayList<>();
    frames.add(frameOf(pending, id, known));
  }

  /** Returns the bytes of a request, and records that it is sent now. */
  private byte[] frameOf(Pending pending, long id, List<Long> known) {
    if (pending.sentNs == null) pending.firstSentNs = guarantee.elapsedNs();
    pending.sentNs = System.nanoTime();
    return pending.frame(id, known);
  }

  // -- answers -------------------------------------------------------------------------------------------------

  void onAnswer(long id, List<?> row) {
    Pending pending = table.get(id);
    if (pending == null) return;
    Map<String, Object> result = pending.answeredAs.result.read(row);
    remove(id, pending);
    holdings.onAnswer(pending, result);
    if (isClosing && pending.grants != null) pending.grants.lose("closed");
    prove(pending);
    pending.isOwnerReleased = precedesOwnerRelease(id, pending);
    if (pending.isOwnerReleased) holdings.loseOwner((String) pending.fields.get("owner"));
    if (pending.isAbandoned) undo(pending, result);
    pending.answer.complete(result);
  }

  /** Handles a refusal that concerns only this request, and not the connection or the session. */
  void onRefusal(long id, String cause, Map<String, Object> detail) {
    Pending pending = table.get(id);
    if (cause.equals("busy") && !"leases".equals(detail.get("field"))) {
      // Send the request again after a pause, because a `busy` cluster usually recovers soon. The condition above
      // excludes the limit on lock leases, because a certificate or token can stay at that limit for hours.
      busyUntilNs.put(id, System.nanoTime() + BUSY_PAUSE_NS);
    } else if (cause.equals("staleRequest") && pending.reissues < REISSUES_MAX) {
      reissue(id, pending);
    } else {
      remove(id, pending);
      holdings.onRefusal(pending, cause, detail);
      if (!Contract.PROTOCOL.nodeCauses.contains(cause)) prove(pending);
      pending.answer.completeExceptionally(new RefusedException(pending.answeredAs.name, cause, detail));
    }
  }

  /**
   * Gives a new id to a request that a later request has overtaken. That is safe: the cluster has no answer for it, and
   * the client has never acknowledged one, so the request was not executed.
   */
  private void reissue(long id, Pending pending) {
    pending.reissues++;
    table.remove(id);
    // The cancellation of an abandoned request has named the old id, so it would miss the new one.
    if (pending.isAbandoned && Undo.mayWait(pending)) pending.answer.completeExceptionally(Session.aborted(pending));
    else enqueue(pending);
  }

  /**
   * Returns true if `pending` acquires semaphore permits or reserves a record code, and the client has since sent an
   * `owner.release`, which frees all that the owner holds. The client must not release those permits or that code
   * again: such a release does not name a particular grant, so it could free what the owner has acquired later.
   */
  private boolean precedesOwnerRelease(long id, Pending pending) {
    boolean hasNoToken = List.of("semaphore.acquire", "code.reserve", "bundle").contains(pending.operation.name);
    return hasNoToken && ownerReleases.getOrDefault(pending.fields.get("owner"), 0L) > id;
  }

  private void remove(long id, Pending pending) {
    table.remove(id);
    ownerReleases.remove(pending.fields.get("owner"), id);
    if (pending.needsAck()) acks.add(id);
    onAnswered.accept(pending);
  }

  private void prove(Pending pending) {
    if (!pending.isDetached) guarantee.prove(pending.sentNs);
  }
}
