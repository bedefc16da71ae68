package tranca;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * A license that belongs to a user's name for a time. Any process takes, renews or ends a seat, and the seat outlives a deploy and a
 * failover. Objects with the same product or feature, `user`, `group`, `company` and `host` mean the same seat.
 *
 * <pre>{@code
 * tranca.seat(4000, Map.of("user", user, "group", "sales")).acquire(Duration.ofMinutes(30));
 * }</pre>
 */
public final class Seat {
  /** The result of {@link Seat#acquire}. This value is not updated when the seat ends. */
  public static final class Grant {
    private final Map<String, Object> result;

    private Grant(Map<String, Object> result) {
      this.result = result;
    }

    /** Returns true if the call took a new seat, and false if the call renewed a seat that the user had. */
    public boolean isNew() {
      return (Boolean) result.get("isNew");
    }

    /** Returns true if the emergency gateway granted the seat without the cluster, and so without counting units. */
    public boolean isEmergency() {
      return (Long) result.get("grant") == 0;
    }

    /**
     * Returns the id of the product whose license the seat uses. If the seat was asked for by feature, which is a name for a list
     * of products, this is the product that the cluster chose from that list.
     */
    public long product() {
      return (Long) result.get("product");
    }

    /**
     * Returns `inUse` if the seat takes a license unit, `waived` if it shares a unit that the same user already has, and `emergency`
     * if it was granted without the cluster.
     */
    public String status() {
      return (String) result.get("status");
    }

    /**
     * Returns a cause, such as `expired`, if the license no longer covers the seat, and null otherwise. The seat then ends at
     * {@link #latestEnd} although it is in use, so warn the user.
     */
    public String limitedBy() {
      return (String) result.get("limitedBy");
    }

    /** Returns the time beyond which no `acquire` extends the seat, or null if {@link #limitedBy} is null. */
    public Instant latestEnd() {
      Long ms = (Long) result.get("latestEndMs");
      return ms == null ? null : Instant.ofEpochMilli(ms);
    }

    /** Returns the fencing token of the seat, or 0 for a seat that was granted in emergency mode. */
    public long token() {
      return (Long) result.get("token");
    }
  }

  private final Caller caller;
  /** The emergency gateway, or null if the connector has none. */
  private final EmergencyGateway gateway;
  private final Map<String, Object> fields;

  /**
   * Creates the handle of a seat, without sending a request.
   *
   * @param kind `product` or `feature`: the field of the request that gets the value `wanted`
   */
  Seat(Caller caller, EmergencyGateway gateway, String kind, Object wanted, Map<String, ?> fields) {
    this.caller = caller;
    this.gateway = gateway;
    this.fields = new HashMap<>(fields);
    this.fields.put(kind, wanted);
  }

  /**
   * Takes the seat, or renews the seat that the user has. One call is one request to the cluster, and never waits for a free unit.
   *
   * @param duration the time from now until the seat ends: 1 s to 7 days
   * @throws RefusedException with the causes of {@link Owner#license(long, Map)}, such as `exhausted`
   */
  public Grant acquire(Duration duration) {
    Map<String, Object> asked = new HashMap<>(fields);
    asked.put("durationMs", Owner.msOf(duration));
    return new Grant(request("seat.acquire", asked));
  }

  /** Ends the seat, whichever process took it. Returns false if the user had no such seat. */
  public boolean release() {
    Map<String, Object> asked = new HashMap<>(fields);
    asked.remove("about");
    return (Boolean) request("seat.release", asked).get("wasHeld");
  }

  private Map<String, Object> request(String operation, Map<String, Object> asked) {
    return gateway == null ? caller.request(operation, asked) : gateway.request(operation, asked);
  }
}
