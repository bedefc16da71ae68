package tranca;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Everything that one user or thread holds. Closing it gives all of it back in one step. */
public final class Owner implements AutoCloseable {
  /**
   * For a wait that ends only with the grant, or with the session. Only this object means that: any other negative duration comes
   * from a deadline that has passed, and is no wait.
   */
  public static final Duration FOREVER = Duration.ofMillis(-1);

  private static final int PAGE = 1_000;
  /** The `document` of a number in doubt whose program has ended before it confirmed the number or rolled it back. */
  private static final String HOLDER_LOST = "holderLost";

  final Caller session;
  /** Null: there is none. */
  private final EmergencyGateway gateway;
  private final String name;
  private final boolean isReentrant;
  /** A request without names, which has the `within` of this object's lock calls. */
  private final LockRequest nesting;

  Owner(Caller session, EmergencyGateway gateway, String name) {
    this(session, gateway, name, false, LockRequest.of());
  }

  private Owner(Caller session, EmergencyGateway gateway, String name, boolean isReentrant, LockRequest nesting) {
    this.nesting = nesting;
    this.gateway = gateway;
    this.isReentrant = isReentrant;
    this.session = session;
    this.name = Objects.requireNonNull(name, "owner: null, expected a name");
  }

  public String name() {
    return name;
  }

  /**
   * Returns the same owner. With true, the owner holds its locks instead of each call. It then gets a name again at once, on any
   * thread, if it has taken that name re-entrantly. Use it only for an owner that does one thing at a time. Default: false.
   */
  public Owner reentrant(boolean isReentrant) {
    return new Owner(session, gateway, name, isReentrant, nesting);
  }

  /** Returns the same owner, whose lock calls and chains have {@link LockRequest#within(LockView)}. */
  public Owner within(LockView lock) {
    return new Owner(session, gateway, name, isReentrant, nesting.within(lock));
  }

  /** Returns the same owner, whose lock calls and chains have {@link LockRequest#within(Lock)}. */
  public Owner within(Lock lock) {
    return new Owner(session, gateway, name, isReentrant, nesting.within(lock));
  }

  /** Returns the same owner, whose lock calls and chains have {@link LockRequest#withinNothing}. */
  public Owner withinNothing() {
    return new Owner(session, gateway, name, isReentrant, nesting.withinNothing());
  }

  /** Gives back everything that the owner holds, and ends what it waits for. */
  @Override
  public void close() {
    // Without a session an owner holds nothing there, so a user can sign out during an outage.
    if (session.isOpen()) {
      Session live = session.live(Wait.UNINTERRUPTIBLE);
      live.giveBack(live.pendingOf("owner.release", Map.of("owner", name)));
    }
    if (gateway != null) gateway.release(name);
  }

  // -- locks, codes and semaphores -----------------------------------------------------------------------------

  /**
   * Takes one lock or several, all or none, and waits until they are free. A repeated name counts once. A call without names
   * locks nothing. The lock excludes every other call, also those of this owner and this thread.
   */
  public Lock lock(String... names) {
    return lock(FOREVER, names);
  }

  /** Refused `timeout` when the wait is over, and `held` with the holders if it is zero. */
  public Lock lock(Duration wait, String... names) {
    return lock(LockRequest.of(names).waitAtMost(wait));
  }

  /** Others may share it at the same time; nobody has it exclusively. */
  public Lock lockShared(Duration wait, String... names) {
    return lock(LockRequest.of(names).waitAtMost(wait).shared());
  }

  /** As {@link Connector#withLock(LockRequest, Connector.LockedWork)}, in the name of this owner. The `user` of the request is ignored. */
  public <T, E extends Exception> T withLock(LockRequest request, Connector.LockedWork<T, E> work) throws E {
    return locker().runBlock(request.orNestedAs(nesting), work);
  }

  /**
   * The name of a lock of one company and branch, as LockByName makes it: `lock(Owner.scoped("SA1", "01", "0101"))`. An empty
   * branch: a lock of the whole company.
   */
  public static String scoped(String name, String company, String branch) {
    return name + "@" + withoutBlankEnds(company) + "/" + withoutBlankEnds(branch);
  }

  /** ERPs fill their fields up with blanks. */
  private static String withoutBlankEnds(String part) {
    return part.replaceAll("\\A +| +\\z", "");
  }

  private static boolean isSame(Object part, Object other) {
    return withoutBlankEnds((String) part).equals(withoutBlankEnds((String) other));
  }

  static long msOf(Duration wait) {
    if (wait == FOREVER || wait.getSeconds() >= Long.MAX_VALUE / 1_000) return -1;
    return wait.isNegative() ? 0 : wait.plusNanos(999_999).toMillis();
  }

  private Lock lock(LockRequest request) {
    return locker().take(request.orNestedAs(nesting), false, Wait.INTERRUPTIBLE);
  }

