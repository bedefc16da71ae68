package tranca;

import java.time.LocalDate;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * A new namespace for the tests of an application, on a real member with a sample license for the product 4000. The first instance
 * runs {@code tranca dev --temporary} from the PATH. That member ends with this process.
 *
 * <pre>{@code
 * Connector tranca = new EmptyNamespace().builder().connector();
 * }</pre>
 *
 * <p>The licensed products and the date apply to a whole cluster, and cannot differ between namespaces. So
 * {@link #withProducts} and {@link #withDate} each start a separate member, which {@link #close} stops. At most 8 separate
 * members may run at once.
 */
public final class EmptyNamespace implements AutoCloseable {
  private static final int SEPARATE_MAX = 8;
  /** The separate members that are running. A member stops when its object is collected as garbage, so this set keeps the objects. */
  private static final Set<TemporaryMember> SEPARATE = new HashSet<>();
  private static TemporaryMember shared;

  private final TemporaryMember member;
  private final boolean isSeparate;
  private final String name = "test-" + UUID.randomUUID();

  /**
   * Creates a namespace on the member that all tests share.
   *
   * @throws TrancaException `unreachable` if the member does not start
   */
  public EmptyNamespace() {
    this(sharedMember(), false);
  }

  private EmptyNamespace(TemporaryMember member, boolean isSeparate) {
    this.member = member;
    this.isSeparate = isSeparate;
  }

  /**
   * Starts a separate member (server process) whose license has these products in place of the sample product. License usage
   * is counted for each distinct pair of `user` and `group`.
   *
   * @param units the number of units for each product, such as {@code Map.of(4000, 5)}
   */
  public static EmptyNamespace withProducts(Map<? extends Number, Integer> units) {
    return separate("products", Map.copyOf(units));
  }

  /** Starts a separate member with the sample license. Its sequences choose their period (such as the year) by this date. */
  public static EmptyNamespace withDate(LocalDate date) {
    return separate("date", date.toString());
  }

  /**
   * Sets the date by which sequences choose their period (such as the year). Timeouts, leases, seats and the license still
   * follow the real time.
   *
   * @throws TrancaException `invalid` if the namespace is on the member that all tests share
   */
  public void setDate(LocalDate date) {
    if (!isSeparate) {
      throw new TrancaException("invalid", "setDate: the member is shared by all tests, expected a namespace of withDate or withProducts");
    }
    member.set("date", date.toString());
  }

  /** Returns the address of the member, for the settings of the application. */
  public String address() {
    return member.address;
  }

  /** Returns the name of the namespace. */
  public String name() {
    return name;
  }

  /** Returns a builder in which the address and the namespace are set. */
  public Tranca.Builder builder() {
    return Tranca.at(member.address).namespace(name);
  }

  /** Stops the member (server process) if it was started for this namespace alone. Close the namespace's connectors first. */
  @Override
  public void close() {
    if (forget(member)) member.close();
  }

  private static EmptyNamespace separate(String setting, Object value) {
    EmptyNamespace namespace = new EmptyNamespace(startSeparate(), true);
    try {
      namespace.member.set(setting, value);
      return namespace;
    } catch (RuntimeException error) {
      namespace.close();
      throw error;
    }
  }

  private static synchronized TemporaryMember sharedMember() {
    if (shared == null) shared = new TemporaryMember();
    return shared;
  }

  private static synchronized TemporaryMember startSeparate() {
    if (SEPARATE.size() == SEPARATE_MAX) {
      throw new TrancaException("invalid", SEPARATE_MAX + " namespaces with products or a date are open, expected fewer: close the earlier ones");
    }
    TemporaryMember member = new TemporaryMember();
    SEPARATE.add(member);
    return member;
  }

  private static synchronized boolean forget(TemporaryMember member) {
    return SEPARATE.remove(member);
  }
}
