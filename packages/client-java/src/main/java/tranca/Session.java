package tranca;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * One session at the cluster: exactly once, over any number of broken connections and leaders.
 *
 * <p>One thread does everything, in turns. Callers, connections and searches put what they have into its inbox. A request
 * stays in the table until its answer has come. After a break the session is resumed with the ids of all that is
 * outstanding, and these requests are sent again, in order, under their ids and with the same bytes (docs/protocol.md,
 * "Exactly once").
 */
final class Session implements Caller, Line.Receiver {
  private static final int OUTSTANDING_MAX = 32_768;
  private static final long SILENCE_PING_NS = TimeUnit.MILLISECONDS.toNanos(300);
  private static final long SILENCE_MAX_NS = TimeUnit.MILLISECONDS.toNanos(600);
  /**
   * The time without an answer after which the client pings a leader that it reaches only through the virtual IP address. It
   * is short, because after the address has moved, the new machine resets the old connection only when it receives a packet.
   */
  private static final long VIRTUAL_SILENCE_PING_NS = TimeUnit.MILLISECONDS.toNanos(100);
  /** Standby connections tell if another member leads, so dials can wait: handshakes would keep a busy leader busy. */
  private static final long STOOD_BY_SILENCE_MAX_NS = TimeUnit.SECONDS.toNanos(1);
  /** With them, the members get this time to name the next leader before any TLS handshake begins. */
  private static final long STOOD_BY_ELECTION_NS = TimeUnit.MILLISECONDS.toNanos(150);
  private static final long BUSY_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
  /**
   * After the cluster has refused a session because the certificate or token has too many sessions, timeout errors name that
   * cause for this long. The client retries at shorter intervals, and each new refusal restarts the period.
   */
  private static final long LIMIT_KEPT_NS = TimeUnit.SECONDS.toNanos(10);
  /** The clocks are compared so often, to notice that the machine has slept. */
  private static final long CLOCKS_NS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
  private static final String REVOKED = "an administrator has revoked this client's certificate or token";
  /** Matches the versions before 0.6.0. Such a member ignores fields that this client relies on. */
  private static final Pattern OLD_VERSION = Pattern.compile("0\\.[0-5]\\.");
  private static final int TAKEOVERS_MAX = 5;
  private static final int REISSUES_MAX = 3;
  /** The node has not done the request: it is asked again, elsewhere if need be. */
  private static final Set<String> MOVED = Set.of("notLeader", "noLeader", "draining", "uncertain", "noSession");

  /** The addresses that were given, and those of the members that the leader named last. */
  final Collection<String> members;
  final Guarantee guarantee;
  /** Completes on the session's thread, after all callers were told of the end. */
  final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Set<String> given;
  private final DialOptions dialing;
  private final Map<String, Object> terms;
  private final Consumer<SessionLostException> onLost;
  private final long ttlNs;
  private final long marginNs;
  private final LinkedBlockingQueue<Runnable> inbox = new LinkedBlockingQueue<>();
  /** Nothing enters the inbox after the end. A monitor would pin virtual threads. */
  private final ReentrantLock inboxGuard = new ReentrantLock();
  private final LastAnswers answers = new LastAnswers();
  /**
   * The error text for the cluster's latest refusal to open a session because the client's certificate or token had too many
   * sessions. Null if there was no such refusal.
   */
  private volatile String reachedLimit;
  private volatile long limitRefusedNs;
  private final Pending opened;
  private final Pending closing = new Pending("session.close", Map.of());

  /** The detector of outages. Only the session of a connector with `failFast` has one. */
  private volatile OutageDetector outage;

  // Written by the session's thread, and read by all.
  private volatile long number;
  /** The cluster of the first leader: the others must belong to it too. */
  private volatile String cluster;
  /** Makes the error for each caller; null: the session lives. */
  private volatile Supplier<TrancaException> end;

  /** The session before this one until it is ended, and this one after it was given up. Null: there is none. */
  private volatile LostSession unended;

  // All below belongs to the session's thread.
  private final Map<Long, Pending> table = new LinkedHashMap<>();
  /**
   * For each owner, the request id of its latest unanswered `owner.release`, the request that frees all that the owner holds.
   */
  private final Map<Object, Long> ownerReleases = new HashMap<>();
  private final List<Long> unsent = new ArrayList<>();
  private final Map<Long, Long> busyUntilNs = new LinkedHashMap<>();
  private final Holdings holdings = new Holdings();
  private final Confirmations confirmations = new Confirmations(this::add, System::nanoTime);
  private final Countdown openingPatience;
  private long lastId;
  private List<Long> acks = new ArrayList<>();
  private Line line;
  private final Standbys standbys;
  private final boolean wantsStandbys;
  /** The connection that was given up last, and when the search for the next one begins. */
  private Line lost;
  private Long seekAtNs;
  private Search search;
  private Pending binding;
  private long bindingId;
  /** This connection has resumed the lost session, and closes it when the time has come. */
  private boolean isFarewellDue;
  private boolean isBound;
  private boolean isClosing;
  private boolean isProofAsked;
  /** The last jump of the clock after which the cluster was asked. */
  private Long askedJumpNs;
  private Long awaitedNs;
  private Long pingedNs;
  /**
   * The sender of knocks (empty TCP connections) to an unresponsive leader's address, or null. It stays set until the leader
   * answers or the client drops its connection, so that one period of silence restarts the search for a leader only once.
   */
  private Knocker knocker;
  private int takeovers;
  /** How many connections in a row were given up without an answer to a request. */
  private int failures;

