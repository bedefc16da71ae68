package tranca;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One lock or several that were taken together. It is lost with any one of its names. */
public final class Lock extends Held {
  /** The owner had one of the names already. */
  final boolean isReentry;

  Lock(Session session, Holding holding, Map<String, Object> fields, Map<String, Object> result) {
    super(session, holding, "lock.release", fields, result);
    isReentry = ((List<?>) result.getOrDefault("counts", List.of())).stream().anyMatch(count -> (Long) count > 1);
  }

  /** Returns the lock for an empty list of names. That lock has no session, and sends no request. */
  static Lock empty(String owner) {
    return new Lock(null, new Holding(null, "lock", owner, List.of()), Map.of(), Map.of());
  }

  /**
   * Exclusive becomes shared: others read as well, and nobody gets in between. The name stays exclusive while the owner has another
   * exclusive lock on it.
   */
  public void downgrade() {
    if (session == null) return;
    // The grants of one owner may share a token, so each request names the mode that this grant has now.
    closing.lock();
    try {
      if (isReleased) throw new RefusedException("lock.downgrade", "notHolder", Map.of("name", ((List<?>) fields.get("names")).get(0)));
      request("lock.downgrade");
      fields.put("mode", "shared");
    } finally {
      closing.unlock();
    }
  }

  @Override
  void giveBack() {
    try {
      if (session == null) holding.giveBack();
      else super.giveBack();
    } catch (RefusedException refusal) {
      List<?> names = (List<?>) fields.get("names");
      // The cluster releases all names or none.
      if (refusal.code().equals("notHolder") && names.size() > 1) names.forEach(this::giveBackIfHeld);
      throw refusal;
    }
  }

  private void giveBackIfHeld(Object name) {
    Map<String, Object> one = new HashMap<>(fields);
    one.put("names", List.of(name));
    try {
      session.giveBack(session.pendingOf("lock.release", one));
    } catch (RefusedException refusal) {
      // This name was lost.
    }
  }
}
