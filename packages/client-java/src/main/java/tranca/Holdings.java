package tranca;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * The grants that the owners of one session hold. It follows the session's requests, answers and events, and marks each
 * grant that is lost. Events are not repeated after a broken connection, so it then asks the cluster about each grant.
 * Only the session's thread uses this class.
 */
final class Holdings {
  private static final int CHECKED_MAX = 500;
  private static final Set<String> NOT_HELD = Set.of("notHolder", "unknownGrant", "reservationLost");

  /** The grants, indexed by owner, and then by kind and name. */
  private final Map<String, Map<List<String>, Set<Holding>>> owners = new HashMap<>();
  private final TreeSet<Holding> expiring =
      new TreeSet<>(Comparator.<Holding>comparingLong(one -> one.expiresNs).thenComparingLong(one -> one.id));
  private final Set<Holding> unchecked = new LinkedHashSet<>();
  /** The grants and names that the next checks ask about. One lock may have more names than fit in one request. */
  private final Deque<Map.Entry<Holding, String>> due = new ArrayDeque<>();
  /**
   * The unanswered request that asks which grants are lost, or null. `checked` has the grant and name of each of its
   * entries.
   */
  private Pending check;
  private final List<Map.Entry<Holding, String>> checked = new ArrayList<>();
  private boolean wasCheckRefused;
  /**
   * A counter of loss events and reconnections. If it changes while a request is unanswered, the request's grant may be
   * lost already, so the grant is checked.
   */
  private long alarms;

  // -- requests and their answers ------------------------------------------------------------------------------

  /**
   * Returns true if the request releases a code that another object of the same owner holds or is about to get. The
   * request must not be sent then, because the cluster keeps one reservation for both objects.
   */
  boolean passesCodeOn(Pending pending, Collection<Pending> unanswered) {
    Holding own = pending.returns;
    if (own == null || !own.kind.equals("code")) return false;
    drop(own);
    return !find("code", own.owner, (String) pending.fields.get("code")).isEmpty() || unanswered.stream()
        .anyMatch(one -> one.grants != null && one.operation.name.equals("code.reserve") && one.fields.equals(pending.fields));
  }

  /** Updates the grants for a request that the session has just queued. */
  void onQueued(Pending pending) {
    pending.alarms = alarms;
    String owner = (String) pending.fields.get("owner");
    if (pending.returns != null) drop(pending.returns);
    switch (pending.operation.name) {
      case "owner.release":
        loseOwner(owner);
        break;
      case "code.release":
        find("code", owner, (String) pending.fields.get("code")).forEach(this::giveBack);
        break;
      case "code.releaseAll":
        for (Holding one : of(owner)) {
          if (one.kind.equals("code")) giveBack(one);
        }
        break;
      default:
    }
  }

  void onAnswer(Pending pending, Map<String, Object> result) {
    wasCheckRefused = false;
    if (pending == check) onChecked(result);
    if (pending.operation.name.equals("owner.release")) loseOwner((String) pending.fields.get("owner"));
    if (pending.grants != null && !pending.isAbandoned) onGrant(pending, result);
  }

  void onRefusal(Pending pending, String cause, Map<String, Object> detail) {
    if (pending == check) {
      checked.forEach(entry -> unchecked.add(entry.getKey()));
      check = null;
      wasCheckRefused = true;
    }
    if (pending.uses == null || !NOT_HELD.contains(cause)) return;
    if (pending.uses.kind.equals("lock")) lose(pending.uses, (String) detail.get("name"), "unknown");
    else lose(pending.uses, "unknown");
  }

  private void onGrant(Pending pending, Map<String, Object> result) {
    Holding holding = pending.grants;
    holding.id = (Long) result.getOrDefault(holding.kind.equals("license") ? "grant" : "id", 0L);
    holding.token = (Long) result.getOrDefault("token", 0L);
    int at = 0;
    for (String name : holding.names) {
      List<Holding> stale = isFirst(pending, result, at++) ? find(holding.kind, holding.owner, name) : List.of();
      owners.computeIfAbsent(holding.owner, any -> new HashMap<>())
          .computeIfAbsent(List.of(holding.kind, name), any -> new LinkedHashSet<>())
          .add(holding);
      // After a resume, the answer of a later grant of a lock can come first. Only an older token proves a loss.
      for (Holding other : stale) {
        if (!holding.kind.equals("lock") || (!other.isOfCall && other.token < holding.token)) lose(other, name, "unknown");
      }
    }
    long expiresInMs = (Long) result.getOrDefault("expiresInMs", 0L);
    if (expiresInMs > 0) {
      holding.expiresNs = pending.firstSentNs + TimeUnit.MILLISECONDS.toNanos(expiresInMs);
      expiring.add(holding);
    }
    if (pending.alarms != alarms) unchecked.add(holding);
  }