  private Locker locker() {
    return new Locker(session, name, isReentrant ? Locker.Holder.OWNER : Locker.Holder.CALL);
  }

  static long restOf(long waitMs, long startedNs) {
    return Math.max(1, waitMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNs));
  }

  /** A request whose grant is followed until it is given back or lost. */
  private Pending granting(Session live, String operation, Map<String, ?> fields, String kind, String... names) {
    return live.pendingOf(operation, fields).granting(new Holding(live, kind, name, Arrays.asList(names)));
  }

  /** A code as an object that knows whether it is still held. Refused `codeHeld` if another owner has it. */
  public Code holdCode(String code) {
    Session live = session.live(Wait.INTERRUPTIBLE);
    Pending request = granting(live, "code.reserve", fields("code", code), "code", code);
    return new Code(live, request.grants, fields("code", code), live.request(request));
  }

  /** MayIUseCode. Refused `codeHeld` if another owner has it. */
  public void reserveCode(String code) {
    session.request("code.reserve", fields("code", code));
  }

  /** Leave1Code. False if it was not reserved: never an error. */
  public boolean releaseCode(String code) {
    return (Boolean) session.request("code.release", fields("code", code)).get("released");
  }

  /** FreeUsedCode. Gives how many there were. */
  public long releaseCodes() {
    return (Long) session.request("code.releaseAll", Map.of("owner", name)).get("released");
  }

  /** Permits of a semaphore, all or none. `total` makes the semaphore if there is none. */
  public Permits permits(String semaphore, int permits, int total, Duration wait) {
    Map<String, Object> held = fields("name", semaphore);
    held.put("permits", permits);
    Map<String, Object> asked = new HashMap<>(held);
    asked.put("total", total);
    asked.put("waitMs", msOf(wait));
    Session live = session.live(Wait.INTERRUPTIBLE);
    Pending request = granting(live, "semaphore.acquire", asked, "semaphore", semaphore);
    return new Permits(live, request.grants, held, live.request(request));
  }

  // -- licenses ------------------------------------------------------------------------------------------------

  /**
   * A unit for a feature. A refusal says why, and who has the units.
   *
   * @param fields others of license.checkout, such as `user`, `group`, `company`, `units`, `waitMs`
   */
  public License license(String feature, Map<String, ?> fields) {
    return license("feature", feature, fields);
  }

  /** A unit of a product. */
  public License license(long product, Map<String, ?> fields) {
    return license("product", product, fields);
  }

  private License license(String kind, Object wanted, Map<String, ?> more) {
    Map<String, Object> asked = fields(kind, wanted);
    asked.putAll(more);
    if (gateway != null) return gateway.license(asked, live -> checkOut(live, asked));
    return checkOut(session.live(Wait.INTERRUPTIBLE), asked);
  }

  private License checkOut(Session live, Map<String, Object> asked) {
    // The fields may name another owner.
    Holding holding = new Holding(live, "license", (String) asked.get("owner"), List.of(""));
    Map<String, Object> result = live.request(live.pendingOf("license.checkout", asked).granting(holding));
    return new License(live, holding, fields("grant", result.get("grant")), result);
  }

  // -- numbers -------------------------------------------------------------------------------------------------

  /**
   * A number of a gapless sequence, without a database. After a crash or a time limit it is {@link #inDoubt in doubt}. For a
   * number in a table, {@link Numbers} finds out by itself whether the number was used.
   */
  public ReservedNumber reserve(Sequence sequence) {
    return reserve(sequence, fields(sequence));
  }

  /** @param ttl after this time the reservation ends, whatever the definition of the sequence says */
  public ReservedNumber reserve(Sequence sequence, Duration ttl) {
    Map<String, Object> asked = fields(sequence);
    asked.put("ttlMs", ttl.toMillis());
    return reserve(sequence, asked);
  }

  private ReservedNumber reserve(Sequence sequence, Map<String, Object> asked) {
    asked.put("doubts", !sequence.isReused);
    Session live = session.live(Wait.INTERRUPTIBLE);
    Pending request = granting(live, "sequence.reserve", asked, "reservation", "");
    Map<String, Object> result = live.request(request);
    Map<String, Object> scope = sequence.scopeIn(result.get("period"));
    return new ReservedNumber(live, request.grants, (String) sequence.fields.get("name"), scope, result);
  }

  /** Makes the document of a chained sequence, with {@link ReservedNumber#previous}, and gives its hash. */
  @FunctionalInterface
  public interface Document<E extends Exception> {
    String make(ReservedNumber number) throws E;
  }

  /** Gives the hash of the stored document that has a number, or `Optional.empty()` if no document has it. */
  @FunctionalInterface
  public interface StoredHash<E extends Exception> {
    Optional<String> hashOf(ReservedNumber number) throws E;
  }

  /**
   * The next number of a chained sequence, where each document has the hash of the one before. Others wait in a queue, also
   * threads of this owner and programs in other languages, until `document` is made. After an error the number goes to the next one, unless the
   * document was sent (`depart`): then somebody has to settle it first, and the next ones are refused
   * `chainOpen`. The same holds after a crash.
   *
   * @param wait refused `timeout` when it is over
   */
  public <E extends Exception> ReservedNumber chain(Sequence sequence, Duration wait, Document<E> document) throws E {
    return chain(sequence, wait, document, null);
  }

  /** The same, and the chain goes on after a crash. After a crash or an error, `hashOf` says whether the document was stored. */
  public <E extends Exception> ReservedNumber chain(Sequence sequence, Duration wait, Document<E> document, StoredHash<E> hashOf)
      throws E {
    Map<String, Object> scope = Fields.of(sequence.fields.get("scope"));
    String chain = "sequence " + sequence.fields.get("name");
    String queue = scoped(chain, (String) scope.get("company"), (String) scope.get("branch"));
    // The lock guards the chain in the cluster, and no rows, so it is also right inside a transaction.
    return reentrant(false).withLock(LockRequest.of(queue).waitAtMost(wait).guardsRows(false), lock -> {
      try (ReservedNumber number = reserveInChain(sequence, hashOf)) {
        boolean isMade = false;
        try {
          String hash = document.make(number);
          isMade = true;
          number.link(hash);
        } catch (Throwable error) {
          // A document that has failed may be stored, so the next call asks `hashOf` if there is one.
          if (isMade || hashOf != null) number.keepInDoubt(HOLDER_LOST, error);
          throw error;
        }
        return number;
      }
    });
  }

  private <E extends Exception> ReservedNumber reserveInChain(Sequence sequence, StoredHash<E> hashOf) throws E {
    try {
      return reserve(sequence);
    } catch (RefusedException refusal) {
      if (hashOf == null || !refusal.code().equals("chainOpen")) throw refusal;
      ReservedNumber lost = inDoubt(sequence).stream()
          .filter(one -> one.id().equals(refusal.detail().get("id")) && one.document().equals(HOLDER_LOST))
          .findAny().orElseThrow(() -> refusal);
      Optional<String> hash = Objects.requireNonNull(hashOf.hashOf(lost), "hashOf returned null, expected a hash or Optional.empty()");
      hash.ifPresentOrElse(lost::link, () -> lost.rollback("the program has found no stored document"));
      return reserve(sequence);
    }
  }

  /**
   * Numbers whose documents were sent, or whose holders were lost (their `document()` is "holderLost"). Find out what became of
   * each document, then confirm the number, or roll it back with evidence. Without a period, it finds those of all periods.
   */
  public List<ReservedNumber> inDoubt(Sequence sequence) {
    Map<String, Object> wanted = Fields.of(sequence.fields.get("scope"));
    String sequenceName = (String) sequence.fields.get("name");
    Object period = wanted.get("period");
    Session live = session.live(Wait.INTERRUPTIBLE);
    List<ReservedNumber> found = new ArrayList<>();
    Map<String, Object> asked = new HashMap<>(Map.of("prefix", sequenceName, "limit", PAGE));
    do {
      Map<String, Object> page = live.request("sequence.inDoubt", asked);
      for (Object one : (List<?>) page.get("numbers")) {
        Map<String, Object> number = Fields.of(one);
        Map<String, Object> scope = Fields.of(number.get("scope"));
        boolean isOfSequence = number.get("name").equals(sequenceName)
            && isSame(scope.get("company"), wanted.get("company"))
            && isSame(scope.get("branch"), wanted.get("branch"))
            && (period == null || period.equals("") || period.equals(scope.get("period")));
        if (!isOfSequence) continue;
        // A number in doubt belongs to nobody.
        Holding none = new Holding(live, "reservation", name, List.of());
        none.giveBack();
        found.add(new ReservedNumber(live, none, sequenceName, scope, number));
      }
      asked.put("after", page.get("next"));
    } while (asked.get("after") != null);
    return found;
  }

  /** The next number of a fast sequence, with its prefix, for good. */
  public String next(Sequence sequence) {
    Map<String, Object> number = block(sequence, 1);
    return (String) number.getOrDefault("prefix", "") + number.get("first");
  }

  /** Several numbers in one step: `first`, `last`, `count`, `prefix`, `period`. */
  public Map<String, Object> block(Sequence sequence, int count) {
    Map<String, Object> asked = fields(sequence);
    asked.put("count", count);
    return session.request("sequence.next", asked);
  }

  private Map<String, Object> fields(String field, Object value) {
    Map<String, Object> fields = new HashMap<>();
    fields.put("owner", name);
    fields.put(field, value);
    return fields;
  }

  Map<String, Object> fields(Sequence sequence) {
    Map<String, Object> fields = new HashMap<>(sequence.fields);
    fields.put("owner", name);
    return fields;
  }
}
