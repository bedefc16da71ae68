package tranca;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The state of the cluster, as the member of one connection has last described it. Only one thread at a time uses it.
 */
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
  /** The id of the leader that this member names, and its Raft term. Each is null if the member has not named one. */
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
   * Returns a positive number if this view has the later Raft term, and a negative one if it has the earlier. Returns 0
   * if the terms are equal, if one is unknown, or if a restore lies between them.
   */
  int compareTerms(View other) {
    return term == null || other.term == null || !Objects.equals(incarnation, other.incarnation) ? 0 : term.compareTo(other.term);
  }

  /** Returns true if this view shows that a later election has deposed the member of `current`. */
  boolean replaces(View current) {
    return compareTerms(current) > 0 && !Objects.equals(leader, current.node);
  }
}
