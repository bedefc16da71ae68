package tranca;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** A number that was reserved for a database: the values of its row there, and its name at the cluster. */
final class BoundReservation {
  /** With these refusals, somebody else has settled the number before. */
  private static final Set<String> SETTLED_BEFORE = Set.of("notReserved", "reservationLost");

  final long id;
  final String value;
  final String counter;
  final long reservedMs;
  private final Session session;
  private final Map<String, Object> fields;

  /**
   * @param fields owner, name, scope with its period, value and id
   * @param row as sequence.reserve and sequence.inDoubt give it
   */
  BoundReservation(Session session, Map<String, Object> fields, Map<String, Object> row) {
    this.session = session;
    this.fields = fields;
    id = (Long) fields.get("id");
    value = (String) fields.get("value");
    counter = (String) row.get("counter");
    reservedMs = (Long) row.get("reservedMs");
  }

  /** Reports to the cluster what the database has recorded. */
  void report(NumberTable.Outcome outcome, long database) {
    Map<String, Object> asked = new HashMap<>(fields);
    boolean isAborted = outcome == NumberTable.Outcome.ABORTED;
    if (isAborted) asked.put("database", database);
    try {
      session.request(isAborted ? "sequence.rollback" : "sequence.confirm", asked);
    } catch (RefusedException refusal) {
      if (!SETTLED_BEFORE.contains(refusal.code())) throw refusal;
    }
  }
}