  /**
   * Begins to open the session: see {@link #awaitOpen}.
   *
   * @param terms the fields of session.open without its key
   * @param patienceMs how long the first leader may take: then UnreachableException
   * @param before a lost session that is ended before this one opens; null: there is none
   */
  Session(
      Collection<String> addresses,
      DialOptions dialing,
      Map<String, Object> terms,
      long patienceMs,
      Consumer<SessionLostException> onLost,
      boolean wantsStandbys,
      LostSession before) {
    this.unended = before;
    this.wantsStandbys = wantsStandbys;
    this.standbys = new Standbys(dialing, this, this::post);
    this.given = Set.copyOf(addresses);
    this.members = new CopyOnWriteArraySet<>(addresses);
    this.dialing = dialing;
    this.onLost = onLost;
    byte[] key = new byte[16];
    new SecureRandom().nextBytes(key);
    this.terms = new HashMap<>(terms);
    this.terms.put("key", key);
    long ttlMs = ((Number) terms.get("ttlMs")).longValue();
    ttlNs = TimeUnit.MILLISECONDS.toNanos(ttlMs);
    marginNs = TimeUnit.MILLISECONDS.toNanos(Math.max(250, ttlMs / 10));
    guarantee = new Guarantee(ttlNs - marginNs);
    openingPatience = new Countdown(System::nanoTime, TimeUnit.MILLISECONDS.toNanos(patienceMs));
    opened = new Pending("session.open", this.terms);
    Threads.start("tranca-session", this::run);
  }

  // -- for callers ---------------------------------------------------------------------------------------------

  /** Waits until the session is open. Returns false if the wait times out; the search for a leader then continues. */
  boolean awaitOpen(Wait wait) {
    if (outage != null && outage.isDown() && !opened.answer.isDone()) return false;
    try {
      wait.on(opened.answer);
      return true;
    } catch (ExecutionException error) {
      throw causeOf(error);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      throw aborted(opened);
    } catch (TimeoutException error) {
      return false;
    }
  }

  /**
   * Makes this session's calls fail at once while the cluster is known to be down. `before` is the connector's previous
   * session, or null.
   */
  void failFast(long patienceNs, Session before) {
    outage = new OutageDetector(System::nanoTime, patienceNs, opened.answer, before == null ? null : before.outage);
  }

  /**
   * Returns the time for which a call may wait for the session to open. That is `patienceNs`, the configured time limit,
   * unless the option `failFast` is set: the outage detector then decides.
   */
  Countdown beginOpeningWait(long patienceNs) {
    return outage == null ? new Countdown(System::nanoTime, patienceNs) : outage.beginOpeningWait();
  }

  /**
   * Throws UnreachableException if the option `failFast` is set, the cluster is known to be down, and this new request may
   * fail at once.
   */
  void mustNotBeDown(Pending pending) {
    if (outage != null && end == null && OutageDetector.mayFailFast(pending) && outage.isDown()) throw unreachable(Map.of());
  }

  /** With `failFast`, probes the cluster for a request that still waits, and throws UnreachableException in an outage. */
  void checkWhileWaiting(Pending pending) {
    if (outage != null) outage.maybeProbe(number, this::submit);
    mustNotBeDown(pending);
  }

  /** @param others what else was asked, with its answer */
  UnreachableException unreachable(Map<String, String> others) {
    LastAnswers all = new LastAnswers();
    answers.copy().forEach(all::record);
    others.forEach(all::record);
    return new UnreachableException(whyUnreachable(all.describe()), all.copy());
  }

  /** Ends a session that nobody wants any more, without a wait. */
  void discard() {
    finish(ClosedException::new);
  }

  @Override
  public Session live(Wait wait) {
    return this;
  }

  @Override
  public Session current() {
    return this;
  }

  @Override
  public boolean isOpen() {
    return true;
  }

  /**
   * The namespace is that of the session, if no other is named. An interrupt ends a read, and a request whose grant can be given
   * back. Any other command waits for its answer, and leaves the interrupt for the caller.
   */
  @Override
  public Map<String, Object> request(String operation, Map<String, ?> fields) {
    return request(pendingOf(operation, fields));
  }

