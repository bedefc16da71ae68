package tranca;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The last mark that each cluster has sent to this process. A mark is a record of the cluster's progress, and showing
 * it later reveals a cluster that was set back to older data. All sessions with the same addresses share one mark, so
 * it survives the loss of a session.
 */
final class Marks {
  private static final int CLUSTERS_MAX = 64;
  private static final Map<Set<String>, byte[]> LAST = new ConcurrentHashMap<>();

  private Marks() {}

  static void keep(Collection<String> addresses, byte[] mark) {
    Set<String> cluster = Set.copyOf(addresses);
    if (LAST.put(cluster, mark) != null) return;
    for (Set<String> other : LAST.keySet()) {
      if (LAST.size() > CLUSTERS_MAX && !other.equals(cluster)) LAST.remove(other);
    }
  }

  /** Sends the cluster's last mark, if there is one. The request has the id 0, because nobody waits for its answer. */
  static void show(Collection<String> addresses, Line line) {
    byte[] mark = LAST.get(Set.copyOf(addresses));
    if (mark == null) return;
    Contract.Operation operation = Contract.PROTOCOL.operation("mark.show");
    List<Object> request = new ArrayList<>(List.of(operation.code, 0, List.of()));
    request.addAll(operation.request.write(Map.of("mark", mark)));
    line.send(Line.frame(request));
  }
}
