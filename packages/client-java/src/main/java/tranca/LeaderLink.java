package tranca;

import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps a connection to the current leader, and finds the next leader when that connection fails. It knows nothing of
 * sessions or requests: it passes their messages to a {@link Listener}.
 *
 * <p>Only the session's thread uses it. Other threads may read {@link #members}, {@link #answers} and {@link #cluster}.
 */
final class LeaderLink implements Line.Receiver {
  /** The receiver of the link's news. All its methods run on the session's thread. */
  interface Listener {
    /** Called when the link has a new connection to a leader. */
    void onConnected(Line line);

    /** Called when the link gives up its connection, and before each {@link #onConnected}. */
    void onDisconnected();

    void onAnswer(long id, List<?> row);

    void onRefusal(long id, String cause, Map<String, Object> detail);

    void onEvent(String name, Map<String, Object> event);

    /** Called when a member refuses the connection because the client's certificate or token is revoked. */
    void onRevoked(Map<String, Object> detail);

    boolean awaitsAnswer();
  }

  /**
   * The time for which a client with standby connections delays its search after the loss of the leader. Those
   * connections usually name the next leader in that time, which saves the TLS handshakes of a search.
   */
  private static final long STOOD_BY_ELECTION_NS = TimeUnit.MILLISECONDS.toNanos(150);

  /** The addresses that the program gave, and those of the members that the leader named last. */
  final Collection<String> members;
  final LastAnswers answers = new LastAnswers();
  private final Set<String> given;
  private final DialOptions dialing;
  private final Inbox inbox;
  private final boolean wantsStandbys;
  private final Standbys standbys;
  private final Silence silence;
  /** The name of the first leader's cluster. Each later leader must belong to the same cluster. */
  private volatile String cluster;
  private Listener listener;
  /** The connection to the leader, or null. */
  private Line line;
  /** The connection that was given up last, or null. Its address may be moving to another machine. */
  private Line lost;
  private Search search;
  /** The time at which a delayed search begins, or null. */
  private Long seekAtNs;
  /** The number of connections in a row that were given up without an answer to a request. */
  private int failures;

  LeaderLink(Collection<String> addresses, DialOptions dialing, boolean wantsStandbys, Inbox inbox) {
    this.given = Set.copyOf(addresses);
    this.members = new CopyOnWriteArraySet<>(addresses);
    this.dialing = dialing;
    this.wantsStandbys = wantsStandbys;
    this.inbox = inbox;
    this.standbys = new Standbys(dialing, this, inbox::post);
    this.silence = new Silence(inbox, standbys, this::restartSearch);
  }

  /** Begins the search for the first leader. */
  void start(Listener listener) {
    this.listener = listener;
    seek();
  }

  String cluster() {
    return cluster;
  }

  /** Returns true if the current leader has announced this feature of the protocol. */
  boolean hasFeature(String feature) {
    return ((List<?>) line.welcome.getOrDefault("features", List.of())).contains(feature);
  }

  /** Sends requests to the leader in one write. The leader then owes an answer. */
  void send(List<byte[]> frames) {
    silence.begin();
    line.sendTogether(frames);
  }

  /** Shows the leader the last mark that this process got from the cluster: see {@link Marks}. */
  void showMark() {
    Marks.show(given, line);
  }

  /** Records that the leader has served a request, so earlier failures no longer count. */
  void noteServed() {
    answers.clear();
    failures = 0;
  }

  /** Gives up the connection after a failure, and searches for the leader. Error messages name the reason. */
  void drop(String reason) {
    answers.record(line.label, reason);
    failures++;
    lost = line;
    use(null);
    if (!standbys.isEmpty() && dialing.tls != null) seekAtNs = System.nanoTime() + STOOD_BY_ELECTION_NS;
    else if (!inbox.hasEnded()) seek();
  }

  /** Replaces a healthy connection with a new one. */
  void reconnect() {
    lost = null;
    failures = 0;
    use(null);
    if (!inbox.hasEnded()) seek();
  }

  /** Does the work that is due. Standby connections are made only while the session is bound to a leader. */
  void tick(long nowNs, boolean isBound) {
    if (line != null && silence.watch(line, nowNs)) seek();
    Line successor = standbys.takeLeader(line, search != null);
    if (successor != null) moveTo(successor);
    else if (seekAtNs != null && nowNs >= seekAtNs) seek();
    else if (isBound && search == null) standbys.keep(nowNs);
  }

  /** Returns the time at which {@link #tick} next has work, or Long.MAX_VALUE. */
  long dueNs(boolean isBound) {
    long dueNs = line == null ? Long.MAX_VALUE : silence.dueNs(line, search != null);
    if (seekAtNs != null) return Math.min(dueNs, seekAtNs);
    return isBound && search == null ? Math.min(dueNs, standbys.dueNs()) : dueNs;
  }