  Map<String, Object> request(Pending pending) {
    return request(pending, Undo.isFinal(pending) ? Wait.UNINTERRUPTIBLE : Wait.INTERRUPTIBLE);
  }

  @Override
  public Pending start(String operation, Map<String, ?> fields) {
    Pending pending = pendingOf(operation, fields);
    submit(pending);
    return pending;
  }

  @Override
  public Pending confirmSoon(Map<String, Object> fields) {
    Pending pending = confirmations.admit(fields);
    if (pending != null && !post(() -> confirmations.accept(pending))) pending.answer.completeExceptionally(end.get());
    return pending;
  }

  /** If the wait ends before the answer, the request stays, and what it grants is given back. */
  Map<String, Object> request(Pending pending, Wait wait) {
    if (wait.isInterruptible && Thread.currentThread().isInterrupted()) throw aborted(pending);
    mustNotBeDown(pending);
    submit(pending);
    return await(pending, wait);
  }

  /**
   * Does nothing if the client was closed: that has given back everything. A thread that was interrupted does not wait for the
   * answer, and its work was no failure.
   */
  void giveBack(Pending pending) {
    try {
      submit(pending);
      await(pending, Wait.INTERRUPTIBLE);
    } catch (TrancaException error) {
      if (!Set.of("closed", "aborted").contains(error.code())) throw error;
    }
  }

  Pending pendingOf(String operation, Map<String, ?> fields) {
    Map<String, Object> whole = new HashMap<>(fields);
    if (Contract.PROTOCOL.operation(operation).request.has("namespace")) {
      whole.putIfAbsent("namespace", terms.get("namespace"));
    }
    // Its deadline has passed. Only -1 is the protocol's wait without end.
    Object waitMs = whole.get("waitMs");
    if (waitMs instanceof Number && ((Number) waitMs).longValue() < -1) whole.put("waitMs", 0);
    return new Pending(operation, whole);
  }

  void submit(Pending pending) {
    if (!post(() -> confirmations.accept(pending))) throw end.get();
  }

  @Override
  public Map<String, Object> await(Pending pending, Wait wait) {
    try {
      return outage != null && OutageDetector.mayFailFast(pending) ? awaitUnlessDown(pending, wait) : wait.on(pending.answer);
    } catch (ExecutionException error) {
      throw causeOf(error);
    } catch (InterruptedException error) {
      post(() -> abandon(pending));
      Thread.currentThread().interrupt();
      throw aborted(pending);
    } catch (TimeoutException error) {
      post(() -> abandon(pending));
      throw new TrancaException(Wait.OVER, pending.operation.name + ": the cluster has not answered in time" + answers.describe());
    }
  }

  private Map<String, Object> awaitUnlessDown(Pending pending, Wait wait) throws ExecutionException, InterruptedException, TimeoutException {
    long leftNs = wait.limitNs;
    for (long sinceNs = System.nanoTime(); leftNs > OutageDetector.PROBE_NS; leftNs = wait.limitNs - (System.nanoTime() - sinceNs)) {
      try {
        return wait.atMost(OutageDetector.PROBE_NS).on(pending.answer);
      } catch (TimeoutException unanswered) {
        outage.maybeProbe(number, this::submit);
        if (!outage.isDown() || !OutageDetector.mayLeave(pending)) continue;
        post(() -> abandon(pending));
        throw unreachable(Map.of());
      }
    }
    return wait.atMost(leftNs).on(pending.answer);
  }

  /** The exception was made by another thread: this one's stack is what helps. */
  static RuntimeException causeOf(Exception wrapper) {
    RuntimeException cause = (RuntimeException) wrapper.getCause();
    cause.setStackTrace(new Throwable().getStackTrace());
    return cause;
  }

  static TrancaException aborted(Pending pending) {
    return new TrancaException("aborted", pending.answeredAs.name + ": the thread was interrupted");
  }

  long number() {
    return number;
  }

  String cluster() {
    return cluster;
  }

  /** It was lost or closed. */
  @Override
  public boolean hasEnded() {
    return end != null;
  }

  /** Returns a new exception that says why the session has ended. Call this only after {@link #hasEnded} has returned true. */
  TrancaException endError() {
    return end.get();
  }

  LostSession unended() {
    return unended;
  }

  boolean isLost() {
    return end != null && end.get() instanceof SessionLostException;
  }

  /** For how long the session is guaranteed if nothing more is heard. */
  long remainingNs() {
    if (end != null) return 0;
    long remainingNs = guarantee.remainingNs();
    // The thread may not have run since this process stood still.
    if (remainingNs == 0) post(() -> {});
    return remainingNs;
  }

  /** Why everything was lost with its end. */
  String endReason() {
    return end.get() instanceof ClosedException ? "closed" : "sessionLost";
  }