  /** Returns true if the result shows that the owner did not hold the name with this index before the request. */
  private static boolean isFirst(Pending pending, Map<String, Object> result, int at) {
    if (pending.grants.kind.equals("lock")) return !pending.grants.isOfCall && ((List<?>) result.get("counts")).get(at).equals(1L);
    return pending.grants.kind.equals("semaphore")
        && Long.valueOf(((Number) pending.fields.get("permits")).longValue()).equals(result.get("held"));
  }

  // -- events and time -----------------------------------------------------------------------------------------

  void onTaken(String kind, String owner, String name) {
    alarms++;
    for (Holding one : find(kind, owner, name)) lose(one, name, "forced");
  }

  void onRevoked(String owner, long token, String reason) {
    alarms++;
    for (Holding one : find("license", owner, "")) {
      if (one.token == token) lose(one, reason);
    }
  }

  /** Schedules a check of all grants at the cluster, because events about their loss may have been missed. */
  void checkAll() {
    alarms++;
    for (String owner : owners.keySet()) unchecked.addAll(of(owner));
  }

  /** Ends the reservations whose time is over. */
  void expire(long nowNs) {
    while (!expiring.isEmpty() && nowNs - expiring.first().expiresNs >= 0) lose(expiring.first(), "expired");
  }

  /** Returns the time until the next reservation expires, but at most `mostNs`. */
  long untilExpiryNs(long nowNs, long mostNs) {
    return expiring.isEmpty() ? mostNs : Math.min(mostNs, expiring.first().expiresNs - nowNs);
  }

  void loseAll(String reason) {
    for (String owner : new ArrayList<>(owners.keySet())) of(owner).forEach(one -> lose(one, reason));
  }

  // -- checks at the cluster -----------------------------------------------------------------------------------

  /**
   * Returns the next request that asks which grants are lost. Returns null if nothing needs a check, or if an answer
   * must come first.
   */
  Pending nextCheck(long session) {
    if (check != null || wasCheckRefused || (unchecked.isEmpty() && due.isEmpty())) return null;
    for (Iterator<Holding> all = unchecked.iterator(); due.size() < CHECKED_MAX && all.hasNext(); all.remove()) {
      Holding one = all.next();
      for (String name : one.names) due.add(Map.entry(one, name));
    }
    checked.clear();
    List<Object> held = new ArrayList<>();
    while (held.size() < CHECKED_MAX && !due.isEmpty()) {
      Map.Entry<Holding, String> entry = due.remove();
      Holding one = entry.getKey();
      checked.add(entry);
      held.add(Map.of("kind", one.kind, "owner", one.owner, "name", entry.getValue(), "id", one.isOfCall ? one.token : one.id));
    }
    check = new Pending("session.get", Map.of("session", session, "held", held));
    return check;
  }

  private void onChecked(Map<String, Object> result) {
    check = null;
    Set<?> lost = Set.copyOf((List<?>) result.get("lost"));
    for (int at = 0; at < checked.size(); at++) {
      if (lost.contains((long) at)) lose(checked.get(at).getKey(), checked.get(at).getValue(), "unknown");
    }
  }

  // -- the index of grants -------------------------------------------------------------------------------------

  /** Marks all locks and other grants of this owner as lost, because the request `owner.release` ends them all in the cluster. */
  void loseOwner(String owner) {
    of(owner).forEach(one -> lose(one, "ownerReleased"));
  }

  void giveBack(Holding holding) {
    holding.giveBack();
    drop(holding);
  }

  private void lose(Holding holding, String reason) {
    holding.lose(reason);
    drop(holding);
  }

  /**
   * Marks a lock as lost because one of its names is lost. The owner keeps the other names until it closes the lock.
   */
  private void lose(Holding holding, String name, String reason) {
    holding.lose(reason);
    drop(holding, name);
  }

  private void drop(Holding holding) {
    for (String name : new ArrayList<>(holding.names)) drop(holding, name);
  }

  private void drop(Holding holding, String name) {
    if (!holding.names.remove(name)) return;
    if (holding.expiresNs != null) expiring.remove(holding);
    if (holding.names.isEmpty()) unchecked.remove(holding);
    owners.computeIfPresent(holding.owner, (owner, keys) -> {
      keys.computeIfPresent(List.of(holding.kind, name), (key, all) -> all.remove(holding) && all.isEmpty() ? null : all);
      return keys.isEmpty() ? null : keys;
    });
  }

  private List<Holding> find(String kind, String owner, String name) {
    if (name == null || !owners.containsKey(owner)) return List.of();
    return new ArrayList<>(owners.get(owner).getOrDefault(List.of(kind, name), Set.of()));
  }

  private Set<Holding> of(String owner) {
    Set<Holding> all = new LinkedHashSet<>();
    if (owners.containsKey(owner)) owners.get(owner).values().forEach(all::addAll);
    return all;
  }
}
