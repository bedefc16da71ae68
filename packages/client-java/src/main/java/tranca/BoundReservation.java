package tranca;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A number that was reserved for a database. It has the values of the number's row in `tranca_numbers`, and it reports
 * the number's outcome to the cluster.
 */
final class BoundReservation {
  /** The refusals which mean that another client has already settled the number. */
  private static final Set<String> SETTLED_BEFORE = Set.of("notReserved", "reservationLost");

  final long id;
  final String value;
  /** The number's row in `tranca_numbers`, as parameters for SQL statements. */
  final Map<String, Object> row;
  /** Whether the number was committed, or null while that is unknown. */
  volatile NumberTable.Outcome outcome;
  /**
   * Other numbers of the same counter that share this number's outcome, for example because one statement wrote all
   * their rows.
   */
  volatile List<BoundReservation> companions = List.of();
  /** The program's report that its COMMIT has succeeded, or null if there is no such report. */
  volatile ReportedCommit commit;
  /** The finder of the reason for a rollback. Null if another process drew the number. */
  volatile RollbackCause cause;
  private volatile boolean hasNoCommit;
  /**
   * The evidence that a rollback request gives for "no COMMIT has succeeded". With evidence, the cluster frees the
   * number even if the database has lost recent transactions.
   */
  private volatile String evidence = "notCommitted";
  private volatile boolean isAnnounced;
  private volatile boolean mayHaveDocument;
  private final Caller session;
  private final Map<String, Object> fields;

  /**
   * @param fields the fields that name the number in requests: owner, name, scope with its period, value and id
   * @param row the field `row` of an answer to `sequence.reserve` or `sequence.inDoubt`
   */
  BoundReservation(Caller session, Map<String, Object> fields, Map<String, Object> row) {
    this.session = session;
    this.fields = fields;
    id = (Long) fields.get("id");
    value = (String) fields.get("value");
    this.row = Map.of("counter", row.get("counter"), "value", value, "reservation", id, "reservedMs", row.get("reservedMs"));
  }

  /**
   * Returns true if the number belongs to a counter of this sequence, so that a draw from it may get the number again.
   */
  boolean isOf(Sequence sequence) {
    return fields.get("name").equals(sequence.fields.get("name"))
        && fields.get("scope").equals(sequence.scopeIn(Fields.of(fields.get("scope")).get("period")));
  }

  /** Records that this process drew the number, and knows that no COMMIT has stored it. */
  void noteNoCommit() {
    hasNoCommit = true;
  }

  /** Returns true if the number is certainly on no document, so that it may return without a check of the table. */
  boolean isUncommitted() {
    return hasNoCommit && !mayHaveDocument;
  }

  /**
   * Handles an error of the database. If the database refuses all writes, an uncommitted number counts as aborted
   * although its tombstone cannot be written.
   */
  void noteFailure(Exception error, Dialect dialect) {
    if (outcome != null || !isUncommitted() || !DriverErrors.isWriteRefused(error, dialect)) return;
    evidence = "writeRefused";
    outcome = NumberTable.Outcome.ABORTED;
  }

  /**
   * Returns the ids of this number and its companions if they are uncommitted and have no outcome yet. Later calls
   * return an empty list, so the cluster hears of them once.
   */
  List<Long> takeUnannounced() {
    if (outcome != null || !isUncommitted() || isAnnounced) return List.of();
    isAnnounced = true;
    List<Long> ids = new ArrayList<>(List.of(id));
    for (BoundReservation other : companions) ids.add(other.id);
    return ids;
  }

  /**
   * Sends the outcome to the cluster. Returns a task that waits for the answer, so that the caller can send many
   * reports before it waits.
   */
  Runnable report(long database) {
    // If another document has this number, the outcome of its companions is still unknown. They are not reported, so
    // they go into doubt and are settled later.
    List<BoundReservation> others = outcome == NumberTable.Outcome.USED_BY_ANOTHER ? List.of() : companions;
    if (outcome == NumberTable.Outcome.ABORTED) {
      Map<String, Object> why = isUncommitted() ? Map.of("database", database, "evidence", evidence) : Map.of("database", database);
      return start("rollback", why, others)::getAsBoolean;
    }
    CommittedNumbers.OF_PROCESS.note(database, (String) row.get("counter"), value);
    for (BoundReservation other : others) CommittedNumbers.OF_PROCESS.note(database, (String) row.get("counter"), other.value);
    return start("confirm", Map.of(), others)::getAsBoolean;
  }

