package tranca;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Builds the requests that give back a grant whose caller has stopped waiting. The cluster may grant a request before
 * its cancellation arrives.
 */
final class Undo {
  /**
   * The operations that give something back or keep the session alive. They are accepted even when the table of
   * requests is full.
   */
  static final Set<String> ALWAYS_FIT = Set.of(
      "code.release",
      "code.releaseAll",
      "license.checkin",
      "license.returnBorrowed",
      "lock.release",
      "owner.release",
      "request.cancel",
      "seat.release",
      "semaphore.release",
      "sequence.confirm",
      "sequence.link",
      "sequence.rollback",
      "sequence.settle",
      "session.close",
      "session.get");

  /** The operations whose grants {@link #of} can give back. */
  private static final Set<String> GRANTS = Set.of(
      "license.borrow", "license.checkout", "license.lease", "lock.acquire", "semaphore.acquire", "sequence.reserve");

  private Undo() {}

  /**
   * Returns true if the request's effect cannot be undone. Its caller must wait for the answer, because an error would
   * hide that effect.
   */
  static boolean isFinal(Pending pending) {
    if (!pending.operation.isCommand) return false;
    if (!pending.operation.name.equals("bundle")) return !GRANTS.contains(pending.operation.name);
    List<?> parts = (List<?>) pending.fields.getOrDefault("parts", List.of());
    return parts.stream().anyMatch(part -> "sequence.next".equals(Fields.of(part).get("op")));
  }

  /**
   * Returns the requests that undo a result. They never release anything that the owner may also hold from an earlier
   * request.
   */
  static List<Pending> of(String operation, Map<String, Object> fields, Map<String, Object> result) {
    Map<String, Object> undo = new HashMap<>();
    undo.put("owner", fields.get("owner"));
    switch (operation) {
      case "bundle":
        return ofParts(fields, result);
      case "license.checkout":
      case "license.lease":
        undo.put("grant", result.get("grant"));
        return List.of(new Pending("license.checkin", undo));
      case "license.borrow":
        return List.of(new Pending("license.returnBorrowed", Map.of("borrow", result.get("borrow"))));
      case "lock.acquire":
        List<Object> names = new ArrayList<>();
        for (Object lock : (List<?>) fields.get("locks")) names.add(Fields.of(lock).get("name"));
        undo.put("names", names);
        Set<Object> modes = new HashSet<>();
        for (Object lock : (List<?>) fields.get("locks")) modes.add(Fields.of(lock).getOrDefault("mode", "exclusive"));
        if (modes.size() == 1) undo.put("mode", modes.iterator().next());
        undo.put("token", result.get("token"));
        return List.of(new Pending("lock.release", undo));
      case "semaphore.acquire":
        undo.put("name", fields.get("name"));
        undo.put("permits", fields.getOrDefault("permits", 1));
        return List.of(new Pending("semaphore.release", undo));
      case "sequence.reserve":
        Map<String, Object> scope = new HashMap<>(Fields.of(fields.getOrDefault("scope", Map.of())));
        scope.put("period", result.get("period"));
        undo.put("scope", scope);
        for (String name : Arrays.asList("value", "id")) undo.put(name, result.get(name));
        for (String name : Arrays.asList("name", "database")) undo.put(name, fields.get(name));
        List<Pending> rollbacks = new ArrayList<>(List.of(new Pending("sequence.rollback", undo)));
        for (Object one : (List<?>) result.getOrDefault("more", List.of())) {
          Map<String, Object> next = new HashMap<>(undo);
          for (String name : Arrays.asList("value", "id")) next.put(name, Fields.of(one).get(name));
          rollbacks.add(new Pending("sequence.rollback", next));
        }
        return rollbacks;
      default:
        return List.of();
    }
  }

  private static List<Pending> ofParts(Map<String, Object> fields, Map<String, Object> result) {
    List<Pending> undone = new ArrayList<>();
    List<?> results = (List<?>) result.get("results");
    int at = 0;
    for (Object one : (List<?>) fields.get("parts")) {
      Map<String, Object> part = new HashMap<>(Fields.of(one));
      part.put("owner", fields.get("owner"));
      undone.addAll(of((String) part.remove("op"), part, Fields.of(results.get(at++))));
    }
    return undone;
  }

  /** Returns true if the request may wait in a queue of the cluster, so that abandoning it needs a `request.cancel`. */
  static boolean mayWait(Pending pending) {
    boolean hasQueue = List.of("lock.acquire", "semaphore.acquire", "license.checkout").contains(pending.operation.name);
    Object waitMs = pending.fields.get("waitMs");
    return hasQueue && waitMs != null && ((Number) waitMs).longValue() != 0;
  }
}
