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
  /** A command without an answer is sent this often, always with the same key. */
  private static final int ATTEMPTS = 3;
  private static final int CHECK_SIZE_MAX = 1_000;
  /** session.close as the body of a frame, for session.call. */
  private static final byte[] CLOSE_COMMAND = {(byte) 0x93, 18, 0, (byte) 0x90};

  final String name;
  /** It has ended here with licenses, which the cluster may still count. */
  volatile boolean isAbandoned;
  private final GatewayEndpoint endpoint;
  private final Set<GatewayLicense> licenses = ConcurrentHashMap.newKeySet();
  private volatile long heardNs = System.nanoTime();
  /** Makes the error for each caller; null: the session lives. */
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
    // In an emergency nobody waits in a queue.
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

  /** Returns whether the gateway works without the cluster. If it does not, the cluster says which licenses are lost. */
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
      // The session ends with its time to live.
    }
  }

  /** The session at the cluster frees the licenses of this lost one: the gateway may be down. */
  void endIfAbandoned(Session direct) {
    if (!isAbandoned) return;
    String[] parts = name.split("-");
    byte[] key = new byte[parts[2].length() / 2];
    for (int at = 0; at < key.length; at++) key[at] = (byte) Integer.parseInt(parts[2], 2 * at, 2 * at + 2, 16);
    try {
      direct.request("session.call", Map.of("session", Long.parseLong(parts[0]), "key", key, "command", CLOSE_COMMAND));
    } catch (RefusedException error) {
      // It has ended already.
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
