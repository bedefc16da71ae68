package tranca;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The cluster as the node of one connection has described it last. One thread at a time uses it. */
final class View {
  final Object cluster;
  final Long node;
  /**
   * True if the connection goes through the cluster's virtual IP address. The client concludes this when the server's first
   * message gives an address for the leader that is not among the members' own addresses.
   */
  final boolean isVirtual;
  List<?> members;
  private final Object incarnation;
  /** The leader and its term; each may be null. */
  private Long leader;
  private Long term;

  View(Map<String, Object> welcome) {
    cluster = welcome.get("cluster");
    node = Objects.requireNonNull((Long) welcome.get("node"), "its greeting names no node");
    incarnation = welcome.get("incarnation");
    members = (List<?>) welcome.getOrDefault("members", List.of());
    term = (Long) welcome.get("term");
    Map<String, Object> hint = Fields.of(welcome.getOrDefault("leader", Map.of()));
    isVirtual = hint.get("address") != null && welcome.containsKey("members") && !members.contains(hint.get("address"));
    Long named = (Long) hint.get("node");
    if ("leader".equals(welcome.get("role")) && !Boolean.TRUE.equals(welcome.get("draining"))) leader = node;
    else if (!Objects.equals(named, node)) leader = named;
  }

  void note(String name, Map<String, Object> event) {
    if (name.equals("members")) {
      members = (List<?>) event.getOrDefault("members", List.of());
    } else if (name.equals("leader") || name.equals("draining")) {
      leader = (Long) event.get("node");
      term = (Long) event.get("term");
    }
  }

  boolean leads() {
    return leader != null && leader.equals(node);
  }

  /**
   * Positive: this node names the later leader. 0 also where nothing can be said: a node that knows no leader names no term,
   * and a restore begins another history of terms.
   */
  int compareTerms(View other) {
    return term == null || other.term == null || !Objects.equals(incarnation, other.incarnation) ? 0 : term.compareTo(other.term);
  }

  /** A majority has elected another leader than the node of `current`, which can commit nothing any more. */
  boolean replaces(View current) {
    return compareTerms(current) > 0 && !Objects.equals(leader, current.node);
  }
}
