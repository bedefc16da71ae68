package tranca;

import java.util.concurrent.TimeUnit;

/**
 * Watches a leader that owes an answer and sends nothing. A frozen leader keeps its connections open, so the client
 * first pings it, and then searches for another leader while it keeps the connection. Only the session's thread uses
 * this class.
 */
final class Silence {
  private static final long SILENCE_PING_NS = TimeUnit.MILLISECONDS.toNanos(300);
  private static final long SILENCE_MAX_NS = TimeUnit.MILLISECONDS.toNanos(600);
  /**
   * The silence after which the client pings a leader that it reaches only through the virtual IP address. It is short,
   * because after the address has moved, the new machine resets the old connection only when it receives a packet.
   */
  private static final long VIRTUAL_SILENCE_PING_NS = TimeUnit.MILLISECONDS.toNanos(100);
  /**
   * The silence after which a client with standby connections begins a search. It is longer, because those connections
   * report a new leader anyway, and the TLS handshakes of a search would burden a leader that is only slow.
   */
  private static final long STOOD_BY_SILENCE_MAX_NS = TimeUnit.SECONDS.toNanos(1);

  private final Inbox inbox;
  private final Standbys standbys;
  private final Runnable onMemberFound;
  /** The time since which the leader owes an answer and has sent nothing. Null if it owes none. */
  private Long sinceNs;
  private Long pingedNs;
  /**
   * The sender of knocks (empty TCP connections) to the silent leader's address, or null. It stays set until the
   * silence ends, so that one period of silence restarts the search only once.
   */
  private Knocker knocker;

  /** @param onMemberFound runs when a member answers a knock, which shows that the virtual IP address has moved */
  Silence(Inbox inbox, Standbys standbys, Runnable onMemberFound) {
    this.inbox = inbox;
    this.standbys = standbys;
    this.onMemberFound = onMemberFound;
  }

  /** Records that the leader owes an answer. A period of silence that has already begun continues. */
  void begin() {
    if (sinceNs == null) sinceNs = System.nanoTime();
  }

  /** Ends the period of silence, because the leader has sent a message or its connection was closed. */
  void end() {
    if (knocker != null) knocker.stop();
    knocker = null;
    sinceNs = null;
    pingedNs = null;
  }

  /** Sends the ping and the knocks that are due. Returns true if the client should search for another leader. */
  boolean watch(Line line, long nowNs) {
    if (sinceNs == null) return false;
    boolean isTooLong = nowNs - sinceNs >= maxNs();
    if (!isTooLong && nowNs - sinceNs >= pingAfterNs(line) && pingedNs == null) {
      pingedNs = nowNs;
      line.ping();
    }
    if (awaitsFirstKnock(line) && nowNs >= firstKnockNs(line)) {
      knocker = new Knocker(line, source -> inbox.post(() -> onKnockAnswered(source)));
    }
    return isTooLong;
  }

  /** Returns the time at which {@link #watch} next has work, or Long.MAX_VALUE. */
  long dueNs(Line line, boolean isSearching) {
    long dueNs = awaitsFirstKnock(line) ? firstKnockNs(line) : Long.MAX_VALUE;
    if (sinceNs == null || isSearching) return dueNs;
    return Math.min(dueNs, sinceNs + (pingedNs != null ? maxNs() : pingAfterNs(line)));
  }

  private void onKnockAnswered(Knocker source) {
    if (source == knocker) onMemberFound.run();
  }

  /** Returns true if the line uses the virtual IP address, and no standby connection could report a new leader. */
  private boolean hasOnlyVirtual(Line line) {
    return line.view.isVirtual && standbys.isEmpty();
  }

  private boolean awaitsFirstKnock(Line line) {
    return pingedNs != null && knocker == null && hasOnlyVirtual(line);
  }

  private long firstKnockNs(Line line) {
    return pingedNs + TimeUnit.MILLISECONDS.toNanos(Search.moveStepMs(line));
  }

  private long pingAfterNs(Line line) {
    return hasOnlyVirtual(line) ? VIRTUAL_SILENCE_PING_NS : SILENCE_PING_NS;
  }

  private long maxNs() {
    return standbys.isEmpty() ? SILENCE_MAX_NS : STOOD_BY_SILENCE_MAX_NS;
  }
}