  void close() {
    boolean isOpen = post(() -> {
      if (isClosing) return;
      holdings.loseAll("closed");
      confirmations.accept(closing);
      isClosing = true;
    });
    try {
      // If two threads close it, both wait: the first one to go on would end the connection. So would a thread that was
      // interrupted, and the cluster would keep everything until the session's time is over, so an interrupt ends no wait.
      if (isOpen) Wait.UNINTERRUPTIBLE.atMost(CLOSE_TIMEOUT_NS).on(closing.answer);
    } catch (ExecutionException | InterruptedException | TimeoutException error) {
      // The session ends with its time to live.
    }
    finish(ClosedException::new);
  }

  /** False: the session has ended, and nobody takes anything from the inbox any more. */
  private boolean post(Runnable event) {
    return post(event, null);
  }

  /** False: it had ended before. */
  private boolean finish(Supplier<TrancaException> error) {
    return post(() -> {}, error);
  }

  private boolean post(Runnable event, Supplier<TrancaException> ending) {
    inboxGuard.lock();
    try {
      if (end != null) return false;
      end = ending;
      return inbox.add(event);
    } finally {
      inboxGuard.unlock();
    }
  }

  // -- the session's thread ------------------------------------------------------------------------------------

  private void run() {
    Runnable late = null;
    try {
      seek();
      while (end == null) {
        Runnable event = inbox.poll(nextDueNs() - System.nanoTime(), TimeUnit.NANOSECONDS);
        // First of all: what comes too late is not believed, whatever it grants.
        if (!isInTime()) late = event;
        else if (event != null) event.run();
        if (end == null) tick();
      }
    } catch (RuntimeException | InterruptedException | Error error) {
      // A defect must not leave callers waiting for ever.
      finish(() -> new TrancaException("internal", "the client failed: " + error));
    } finally {
      stopSearch();
      use(null);
      standbys.close();
      // Adds to the table what callers have asked for meanwhile.
      if (late != null) late.run();
      for (Runnable left = inbox.poll(); left != null; left = inbox.poll()) left.run();
      holdings.loseAll(endReason());
      opened.answer.completeExceptionally(end.get());
      for (Pending pending : table.values()) pending.answer.completeExceptionally(end.get());
      confirmations.end(end.get());
      ended.complete(null);
    }
  }

  private void tick() {
    long now = System.nanoTime();
    holdings.expire(guarantee.elapsedNs());
    confirmations.advance();
    if (isFarewellDue && now >= unended.closeAtNs) sendFarewell();
    if (isBound) {
      busyUntilNs.forEach((id, until) -> {
        if (until <= now) unsent.add(id);
      });
      busyUntilNs.keySet().removeAll(unsent);
      Long jumpedNs = guarantee.jumpedNs();
      boolean hasSlept = jumpedNs != null && !jumpedNs.equals(askedJumpNs);
      askedJumpNs = jumpedNs;
      // Before the proof, so that nothing counts as held again that has expired meanwhile.
      if (hasSlept) holdings.checkAll();
      Pending check = holdings.nextCheck(number);
      if (check != null) add(check);
      if (hasSlept || (!isProofAsked && now >= guarantee.provenNs() + ttlNs / 3)) {
        // A read and not a ping: a leader that was deposed without knowing it answers pings, but no read.
        isProofAsked = true;
        add(new Pending("session.get", Map.of("session", number)));
      }
      List<Long> due = new ArrayList<>(unsent);
      unsent.clear();
      for (Long id : due) write(id);
    }
    watchSilence(now);
    Line successor = standbys.takeLeader(line, search != null);
    if (successor != null) moveTo(successor);
    else if (seekAtNs != null && now >= seekAtNs) seek();
    else if (isBound && search == null) standbys.keep(now);
  }

  /** When there is something to do though nothing comes. */
  private long nextDueNs() {
    Long provenNs = guarantee.provenNs();
    long soonNs = holdings.untilExpiryNs(guarantee.elapsedNs(), Math.min(CLOCKS_NS, confirmations.untilDueNs()));
    long due = System.nanoTime() + (provenNs == null ? openingPatience.nextWaitNs() : Math.min(guarantee.untilLostNs(), soonNs));
    if (isBound && !isProofAsked) due = Math.min(due, provenNs + ttlNs / 3);
    if (line != null && awaitedNs != null && search == null) {
      due = Math.min(due, awaitedNs + (pingedNs != null ? silenceMaxNs() : silencePingNs()));
    }
    if (awaitsFirstKnock()) due = Math.min(due, firstKnockNs());
    if (seekAtNs != null) due = Math.min(due, seekAtNs);
    else if (isBound && search == null) due = Math.min(due, standbys.dueNs());
    if (isFarewellDue) due = Math.min(due, unended.closeAtNs);
    for (long until : busyUntilNs.values()) due = Math.min(due, until);
    return due;
  }

