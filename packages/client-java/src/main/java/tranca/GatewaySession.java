package tranca;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** One session at the emergency gateway, with the licenses that it was granted there. */
final class GatewaySession {
  static final long TTL_MS = 60_000;
  /** The most times that an unanswered command is sent. All attempts have the same idempotency key. */
  private static final int ATTEMPTS = 3;
  private static final int CHECK_SIZE_MAX = 1_000;
  /** The encoded command `session.close`, for the field `command` of `session.call`. */
  private static final byte[] CLOSE_COMMAND = {(byte) 0x93, 18, 0, (byte) 0x90};

  final String name;
  /** True if the client has given this session up while it had licenses. The cluster may still count them. */
  volatile boolean isAbandoned;
  private final GatewayEndpoint endpoint;
  private final Set<GatewayLicense> licenses = ConcurrentHashMap.newKeySet();
  private volatile long heardNs = System.nanoTime();
  /** The source of the error that each caller gets after the end. Null while the session lives. */
  private volatile Supplier<TrancaException> end;

  GatewaySession(GatewayEndpoint endpoint, String name) {
    this.endpoint = endpoint;
    this.name = name;
  }

  boolean hasEnded() {
    return end != null;
  }

  boolean isGuaranteed() {
    return end == null && System.nanoTime() - heardNs < TimeUnit.MILLISECONDS.toNanos(TTL_MS);
  }

  License checkOut(Map<String, Object> asked) {
    Map<String, Object> result = command("license.checkout", asked);
    GatewayLicense license = new GatewayLicense(this, Map.of("owner", asked.get("owner"), "grant", result.get("grant")), result);
    licenses.add(license);
    // The session with the emergency gateway may have ended while this request was in flight. Its other licenses were then
    // marked as lost, so mark the new license as lost too.
    if (end != null) license.lose(end.get() instanceof ClosedException ? "closed" : "sessionLost");
    return license;
  }

  void forget(GatewayLicense license) {
    licenses.remove(license);
  }

  /** Gives back the licenses of an owner. */
  void release(String owner) {
    boolean hasAny = false;
    for (GatewayLicense license : licenses) {
      if (!license.fields.get("owner").equals(owner)) continue;
      license.lose("ownerReleased");
      hasAny = true;
    }
    if (hasAny) command("owner.release", Map.of("owner", owner));
  }

  Map<String, Object> command(String operation, Map<String, Object> fields) {
    Map<String, Object> body = new HashMap<>(fields);
    // The gateway has no queue in an emergency, so the request must not ask for a wait.
    body.remove("waitMs");
    Map<String, String> headers = new HashMap<>(Map.of("Idempotency-Key", UUID.randomUUID().toString()));
    String owner = (String) body.remove("owner");
    if (owner != null) headers.put("Tranca-Owner", URLEncoder.encode(owner, StandardCharsets.UTF_8).replace("+", "%20"));
    for (int attempt = 1; ; attempt++) {
      try {
        return call("POST", "/v1/ops/" + operation, body, headers).fields;
      } catch (UnreachableException error) {
        if (attempt == ATTEMPTS) throw error;
      }
    }
  }

  /**
   * Keeps the session alive, and returns true if the gateway is in an emergency. Otherwise it also asks the cluster
   * which licenses are lost.
   */
  boolean renew() {
    long askedNs = System.nanoTime();
    boolean isAlone;
    try {
      isAlone = call("PUT", "/v1/sessions/" + name + "/alive", null, Map.of()).isAlone;
    } catch (TrancaException error) {
      if (!licenses.isEmpty() && !isGuaranteed()) {
        isAbandoned = true;
        lose(error);
      }
      throw error;
    }
    heardNs = askedNs;
    List<GatewayLicense> all = isAlone ? List.of() : new ArrayList<>(licenses);
    for (int at = 0; at < all.size(); at += CHECK_SIZE_MAX) check(all.subList(at, Math.min(all.size(), at + CHECK_SIZE_MAX)));
    return isAlone;
  }

  void close() {
    finish(ClosedException::new, "closed");
    try {
      endpoint.call("DELETE", "/v1/sessions/" + name, null, Map.of());
    } catch (TrancaException error) {
      // The gateway ends the session anyway when its time to live is over.
    }
  }

  /**
   * Closes this session directly at the cluster if it was abandoned. That frees its licenses even if the gateway is
   * down.
   */
  void endIfAbandoned(Session direct) {
    if (!isAbandoned) return;
    String[] parts = name.split("-");
    byte[] key = new byte[parts[2].length() / 2];
    for (int at = 0; at < key.length; at++) key[at] = (byte) Integer.parseInt(parts[2], 2 * at, 2 * at + 2, 16);
    try {
      direct.request("session.call", Map.of("session", Long.parseLong(parts[0]), "key", key, "command", CLOSE_COMMAND));
    } catch (RefusedException error) {
      // The cluster has already ended the abandoned session.
    }
    isAbandoned = false;
  }

  private void check(List<GatewayLicense> page) {
    List<Object> holdings = new ArrayList<>();
    for (GatewayLicense one : page) {
      holdings.add(Map.of("kind", "license", "owner", one.fields.get("owner"), "grant", one.fields.get("grant")));
    }
    for (Object one : (List<?>) call("POST", "/v1/holdings/check", Map.of("holdings", holdings), Map.of()).fields.get("lost")) {
      Map<String, Object> lost = Fields.of(one);
      page.get(((Long) lost.get("index")).intValue()).lose((String) lost.getOrDefault("reason", "unknown"));
    }
  }

  private GatewayEndpoint.Answer call(String method, String path, Map<String, ?> body, Map<String, String> more) {
    if (end != null) throw end.get();
    Map<String, String> headers = new HashMap<>(more);
    headers.put("Tranca-Session", name);
    try {
      return endpoint.call(method, path, body, headers);
    } catch (SessionLostException error) {
      lose(error);
      throw error;
    }
  }

  private void lose(TrancaException cause) {
    finish(() -> new SessionLostException(cause.getMessage(), Map.of()), "sessionLost");
  }

  private void finish(Supplier<TrancaException> error, String reason) {
    if (end == null) end = error;
    for (GatewayLicense license : licenses) license.lose(reason);
  }
}