  /** Returns the last answer of each address, and any problem with the TLS files, for the end of an error message. */
  String describeAnswers() {
    if (line != null) answers.expect(line.label);
    Exception files = dialing.tls instanceof ReloadingContext ? ((ReloadingContext) dialing.tls).failure() : null;
    return answers.describe() + (files == null ? "" : "; the TLS files could not be read again: " + files);
  }

  void close() {
    stopSearch();
    use(null);
    standbys.close();
  }

  // -- the search for a leader ---------------------------------------------------------------------------------

  private void seek() {
    seekAtNs = null;
    if (search != null) return;
    Consumer<Map<String, Object>> revoked = detail -> inbox.post(() -> listener.onRevoked(detail));
    Search.Found onFound = (source, found) -> {
      if (!inbox.post(() -> adopt(source, found))) found.close();
    };
    search = new Search(members, dialing, cluster, failures, line == null ? lost : line, answers, revoked, onFound);
  }

  /** Begins a new search, because the running one may be stuck at a machine that the virtual IP address has left. */
  private void restartSearch() {
    stopSearch();
    seek();
  }

  private void stopSearch() {
    if (search != null) search.stop();
    search = null;
  }

  private void adopt(Search source, Line found) {
    // The search may have been stopped meanwhile, for example because the silent leader has answered.
    if (source != search || inbox.hasEnded()) {
      found.close();
      return;
    }
    found.start(this);
    moveTo(found);
  }

  private void moveTo(Line found) {
    stopSearch();
    seekAtNs = null;
    use(found);
    cluster = (String) found.welcome.get("cluster");
    listener.onConnected(found);
    learn(found.view.members);
  }

  /** Closes the current connection, and uses `next` from now on. `next` may be null. */
  private void use(Line next) {
    if (line != null) line.close();
    line = next;
    silence.end();
    listener.onDisconnected();
  }

  /** Updates the known addresses. A program may run for so many years that all its first members get replaced. */
  private void learn(List<?> named) {
    Set<String> known = new LinkedHashSet<>(given);
    for (Object address : named) known.add((String) address);
    members.addAll(known);
    members.retainAll(known);
    if (wantsStandbys) standbys.follow(line, known);
  }

  // -- messages from members -----------------------------------------------------------------------------------

  @Override
  public void onMessage(Line from, List<?> message) {
    inbox.post(() -> receive(from, message));
  }

  @Override
  public void onBroken(Line from) {
    onMessage(from, null);
  }

  /** Handles a message from any connection. A null message means that the connection broke. */
  private void receive(Line from, List<?> message) {
    if (from != line) {
      boolean hasNamedLeader = standbys.hear(from, message);
      // If the member names itself as the leader, the next `tick` moves the link there.
      if (!hasNamedLeader || line == null || from.view.leads() || !from.view.replaces(line.view)) return;
      drop("another member leads now");
      if (!inbox.hasEnded()) seek();
      return;
    }
    try {
      if (message == null) drop("the connection broke");
      else hear(message);
    } catch (ClassCastException | NullPointerException | IndexOutOfBoundsException | IllegalArgumentException error) {
      String reason = error instanceof IllegalArgumentException ? error.getMessage() : "its answer cannot be read";
      if (from == line) drop(reason);
    }
  }

  private void hear(List<?> message) {
    silence.end();
    stopSearch();
    Object tag = message.get(0);
    if (tag.equals(Line.OK)) listener.onAnswer((Long) message.get(1), message.subList(2, message.size()));
    else if (tag.equals(Line.REFUSED)) onRefusal(message);
    else if (tag.equals(Line.EVENT)) onEvent((Long) message.get(1), message.subList(2, message.size()));
    else if (tag.equals(Line.PING)) line.send(Line.frame(Arrays.asList(Line.PONG, message.get(1))));
    // A request may wait in a queue of the cluster for any time, but the leader must keep answering pings meanwhile.
    if (line != null && listener.awaitsAnswer()) silence.begin();
  }

  private void onRefusal(List<?> message) {
    Map<String, Object> detail = message.size() > 3 && message.get(3) != null ? Fields.of(message.get(3)) : Map.of();
    long id = (Long) message.get(1);
    String cause = (String) message.get(2);
    if (id == 0) throw new IllegalArgumentException("the node refuses the connection: " + cause);
    listener.onRefusal(id, cause, detail);
  }

  private void onEvent(long code, List<?> row) {
    Contract.Event kind = Contract.PROTOCOL.events.get(code);
    if (kind == null) return;
    Map<String, Object> event = kind.row.read(row);
    switch (kind.name) {
      case "mark":
        Marks.keep(given, (byte[]) event.get("mark"));
        break;
      case "members":
        learn((List<?>) event.get("members"));
        break;
      case "draining":
        drop("draining");
        break;
      case "leader":
        if (!line.welcome.get("node").equals(event.get("node"))) drop("it does not lead");
        break;
      default:
        listener.onEvent(kind.name, event);
    }
  }
}