  private boolean isInTime() {
    Long provenNs = guarantee.provenNs();
    if (provenNs == null && openingPatience.leftNs() == 0) {
      String message = whyUnreachable(describeAnswers());
      finish(() -> new UnreachableException(message, answers.copy()));
    } else if (provenNs != null && guarantee.untilLostNs() == 0) {
      String when = guarantee.jumpedNs() != null
          ? "since this machine slept, or its clock was set forward"
          : "for " + TimeUnit.NANOSECONDS.toMillis(ttlNs - marginNs) + " ms";
      // Closing ends no lock-delay early.
      long delayNs = marginNs + TimeUnit.MILLISECONDS.toNanos(((Number) terms.getOrDefault("lockDelayMs", 0)).longValue());
      unended = new LostSession(number, (byte[]) terms.get("key"), TimeUnit.NANOSECONDS.toMillis(ttlNs), System.nanoTime() + delayNs);
      lose("the cluster has not answered " + when + describeAnswers());
    }
    return end == null;
  }

  private String describeAnswers() {
    if (line != null) answers.expect(line.label);
    Exception files = dialing.tls instanceof ReloadingContext ? ((ReloadingContext) dialing.tls).failure() : null;
    return answers.describe() + (files == null ? "" : "; the TLS files could not be read again: " + files);
  }

  /** A leader that hangs still accepts connections and says nothing: the others are asked beside it. */
  private void watchSilence(long now) {
    if (line == null || awaitedNs == null) return;
    if (now - awaitedNs >= silenceMaxNs()) {
      seek();
    } else if (now - awaitedNs >= silencePingNs() && pingedNs == null) {
      pingedNs = now;
      line.ping();
    }
    if (awaitsFirstKnock() && now >= firstKnockNs()) knocker = new Knocker(line, source -> post(() -> onKnockAnswered(source)));
  }

  /**
   * Returns true if the client reaches the leader through the virtual IP address, and has no standby connection to another
   * member that could report a new leader.
   */
  private boolean hasOnlyVirtual() {
    return line != null && line.view.isVirtual && standbys.isEmpty();
  }

  private boolean awaitsFirstKnock() {
    return pingedNs != null && knocker == null && hasOnlyVirtual();
  }

  private long firstKnockNs() {
    return pingedNs + TimeUnit.MILLISECONDS.toNanos(Search.moveStepMs(line));
  }

  /**
   * Restarts the search for a leader, because a running member has answered a knock (an empty TCP connection) at the virtual
   * IP address. The search's current connection attempt may be stuck at the old leader's machine.
   */
  private void onKnockAnswered(Knocker source) {
    if (source != knocker) return;
    stopSearch();
    seek();
  }

  private void endSilence() {
    if (knocker != null) knocker.stop();
    knocker = null;
    awaitedNs = null;
    pingedNs = null;
  }

  private void stopSearch() {
    if (search != null) search.stop();
    search = null;
  }

  private long silencePingNs() {
    return hasOnlyVirtual() ? VIRTUAL_SILENCE_PING_NS : SILENCE_PING_NS;
  }

  private long silenceMaxNs() {
    return standbys.isEmpty() ? SILENCE_MAX_NS : STOOD_BY_SILENCE_MAX_NS;
  }

  private void seek() {
    seekAtNs = null;
    if (search != null) return;
    Consumer<Map<String, Object>> revoked = detail -> post(() -> onRevoked(detail));
    search = new Search(members, dialing, cluster, failures, line == null ? lost : line, answers, revoked, (source, found) -> {
      if (!post(() -> adopt(source, found))) found.close();
    });
  }

  private void onRevoked(Map<String, Object> detail) {
    if (number == 0) finish(() -> new RefusedException("hello", "denied", detail));
    else lose(REVOKED);
  }

