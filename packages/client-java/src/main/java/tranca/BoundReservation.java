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

/** A number that was reserved for a database: the values of its row there, and its name at the cluster. */
final class BoundReservation {
  /** With these refusals, somebody else has settled the number before. */
  private static final Set<String> SETTLED_BEFORE = Set.of("notReserved", "reservationLost");
  /** How many numbers one request or statement has. */
  static final int BLOCK_MAX = 500;

  final long id;
  final String value;
  /** The parameters of the statements. */
  final Map<String, Object> row;
  /** What the database has said; null: nothing yet. */
  volatile NumberTable.Outcome outcome;
  /** Numbers of the same counter that end as this one does, such as those whose rows the same statement has written. */
  volatile List<BoundReservation> companions = List.of();
  /** Null: no caller has reported a COMMIT. */
  volatile ReportedCommit commit;
  /** Null: this process has not drawn the number. */
  volatile RollbackCause cause;
  private volatile boolean hasNoCommit;
  /** Why the holder knows that no COMMIT has succeeded. With that, a number returns also after its table has gone back in time. */
  private volatile String evidence = "notCommitted";
  private volatile boolean isAnnounced;
  private volatile boolean mayHaveDocument;
  private final Caller session;
  private final Map<String, Object> fields;

  /**
   * @param fields owner, name, scope with its period, value and id
   * @param row as sequence.reserve and sequence.inDoubt give it
   */
  BoundReservation(Caller session, Map<String, Object> fields, Map<String, Object> row) {
    this.session = session;
    this.fields = fields;
    id = (Long) fields.get("id");
    value = (String) fields.get("value");
    this.row = Map.of("counter", row.get("counter"), "value", value, "reservation", id, "reservedMs", row.get("reservedMs"));
  }

  /** Whether a draw from this sequence may get the number after it has returned. */
  boolean isOf(Sequence sequence) {
    return fields.get("name").equals(sequence.fields.get("name"))
        && fields.get("scope").equals(sequence.scopeIn(Fields.of(fields.get("scope")).get("period")));
  }

  /** This process holds the number, and knows that no COMMIT of it has succeeded. */
  void noteNoCommit() {
    hasNoCommit = true;
  }

  /** Whether the number may return without a check of the table. */
  boolean isUncommitted() {
    return hasNoCommit && !mayHaveDocument;
  }

  /** After a failure of the table. If the database takes no writes, an uncommitted number returns without a tombstone. */
  void noteFailure(Exception error, Dialect dialect) {
    if (outcome != null || !isUncommitted() || !DriverErrors.isWriteRefused(error, dialect)) return;
    evidence = "writeRefused";
    outcome = NumberTable.Outcome.ABORTED;
  }

  /** The ids of an uncommitted number and its companions, if the table has not decided. It gives them only once. */
  List<Long> takeUnannounced() {
    if (outcome != null || !isUncommitted() || isAnnounced) return List.of();
    isAnnounced = true;
    List<Long> ids = new ArrayList<>(List.of(id));
    for (BoundReservation other : companions) ids.add(other.id);
    return ids;
  }

  /** Sends the outcome to the cluster. The result waits for the answer, so many reports can be on their way at a time. */
  Runnable report(long database) {
    // That another document has the number says nothing about its companions. They go into doubt, and the table decides.
    List<BoundReservation> others = outcome == NumberTable.Outcome.USED_BY_ANOTHER ? List.of() : companions;
    if (outcome == NumberTable.Outcome.ABORTED) {
      Map<String, Object> why = isUncommitted() ? Map.of("database", database, "evidence", evidence) : Map.of("database", database);
      return start("rollback", why, others)::getAsBoolean;
    }
    CommittedNumbers.OF_PROCESS.note(database, (String) row.get("counter"), value);
    for (BoundReservation other : others) CommittedNumbers.OF_PROCESS.note(database, (String) row.get("counter"), other.value);
    return start("confirm", Map.of(), others)::getAsBoolean;
  }

  /** Leaves the confirmation of a used number to the next draw. False: {@link #report} must follow. */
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
   * As {@link #report}, when only the table says that the number was not committed. The cluster keeps it in doubt if the table
   * has gone back in time, so the outcome comes with the answer.
   */
  Runnable reportMissing(long database) {
    BooleanSupplier isHeld = start("rollback", Map.of("database", database), companions);
    return () -> {
      if (!isHeld.getAsBoolean() && outcome == null) outcome = NumberTable.Outcome.ABORTED;
    };
  }

  /** The result waits for the answers, and says whether the cluster keeps the number in doubt. */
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

  /** They share one request. Unless that settles them all, each one gets its own: the result has those. */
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

  /** A document may have the number without its row. It stays in doubt until a person or `reconcile` decides. */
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
