package tranca;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The largest number of each counter that this process knows to be committed. If both the cluster and the database are
 * restored from backups, only the clients still know how far the counters had come.
 */
final class CommittedNumbers {
  /** The one instance. It belongs to the process, so that it outlives each session. */
  static final CommittedNumbers OF_PROCESS = new CommittedNumbers();

  /** The largest number for each database and counter. When the map is full, it drops the least recently used entry. */
  private final Map<Map.Entry<Long, String>, String> largest = new LinkedHashMap<>(16, 0.75f, true);

  synchronized void note(long database, String counter, String value) {
    largest.merge(Map.entry(database, counter), value, (known, given) -> known.compareTo(given) > 0 ? known : given);
    if (largest.size() > Tuning.COMMITTED_COUNTERS_MAX) largest.remove(largest.keySet().iterator().next());
  }

  synchronized Map<String, String> of(long database) {
    Map<String, String> found = new LinkedHashMap<>();
    largest.forEach((key, value) -> {
      if (key.getKey() == database) found.put(key.getValue(), value);
    });
    return found;
  }
}
