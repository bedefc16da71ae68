package tranca;

import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Gets licenses from a gateway that has today's emergency key, while no member answers (docs/emergency.md).
 *
 * <p>Only the gateway decides when an emergency begins. It then serves only programs that it already knew, so a thread
 * keeps a session there at all times. When the cluster is back, the gateway checks that session's licenses out again.
 */
final class EmergencyGateway {
  private static final long RENEW_NS = TimeUnit.SECONDS.toNanos(10);
  /** While the cluster is away, the gateway is asked this often whether its emergency has begun. */
  private static final long LOOK_MS = 500;
  private static final Wait MOMENT = Wait.INTERRUPTIBLE.atMost(TimeUnit.MILLISECONDS.toNanos(50));

  private final GatewayEndpoint endpoint;
  private final Sessions sessions;
  private final Map<String, Object> terms;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile GatewaySession session;
  /** An earlier session at the gateway whose licenses the cluster may still count, or null. */
  private volatile GatewaySession abandoned;
  /** The connector's last lost session that was reported to the gateway, or null. */
  private volatile LostSession reported;
  /** True if the gateway's last answer said that it works without the cluster. */
  private volatile boolean isActive;
  /** The reason why the gateway grants no licenses, for error messages. */
  private volatile String problem = "no answer yet";

  /** @param terms the fields `namespace`, `client` and `type` for the session at the gateway */
  EmergencyGateway(GatewayEndpoint endpoint, Sessions sessions, Map<String, Object> terms) {
    this.endpoint = endpoint;
    this.sessions = sessions;
    this.terms = new HashMap<>(terms);
    this.terms.putAll(Map.of("ttlMs", GatewaySession.TTL_MS, "key", UUID.randomUUID().toString()));
    Threads.start("tranca-gateway", this::keep);
  }

  /** Takes the license from the cluster or from the gateway, whichever grants licenses first. */
  License license(Map<String, Object> asked, Function<Session, License> fromCluster) {
    return route("license.checkout", asked, fromCluster, atGateway -> atGateway.checkOut(asked));
  }

  /**
   * Sends a request for a license seat to the cluster. If no session is open, waits until either one opens or the emergency
   * gateway begins to grant licenses, and sends the request there.
   */
  Map<String, Object> request(String operation, Map<String, Object> asked) {
    return route(operation, asked, live -> live.request(operation, asked), atGateway -> atGateway.command(operation, asked));
  }

  private <T> T route(String operation, Map<String, Object> asked, Function<Session, T> fromCluster, Function<GatewaySession, T> fromGateway) {
    try {
      if (sessions.isOpen()) return fromCluster.apply(withoutAbandoned(sessions.current()));
    } catch (SessionLostException error) {
      // The session was lost, so send the request again below. That is safe: a license from the first attempt has ended with
      // the session, and a repeated request for a seat never takes a second seat.
    }
    Session opening = sessions.current();
    // Build the request once, only so that a wrong field throws before the wait.
    opening.pendingOf(operation, asked);
    Countdown patience = opening.beginOpeningWait(sessions.patienceNs);
    while (!opening.awaitOpen(grantsLicenses() ? MOMENT.atMost(0) : MOMENT)) {
      if (grantsLicenses()) return fromGateway.apply(session);
      if (patience.leftNs() == 0) throw opening.unreachable(Map.of(endpoint.url, problem));
    }
    return fromCluster.apply(withoutAbandoned(opening));
  }

  /**
   * Returns true if the gateway is in an emergency and knows of the connector's lost session. Without that knowledge,
   * the lost session would keep its units when the cluster is back.
   */
  private boolean grantsLicenses() {
    LostSession lost = sessions.current().unended();
    return isActive && (lost == null || lost == reported);
  }

  private Session withoutAbandoned(Session direct) {
    if (abandoned != null) abandoned.endIfAbandoned(direct);
    if (session != null) session.endIfAbandoned(direct);
    return direct;
  }

  void release(String owner) {
    if (session != null) session.release(owner);
  }

  void close() {
    closed.countDown();
    if (session != null) session.close();
  }

  private void keep() {
    long dueNs = System.nanoTime();
    try {
      do {
        if (System.nanoTime() - dueNs < 0 && !isActive && sessions.isOpen()) continue;
        dueNs = System.nanoTime() + (renew() ? RENEW_NS : 0);
      } while (!closed.await(LOOK_MS, TimeUnit.MILLISECONDS));
    } catch (InterruptedException error) {
      isActive = false;
    }
  }

  /** Asks the gateway to end a session. Returns false if the gateway has postponed that until the cluster is back. */
  private boolean endAtGateway(String name) {
    try {
      return !endpoint.call("DELETE", "/v1/sessions/" + name, null, Map.of()).isAlone;
    } catch (RefusedException | SessionLostException error) {
      return true;
    }
  }

  private void open() {
    // Keep the oldest abandoned session. As long as it has not ended, the cluster was away and never saw a later one.
    if (abandoned == null || !abandoned.isAbandoned) abandoned = session;
    if (abandoned != null && abandoned.isAbandoned && endAtGateway(abandoned.name)) abandoned.isAbandoned = false;
    session = new GatewaySession(endpoint, (String) endpoint.call("POST", "/v1/sessions", terms, Map.of()).fields.get("session"));
    terms.put("key", UUID.randomUUID().toString());
  }

  private void reportLost() {
    LostSession lost = sessions.current().unended();
    if (lost == null || lost == reported || System.nanoTime() - lost.closeAtNs < 0) return;
    endAtGateway(lost.name());
    reported = lost;
  }

  /** Renews the session at the gateway, and opens one if necessary. Returns false if that fails. */
  private boolean renew() {
    try {
      if (session == null || session.hasEnded()) open();
      boolean isAlone = session.renew();
      if (isAlone) reportLost();
      isActive = isAlone;
      problem = "it is not in an emergency";
      return true;
    } catch (RuntimeException error) {
      String said = error instanceof UnreachableException ? ((UnreachableException) error).addresses().get(endpoint.url) : error.toString();
      if (!said.equals(problem) && sessions.isOpen()) {
        System.getLogger("tranca").log(System.Logger.Level.WARNING, "the emergency gateway " + endpoint.url + " is not ready: " + said);
      }
      isActive = false;
      problem = said;
      return false;
    }
  }
}