  /**
   * Lets the session confirm a used number with its next request. Returns false if the caller must call
   * {@link #report}.
   */
  boolean confirmSoon(long database, Consumer<Exception> onError) {
    if (outcome != NumberTable.Outcome.USED || !companions.isEmpty()) return false;
    CommittedNumbers.OF_PROCESS.note(database, (String) row.get("counter"), value);
    Pending riding = session.confirmSoon(fields);
    if (riding == null) return false;
    riding.answer.whenComplete((result, error) -> {
      if (error == null || error instanceof RefusedException && SETTLED_BEFORE.contains(((RefusedException) error).code())) return;
      Threads.runListener(() -> onError.accept((Exception) error));
    });
    return true;
  }

  /**
   * Reports a number whose row is missing from the table, and returns a task that waits for the answer. The cluster
   * keeps the number in doubt if the database has lost transactions, so that task sets the outcome.
   */
  Runnable reportMissing(long database) {
    BooleanSupplier isHeld = start("rollback", Map.of("database", database), companions);
    return () -> {
      if (!isHeld.getAsBoolean() && outcome == null) outcome = NumberTable.Outcome.ABORTED;
    };
  }

  /**
   * Sends the action for this number and `others`. The returned function waits for the answers, and returns true if the
   * cluster keeps this number in doubt.
   */
  private BooleanSupplier start(String action, Map<String, Object> why, List<BoundReservation> others) {
    Pending sent = startAlone(action, cause != null && action.equals("rollback") ? cause.addTo(why) : why);
    Supplier<List<Pending>> ofOthers = startTogether(action, why, others);
    return () -> {
      boolean isHeld = Boolean.TRUE.equals(await(sent).get("held"));
      ofOthers.get().forEach(this::await);
      return isHeld;
    };
  }

  private Pending startAlone(String action, Map<String, Object> why) {
    Map<String, Object> asked = new HashMap<>(fields);
    asked.putAll(why);
    return session.start("sequence." + action, asked);
  }

  /**
   * Sends the action for all `others` in one request. If that does not settle them all, each gets a separate request.
   * The returned function waits for the first answer, and returns those separate requests.
   */
  private Supplier<List<Pending>> startTogether(String action, Map<String, Object> why, List<BoundReservation> others) {
    if (others.isEmpty()) return List::of;
    List<Map<String, Object>> numbers = new ArrayList<>();
    for (BoundReservation other : others) numbers.add(Map.of("value", other.value, "id", other.id));
    Map<String, Object> asked = new HashMap<>(why);
    for (String name : List.of("owner", "name", "scope")) asked.put(name, fields.get(name));
    asked.putAll(Map.of("action", action, "numbers", numbers));
    Pending sent = session.start("sequence.settle", asked);
    CompletableFuture<List<Pending>> rest = sent.answer.handleAsync((result, error) -> {
      List<Pending> alone = new ArrayList<>();
      if (error == null && Long.valueOf(others.size()).equals(result.get("settled"))) return alone;
      for (BoundReservation other : others) alone.add(other.startAlone(action, why));
      return alone;
    }, Threads::runListener);
    return () -> {
      try {
        session.await(sent, Wait.UNINTERRUPTIBLE);
      } catch (TrancaException error) {
        if (!sent.answer.isDone()) throw error;
      }
      try {
        return Wait.UNINTERRUPTIBLE.on(rest);
      } catch (ExecutionException | InterruptedException | TimeoutException error) {
        throw Session.causeOf(error);
      }
    };
  }

  private Map<String, Object> await(Pending sent) {
    try {
      return session.await(sent, Wait.UNINTERRUPTIBLE);
    } catch (RefusedException refusal) {
      if (!SETTLED_BEFORE.contains(refusal.code())) throw refusal;
      return Map.of();
    }
  }

  /**
   * Tells the cluster that a document may have the number although its row is missing. The number then stays in doubt
   * until a person or `reconcile` settles it.
   */
  void leaveInDoubt(String document) {
    mayHaveDocument = true;
    Map<String, Object> asked = new HashMap<>(fields);
    asked.put("document", document);
    session.request("sequence.depart", asked);
    for (Pending sent : startTogether("depart", Map.of("document", document), companions).get()) {
      session.await(sent, Wait.UNINTERRUPTIBLE);
    }
  }
}
