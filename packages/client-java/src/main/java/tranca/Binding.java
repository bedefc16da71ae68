package tranca;

import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Binds a session to each new connection: it opens the session on the first one, and resumes it on the later ones. It
 * also decides whether a refusal or an event concerns one request, the connection, or the whole session.
 *
 * <p>Only the session's thread uses it. Other threads may use {@link #opening}, {@link #number}, {@link #unended} and
 * {@link #whyUnreachable}.
 */
final class Binding implements LeaderLink.Listener {
  /** The refusals after which a request is sent again on a new connection, with the same id. */
  static final Set<String> MOVED = Set.of("notLeader", "noLeader", "draining", "uncertain", "noSession");
  /**
   * After the cluster has refused a session because the certificate or token has too many sessions, timeout errors name
   * that cause for this long. The client retries at shorter intervals, and each new refusal restarts the period.
   */
  private static final long LIMIT_KEPT_NS = TimeUnit.SECONDS.toNanos(10);
  private static final int TAKEOVERS_MAX = 5;
  private static final String REVOKED = "an administrator has revoked this client's certificate or token";
  private static final String UNKNOWN = "the cluster has no such session any more";
  /** Matches the versions before 0.6.0. Such a member ignores fields that this client relies on. */
  private static final Pattern OLD_VERSION = Pattern.compile("0\\.[0-5]\\.");

  /** The request `session.open`. Its answer completes when the session is open. */
  final Pending opening;
  private final byte[] key = new byte[16];
  private final Inbox inbox;
  private final LeaderLink link;
  private final Deadline deadline;
  private final RequestTable requests;
  private final Holdings holdings;
  private final Farewell farewell;
  private final Consumer<SessionLostException> onLost;
  /** The cluster's number for the session, or 0 before it is open. */
  private volatile long number;
  /** This session, once its deadline has passed. Null before that. */
  private volatile LostSession givenUp;
  /** The error text for the latest refusal because the certificate or token had too many sessions, or null. */
  private volatile String reachedLimit;
  private volatile long limitRefusedNs;
  /** The `session.open` or `session.resume` that awaits its answer, or null. */
  private Pending request;
  private long requestId;
  private boolean isBound;
  /** The number of times that another connection has taken the session over since the last answered request. */
  private int takeovers;

  /**
   * @param terms the fields of `session.open` without its key
   * @param before a lost session that must end before this one opens, or null
   * @param onLost the program's listener for the loss of the session, or null
   */
  Binding(
      Map<String, Object> terms,
      LostSession before,
      Consumer<SessionLostException> onLost,
      Inbox inbox,
      LeaderLink link,
      Deadline deadline,
      RequestTable requests,
      Holdings holdings) {
    this.onLost = onLost;
    this.inbox = inbox;
    this.link = link;
    this.deadline = deadline;
    this.requests = requests;
    this.holdings = holdings;
    this.farewell = new Farewell(before, link, requests);
    new SecureRandom().nextBytes(key);
    Map<String, Object> fields = new HashMap<>(terms);
    fields.put("key", key);
    this.opening = new Pending("session.open", fields);
  }

  long number() {
    return number;
  }

  /** Returns true if the leader has accepted the session on the current connection, so that requests may be sent. */
  boolean isBound() {
    return isBound;
  }

  /** Returns the lost session that the cluster may still have: this one or the one before it. Null if there is none. */
  LostSession unended() {
    return givenUp != null ? givenUp : farewell.lost();
  }

  /** Returns the message for a call that found no session or leader in time. `said` has each address's last answer. */
  String whyUnreachable(String said) {
    boolean isAtLimit = number == 0 && reachedLimit != null && System.nanoTime() - limitRefusedNs < LIMIT_KEPT_NS;
    return isAtLimit ? "no session was opened in time: " + reachedLimit : "no leader was found" + said;
  }

  /** Ends the session if it has not opened in time, or if its deadline has passed. */
  void endIfOverdue() {
    if (deadline.isOpeningOverdue()) {
      String message = whyUnreachable(link.describeAnswers());
      inbox.finish(() -> new UnreachableException(message, link.answers.copy()));
    } else if (deadline.hasPassed()) {
      givenUp = deadline.giveUp(number, key);
      lose(deadline.describeLoss() + link.describeAnswers());
    }
  }

  /** Records that the leader has served a request, so earlier takeovers no longer count. */
  void noteServed() {
    takeovers = 0;
  }

  void tick(long nowNs) {
    farewell.tick(nowNs);
  }

  /** Returns the time at which {@link #tick} next has work, or Long.MAX_VALUE. */
  long dueNs() {
    return farewell.dueNs();
  }

  @Override
  public void onConnected(Line line) {
    if (OLD_VERSION.matcher((String) line.welcome.getOrDefault("software", "")).lookingAt()) {
      refuseOldLeader(line);
      return;
    }
    link.showMark();
    if (farewell.lost() != null) {
      farewell.onConnected();
      return;
    }
    request = number == 0
        ? opening
        : new Pending("session.resume", Map.of("session", number, "key", key, "outstanding", requests.beginResume()));
    requestId = requests.nextId();
    requests.sendUnlisted(request, requestId);
  }

  @Override
  public void onDisconnected() {
    isBound = false;
    request = null;
    farewell.onDisconnected();
    deadline.endProof();
    requests.onDisconnected();
  }

  @Override
  public boolean awaitsAnswer() {
    return !requests.isEmpty() || request != null || farewell.awaitsAnswer();
  }

  @Override
  public void onAnswer(long id, List<?> row) {
    if (farewell.awaitsAnswer()) farewell.onAnswer(id);
    else if (request == null) requests.onAnswer(id, row);
    else if (id == requestId) onBound(row);
  }

  @Override
  public void onRefusal(long id, String cause, Map<String, Object> detail) {
    if (farewell.awaitsAnswer()) farewell.onRefusal(id, cause);
    else if (request == null) onRequestRefused(id, cause, detail);
    else if (id == requestId) onBindRefused(cause, detail);
  }

  @Override
  public void onEvent(String name, Map<String, Object> event) {
    switch (name) {
      case "taken":
        if (!event.get("session").equals(number)) break;
        holdings.onTaken((String) event.get("kind"), (String) event.get("owner"), (String) event.get("name"));
        break;
      case "revoked":
        if (!event.get("session").equals(number)) break;
        holdings.onRevoked((String) event.get("owner"), (Long) event.get("token"), (String) event.get("reason"));
        break;
      case "sessionLost":
        if (event.get("session").equals(number)) onSessionLost(event.get("reason"));
        break;
      default:
    }
  }

  @Override
  public void onRevoked(Map<String, Object> detail) {
    if (number == 0) inbox.finish(() -> new RefusedException("hello", "denied", detail));
    else lose(REVOKED);
  }

  private void onBound(List<?> row) {
    Map<String, Object> result = request.operation.result.read(row);
    number = (Long) result.get("session");
    deadline.guarantee.prove(request.sentNs);
    request = null;
    isBound = true;
    requests.onBound();
    holdings.checkAll();
    opening.answer.complete(result);
  }

  private void onBindRefused(String cause, Map<String, Object> detail) {
    if (cause.equals("busy") && "sessions".equals(detail.get("field"))) onLimitReached(detail.get("max"));
    else if (MOVED.contains(cause) || cause.equals("busy")) link.drop(cause);
    else if (cause.equals("sessionUnknown")) lose(UNKNOWN);
    else if (number == 0) inbox.finish(() -> new RefusedException("session.open", cause, detail));
    else lose("the session could not be resumed: " + cause);
  }

  private void onRequestRefused(long id, String cause, Map<String, Object> detail) {
    Pending pending = requests.get(id);
    if (pending == null) return;
    // The request stays in the table. The connection is dropped, so that no later request can overtake it.
    if (MOVED.contains(cause)) link.drop(cause);
    else if (cause.equals("staleGeneration")) onTakeover();
    else if (cause.equals("sessionUnknown") && isAboutThisSession(pending)) lose(UNKNOWN);
    else requests.onRefusal(id, cause, detail);
  }

  private boolean isAboutThisSession(Pending pending) {
    Object asked = pending.fields.get("session");
    return asked == null || ((Number) asked).longValue() == number;
  }

  /**
   * Handles the cluster's refusal to open a session because the certificate or token already has `max` sessions. Drops
   * the connection so that the client tries again, since one of those sessions may end.
   */
  private void onLimitReached(Object max) {
    limitRefusedNs = System.nanoTime();
    reachedLimit = "this certificate or token has reached its limit of " + max + " sessions";
    link.drop(reachedLimit);
  }

  private void refuseOldLeader(Line line) {
    String reason = "the member at " + line.label + " is older than 0.6.0: upgrade the members first";
    if (number == 0) inbox.finish(() -> new RefusedException("session.open", "levelTooLow", Map.of(), ": " + reason));
    else lose(reason);
  }

  private void onSessionLost(Object reason) {
    if ("resumed".equals(reason)) onTakeover();
    else if ("revoked".equals(reason)) lose(REVOKED);
    else if ("setBack".equals(reason)) lose("the cluster was set back to older data");
    else if ("ended".equals(reason)) lose("an administrator ended the session");
    else lose("the cluster has ended the session");
  }

  private void onTakeover() {
    takeovers++;
    if (takeovers > TAKEOVERS_MAX) lose("another connection keeps taking this session over");
    else link.drop("another connection has taken the session over");
  }

  private void lose(String reason) {
    Map<String, String> addresses = link.answers.copy();
    if (requests.isClosing()) {
      inbox.finish(ClosedException::new);
    } else if (inbox.finish(() -> new SessionLostException(reason, addresses)) && onLost != null) {
      Threads.runListener(() -> onLost.accept(new SessionLostException(reason, addresses)));
    }
  }
}
