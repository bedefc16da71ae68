package tranca;

import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Licenses from a gateway that has today's emergency key, while no member answers (docs/emergency.md).
 *
 * <p>The gateway alone decides when an emergency begins. It serves only programs that it knew before, so a thread keeps a session
 * there all the time. When the cluster is back, the gateway takes the licenses anew for that session.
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
  /** An earlier session at the gateway, until the cluster has ended it. */
  private volatile GatewaySession abandoned;
  /** The lost session at the cluster that the gateway knows of. */
  private volatile LostSession reported;
  /** The gateway has said last that it works without the cluster. */
  private volatile boolean isActive;
  /** Why it was not of use the last time. */
  private volatile String problem = "no answer yet";

  /** @param terms `namespace`, `client` and `type` of the session */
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
    // A wrong field is refused before the wait.
    opening.pendingOf(operation, asked);
    Countdown patience = opening.beginOpeningWait(sessions.patienceNs);
    while (!opening.awaitOpen(grantsLicenses() ? MOMENT.atMost(0) : MOMENT)) {
      if (grantsLicenses()) return fromGateway.apply(session);
      if (patience.leftNs() == 0) throw opening.unreachable(Map.of(endpoint.url, problem));
    }
    return fromCluster.apply(withoutAbandoned(opening));
  }

  /** It must know of the lost session first. Otherwise that one would keep the units when the cluster is back. */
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

  /** False: the gateway ends the session when the cluster is back, before it takes licenses anew. */
  private boolean endAtGateway(String name) {
    try {
      return !endpoint.call("DELETE", "/v1/sessions/" + name, null, Map.of()).isAlone;
    } catch (RefusedException | SessionLostException error) {
      return true;
    }
  }

  private void open() {
    // While an earlier one is not ended, the cluster has not known a later one.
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

  /** False: it has failed. */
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