  /** A leader was found: the session goes there. */
  private void adopt(Search source, Line found) {
    // Another search: the leader that was silent has spoken meanwhile.
    if (source != search || end != null) {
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
    bind();
    learn(found.view.members);
  }

  /** The connection from now on; the one before is closed. */
  private void use(Line next) {
    if (line != null) line.close();
    line = next;
    isBound = false;
    binding = null;
    isFarewellDue = false;
    isProofAsked = false;
    endSilence();
    // Whatever is in the table is sent again on the next connection.
    busyUntilNs.clear();
  }

  /** After years all members that were given may have been replaced, and those that were named before as well. */
  private void learn(List<?> named) {
    Set<String> known = new LinkedHashSet<>(given);
    for (Object address : named) known.add((String) address);
    members.addAll(known);
    members.retainAll(known);
    if (wantsStandbys) standbys.follow(line, known);
  }

  private void bind() {
    if (OLD_VERSION.matcher((String) line.welcome.getOrDefault("software", "")).lookingAt()) {
      refuseOldLeader();
      return;
    }
    Marks.show(given, line);
    if (number == 0) {
      binding = unended == null ? opened : unended.resume();
    } else {
      List<Long> outstanding = new ArrayList<>();
      // No lambda: its first use takes milliseconds, and that would be during a failover.
      for (Map.Entry<Long, Pending> one : table.entrySet()) {
        if (one.getValue().needsAck() && one.getValue().sentNs != null) outstanding.add(one.getKey());
      }
      binding = new Pending(
          "session.resume", Map.of("session", number, "key", terms.get("key"), "outstanding", outstanding));
      // The cluster forgets every answer that is not named here.
      acks = new ArrayList<>();
    }
    bindingId = ++lastId;
    send(binding, bindingId, List.of());
  }

  private void refuseOldLeader() {
    String reason = "the member at " + line.label + " is older than 0.6.0: upgrade the members first";
    if (number == 0) finish(() -> new RefusedException("session.open", "levelTooLow", Map.of(), ": " + reason));
    else lose(reason);
  }

  private void sendFarewell() {
    isFarewellDue = false;
    binding = new Pending("session.close", Map.of());
    bindingId = LostSession.CLOSE_ID;
    send(binding, bindingId, List.of());
  }

  /** The answer to the resume or the close of the lost session. The cause is null unless it is a refusal. */
  private void onFarewell(String cause) {
    if (cause == null && bindingId != LostSession.CLOSE_ID) {
      binding = null;
      isFarewellDue = true;
    } else if (cause != null && (MOVED.contains(cause) || cause.equals("busy") || cause.equals("staleGeneration"))) {
      drop(cause);
    } else {
      // A connection serves one session only.
      unended = null;
      lost = null;
      failures = 0;
      use(null);
      if (end == null) seek();
    }
  }

  private boolean isEndingLost() {
    return number == 0 && unended != null;
  }

  /** The connection is of no use any more: the leader is looked for. */
  private void drop(String why) {
    answers.record(line.label, why);
    failures++;
    lost = line;
    use(null);
    if (!standbys.isEmpty() && dialing.tls != null) seekAtNs = System.nanoTime() + STOOD_BY_ELECTION_NS;
    else if (end == null) seek();
  }

  private void add(Pending pending) {
    int most = Undo.ALWAYS_FIT.contains(pending.operation.name) ? OUTSTANDING_MAX * 3 / 2 : OUTSTANDING_MAX;
    if (isClosing) {
      pending.answer.completeExceptionally(new ClosedException());
    } else if (table.size() >= most) {
      String message = most + " requests wait for their answers";
      if (pending.returns != null) pending.returns.keep();
      holdings.onRefusal(pending, "outstandingExceeded", Map.of());
      pending.answer.completeExceptionally(new TrancaException("outstandingExceeded", message));
    } else if (holdings.passesCodeOn(pending, table.values())) {
      pending.answer.complete(Map.of("released", true));
    } else if (pending.returns != null && pending.returns.kind.equals("semaphore") && pending.returns.names.isEmpty()) {
      // The semaphore permits that this request would release were lost after the call began. Refuse it here, because at the
      // cluster it could only release permits that the owner has acquired since.
      pending.answer.completeExceptionally(new RefusedException(pending.operation.name, "notHolder", Map.of("reason", "unknown")));
    } else {
      enqueue(pending);
      holdings.onQueued(pending);
    }
  }

  private void enqueue(Pending pending) {
    table.put(++lastId, pending);
    unsent.add(lastId);
    if (pending.operation.name.equals("owner.release")) ownerReleases.put(pending.fields.get("owner"), lastId);
  }

  private void write(long id) {
    Pending pending = table.get(id);
    if (pending == null) return;
    // A member without the feature `calls` would ignore the fields of a lock call, and let a second call into the lock.
    if (pending.isLockCall() && !((List<?>) line.welcome.getOrDefault("features", List.of())).contains("calls")) {
      table.remove(id);
      if (pending.sentNs != null) acks.add(id);
      pending.answer.completeExceptionally(new RefusedException(pending.operation.name, "levelTooLow", Map.of("needs", 10L, "level", 9L)));
      return;
    }
    List<Long> known = pending.isDetached ? List.of() : acks;
    if (!pending.isDetached) acks = new ArrayList<>();
    send(pending, id, known);
  }

  private void send(Pending pending, long id, List<Long> known) {
    if (pending.sentNs == null) pending.firstSentNs = guarantee.elapsedNs();
    pending.sentNs = System.nanoTime();
    if (awaitedNs == null) awaitedNs = pending.sentNs;
    line.send(pending.frame(id, known));
  }

  /** The caller goes. The request stays, so that what it grants can be given back. */
  private void abandon(Pending pending) {
    if (pending.answer.isDone()) {
      if (pending.answer.isCompletedExceptionally()) return;
      undo(pending, pending.answer.join());
      if (pending.grants != null) holdings.giveBack(pending.grants);
      return;
    }
    pending.isAbandoned = true;
    if (!Undo.mayWait(pending)) return;
    for (Map.Entry<Long, Pending> one : table.entrySet()) {
      if (one.getValue() != pending) continue;
      add(new Pending("request.cancel", Map.of("request", one.getKey())));
      return;
    }
  }

  private void undo(Pending pending, Map<String, Object> result) {
    for (Pending undone : Undo.of(pending.operation.name, pending.fields, result)) {
      if (!(pending.isOwnerReleased && undone.operation.name.equals("semaphore.release"))) add(undone);
    }
  }

  // -- what the node says --------------------------------------------------------------------------------------

  @Override
  public void onMessage(Line from, List<?> message) {
    post(() -> receive(from, message));
  }

  @Override
  public void onBroken(Line from) {
    onMessage(from, null);
  }

  /** @param message null: the connection broke */
  private void receive(Line from, List<?> message) {
    if (from != line) {
      boolean hasNamedLeader = standbys.hear(from, message);
      // If the node names itself, the session moves there at the end of this turn.
      if (!hasNamedLeader || line == null || from.view.leads() || !from.view.replaces(line.view)) return;
      drop("another member leads now");
      if (end == null) seek();
      return;
    }
    try {
      if (message == null) drop("the connection broke");
      else hear(message);
    } catch (ClassCastException | NullPointerException | IndexOutOfBoundsException | IllegalArgumentException error) {
      if (from == line) drop(error instanceof IllegalArgumentException ? error.getMessage() : "its answer cannot be read");
    }
  }

  private void hear(List<?> message) {
    endSilence();
    stopSearch();
    Object tag = message.get(0);
    if (tag.equals(Line.OK)) {
      onAnswer((Long) message.get(1), message.subList(2, message.size()));
    } else if (tag.equals(Line.REFUSED)) {
      Map<String, Object> detail = message.size() > 3 && message.get(3) != null ? Fields.of(message.get(3)) : Map.of();
      onRefusal((Long) message.get(1), (String) message.get(2), detail);
    } else if (tag.equals(Line.EVENT)) {
      onEvent((Long) message.get(1), message.subList(2, message.size()));
    } else if (tag.equals(Line.PING)) {
      line.send(Line.frame(Arrays.asList(Line.PONG, message.get(1))));
    }
    // While something waits in a queue of the cluster, its silence means nothing; that of the node does.
    if (line != null && (!table.isEmpty() || binding != null)) awaitedNs = System.nanoTime();
  }

  private void onAnswer(long id, List<?> row) {
    if (binding != null) {
      if (id != bindingId) return;
      if (isEndingLost()) onFarewell(null);
      else onBound(row);
      return;
    }
    Pending pending = table.get(id);
    if (pending == null) return;
    Map<String, Object> result = pending.answeredAs.result.read(row);
    answered(id, pending);
    holdings.onAnswer(pending, result);
    if (isClosing && pending.grants != null) pending.grants.lose("closed");
    prove(pending);
    pending.isOwnerReleased = precedesOwnerRelease(id, pending);
    if (pending.isOwnerReleased) holdings.loseOwner((String) pending.fields.get("owner"));
    if (pending.isAbandoned) undo(pending, result);
    pending.answer.complete(result);
  }

  /**
   * Returns true if `pending` acquires semaphore permits or reserves a record code, and the client has since sent an
   * `owner.release`, which frees all that the owner holds. The client must not release those permits or that code again: such
   * a release does not name a particular grant, so it could free what the owner has acquired later.
   */
  private boolean precedesOwnerRelease(long id, Pending pending) {
    boolean hasNoToken = List.of("semaphore.acquire", "code.reserve", "bundle").contains(pending.operation.name);
    return hasNoToken && ownerReleases.getOrDefault(pending.fields.get("owner"), 0L) > id;
  }

  private void answered(long id, Pending pending) {
    table.remove(id);
    ownerReleases.remove(pending.fields.get("owner"), id);
    if (pending.needsAck()) acks.add(id);
    if (pending.operation.name.equals("session.get")) isProofAsked = false;
    answers.clear();
    takeovers = 0;
    failures = 0;
  }

  private void prove(Pending pending) {
    if (!pending.isDetached) guarantee.prove(pending.sentNs);
  }

  private void onBound(List<?> row) {
    Map<String, Object> result = binding.operation.result.read(row);
    number = (Long) result.get("session");
    prove(binding);
    binding = null;
    isBound = true;
    unsent.clear();
    unsent.addAll(table.keySet());
    holdings.checkAll();
    opened.answer.complete(result);
  }

  private void onRefusal(long id, String cause, Map<String, Object> detail) {
    if (id == 0) throw new IllegalArgumentException("the node refuses the connection: " + cause);
    if (binding != null) {
      if (id == bindingId) onBindRefusal(cause, detail);
      return;
    }
    Pending pending = table.get(id);
    if (pending == null) return;
    if (MOVED.contains(cause)) {
      // It stays in the table. Nothing more is sent here: a later request must not overtake it.
      drop(cause);
    } else if (cause.equals("staleGeneration")) {
      onTakeover();
    } else if (cause.equals("sessionUnknown") && isAboutThisSession(pending)) {
      lose("the cluster has no such session any more");
    } else if (cause.equals("busy") && !"leases".equals(detail.get("field"))) {
      // Send the request again after a pause, because a `busy` cluster usually recovers soon. The condition above excludes
      // the limit on lock leases, because a certificate or token can stay at that limit for hours.
      busyUntilNs.put(id, System.nanoTime() + BUSY_PAUSE_NS);
    } else if (cause.equals("staleRequest") && pending.reissues < REISSUES_MAX) {
      // It was never acknowledged and has no answer: so it was not done, and a later one was.
      pending.reissues++;
      table.remove(id);
      // The cancellation has named the old id.
      if (pending.isAbandoned && Undo.mayWait(pending)) {
        pending.answer.completeExceptionally(aborted(pending));
        return;
      }
      enqueue(pending);
    } else {
      answered(id, pending);
      holdings.onRefusal(pending, cause, detail);
      if (!Contract.PROTOCOL.nodeCauses.contains(cause)) prove(pending);
      pending.answer.completeExceptionally(new RefusedException(pending.answeredAs.name, cause, detail));
    }
  }

  private boolean isAboutThisSession(Pending pending) {
    Object asked = pending.fields.get("session");
    return asked == null || ((Number) asked).longValue() == number;
  }

  private void onBindRefusal(String cause, Map<String, Object> detail) {
    if (isEndingLost()) onFarewell(cause);
    else if (cause.equals("busy") && "sessions".equals(detail.get("field"))) onLimitReached(detail.get("max"));
    else if (MOVED.contains(cause) || cause.equals("busy")) drop(cause);
    else if (cause.equals("sessionUnknown")) lose("the cluster has no such session any more");
    else if (number == 0) finish(() -> new RefusedException("session.open", cause, detail));
    else lose("the session could not be resumed: " + cause);
  }

  /**
   * Handles the cluster's refusal to open a session because the certificate or token already has `max` sessions. Drops the
   * connection so that the client tries again, since one of those sessions may end.
   */
  private void onLimitReached(Object max) {
    limitRefusedNs = System.nanoTime();
    reachedLimit = "this certificate or token has reached its limit of " + max + " sessions";
    drop(reachedLimit);
  }

  /**
   * Returns the error message for a call that timed out while it waited for a session or a leader. `said` describes the
   * result of the last connection attempt at each server address.
   */
  private String whyUnreachable(String said) {
    boolean isAtLimit = number() == 0 && reachedLimit != null && System.nanoTime() - limitRefusedNs < LIMIT_KEPT_NS;
    return isAtLimit ? "no session was opened in time: " + reachedLimit : "no leader was found" + said;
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
      case "taken":
        if (!event.get("session").equals(number)) break;
        holdings.onTaken((String) event.get("kind"), (String) event.get("owner"), (String) event.get("name"));
        break;
      case "revoked":
        if (!event.get("session").equals(number)) break;
        holdings.onRevoked((String) event.get("owner"), (Long) event.get("token"), (String) event.get("reason"));
        break;
      case "draining":
        drop("draining");
        break;
      case "leader":
        if (!line.welcome.get("node").equals(event.get("node"))) drop("it does not lead");
        break;
      case "sessionLost":
        if (!event.get("session").equals(number)) break;
        if ("resumed".equals(event.get("reason"))) onTakeover();
        else if ("revoked".equals(event.get("reason"))) lose(REVOKED);
        else if ("setBack".equals(event.get("reason"))) lose("the cluster was set back to older data");
        else if ("ended".equals(event.get("reason"))) lose("an administrator ended the session");
        else lose("the cluster has ended the session");
        break;
      default:
    }
  }

  private void onTakeover() {
    takeovers++;
    if (takeovers > TAKEOVERS_MAX) lose("another connection keeps taking this session over");
    else drop("another connection has taken the session over");
  }

  private void lose(String reason) {
    Map<String, String> addresses = answers.copy();
    if (isClosing) {
      finish(ClosedException::new);
    } else if (finish(() -> new SessionLostException(reason, addresses)) && onLost != null) {
      Threads.runListener(() -> onLost.accept(new SessionLostException(reason, addresses)));
    }
  }
}
