package tranca;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * One session at the cluster. It has each request executed exactly once, across broken connections and changes of the
 * leader. This class has the methods for callers, and the loop that drives the session's parts:
 *
 * <ul>
 *   <li>{@link LeaderLink} keeps a connection to the leader, and {@link Silence} notices a frozen leader.
 *   <li>{@link Binding} opens and resumes the session, after {@link Farewell} has closed the lost one before it.
 *   <li>{@link RequestTable} sends the requests, and {@link Holdings} follows what they grant.
 *   <li>{@link Deadline} decides when the session counts as lost.
 * </ul>
 *
 * <p>The rule for threads: the session's thread owns all these parts, so they have no locks. Other threads change them
 * only by posting a task to the {@link Inbox}. They read only the volatile or concurrent fields that a part's comment
 * names. The session's thread waits for nothing but its inbox, and it runs no listener of the program.
 */
final class Session implements Caller {
  private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

  final Guarantee guarantee;
  /** Completes on the session's thread, after the session has ended and all waiting calls have failed. */
  final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Object namespace;
  private final Inbox inbox = new Inbox();
  private final Holdings holdings = new Holdings();
  private final Deadline deadline;
  private final LeaderLink link;
  private final RequestTable requests;
  private final Confirmations confirmations;
  private final Binding binding;
  private final Pending closing = new Pending("session.close", Map.of());
  /** The detector of outages. Only the session of a connector with `failFast` has one. */
  private volatile OutageDetector outage;

  /**
   * Begins to open the session: see {@link #awaitOpen}.
   *
   * @param terms the fields of `session.open` without its key
   * @param patienceMs the time limit for opening, after which the session ends with UnreachableException
   * @param before a lost session that must end before this one opens, or null
   */
  Session(
      Collection<String> addresses,
      DialOptions dialing,
      Map<String, Object> terms,
      long patienceMs,
      Consumer<SessionLostException> onLost,
      boolean wantsStandbys,
      LostSession before) {
    namespace = terms.get("namespace");
    deadline = new Deadline(terms, patienceMs);
    guarantee = deadline.guarantee;
    link = new LeaderLink(addresses, dialing, wantsStandbys, inbox);
    requests = new RequestTable(link, guarantee, holdings, this::onAnswered);
    confirmations = new Confirmations(requests::add, System::nanoTime);
    binding = new Binding(terms, before, onLost, inbox, link, deadline, requests, holdings);
    Threads.start("tranca-session", this::run);
  }

  // -- for callers ---------------------------------------------------------------------------------------------

  /** Waits until the session is open. Returns false if the wait times out; the search for a leader then continues. */
  boolean awaitOpen(Wait wait) {
    if (outage != null && outage.isDown() && !binding.opening.answer.isDone()) return false;
    try {
      wait.on(binding.opening.answer);
      return true;
    } catch (ExecutionException error) {
      throw causeOf(error);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      throw aborted(binding.opening);
    } catch (TimeoutException error) {
      return false;
    }
  }

  /**
   * Makes this session's calls fail at once while the cluster is known to be down. `before` is the connector's previous
   * session, or null.
   */
  void failFast(long patienceNs, Session before) {
    outage = new OutageDetector(System::nanoTime, patienceNs, binding.opening.answer, before == null ? null : before.outage);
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
    if (outage != null && !inbox.hasEnded() && OutageDetector.mayFailFast(pending) && outage.isDown()) throw unreachable(Map.of());
  }

  /** With `failFast`, probes the cluster for a request that still waits, and throws UnreachableException in an outage. */
  void checkWhileWaiting(Pending pending) {
    if (outage != null) outage.maybeProbe(number(), this::submit);
    mustNotBeDown(pending);
  }

  /**
   * Returns the error for a call that found no leader. `others` has the last answers of further addresses, such as a
   * gateway's.
   */
  UnreachableException unreachable(Map<String, String> others) {
    LastAnswers all = new LastAnswers();
    link.answers.copy().forEach(all::record);
    others.forEach(all::record);
    return new UnreachableException(binding.whyUnreachable(all.describe()), all.copy());
  }

  /** Ends the session in this process, without telling the cluster. */
  void discard() {
    inbox.finish(ClosedException::new);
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
   * Sends a request, and waits for its answer. The namespace defaults to that of the session. An interrupt ends the
   * wait for a read, or for a grant that can be given back. Any other command waits for its answer, and keeps the
   * interrupt flag set.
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
    boolean isInsideLock = Enclosing.locksOfThread().stream().anyMatch(lock -> lock.session == this);
    Pending pending = confirmations.admit(fields, isInsideLock);
    if (pending != null && !inbox.post(() -> confirmations.accept(pending))) pending.answer.completeExceptionally(inbox.endError());
    return pending;
  }

  /** Sends a request, and waits for its answer. If the wait ends first, a grant that arrives later is given back. */
  Map<String, Object> request(Pending pending, Wait wait) {
    if (wait.isInterruptible && Thread.currentThread().isInterrupted()) throw aborted(pending);
    mustNotBeDown(pending);
    submit(pending);
    return await(pending, wait);
  }

  /**
   * Sends a request that releases a grant. It does not throw if the client was closed, which has released everything.
   * An interrupted thread does not wait for the answer, and gets no error either.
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
      whole.putIfAbsent("namespace", namespace);
    }
    // In the protocol, only -1 means an endless wait. Other negative waits come from a deadline that has passed, and
    // count as 0.
    Object waitMs = whole.get("waitMs");
    if (waitMs instanceof Number && ((Number) waitMs).longValue() < -1) whole.put("waitMs", 0);
    return new Pending(operation, whole);
  }

  void submit(Pending pending) {
    if (!inbox.post(() -> confirmations.accept(pending))) throw inbox.endError();
  }

  @Override
  public Map<String, Object> await(Pending pending, Wait wait) {
    try {
      boolean isWatched = outage != null && OutageDetector.mayFailFast(pending);
      return isWatched ? awaitUnlessDown(pending, wait) : wait.on(pending.answer);
    } catch (ExecutionException error) {
      throw causeOf(error);
    } catch (InterruptedException error) {
      inbox.post(() -> requests.abandon(pending));
      Thread.currentThread().interrupt();
      throw aborted(pending);
    } catch (TimeoutException error) {
      inbox.post(() -> requests.abandon(pending));
      throw new TrancaException(Wait.OVER, pending.operation.name + ": the cluster has not answered in time" + link.answers.describe());
    }
  }

  private Map<String, Object> awaitUnlessDown(Pending pending, Wait wait)
      throws ExecutionException, InterruptedException, TimeoutException {
    Map<String, Object> result = outage.await(pending, wait);
    if (result != null) return result;
    inbox.post(() -> requests.abandon(pending));
    throw unreachable(Map.of());
  }

  /**
   * Returns the cause of a failed future with the caller's stack trace, which is more useful than that of the session's
   * thread.
   */
  static RuntimeException causeOf(Exception wrapper) {
    RuntimeException cause = (RuntimeException) wrapper.getCause();
    cause.setStackTrace(new Throwable().getStackTrace());
    return cause;
  }

  static TrancaException aborted(Pending pending) {
    return new TrancaException("aborted", pending.answeredAs.name + ": the thread was interrupted");
  }

  long number() {
    return binding.number();
  }

  String cluster() {
    return link.cluster();
  }

  /** Returns the known addresses of the members. The session keeps this collection up to date. */
  Collection<String> members() {
    return link.members;
  }

  /** Returns true if the session was lost, refused or closed. */
  @Override
  public boolean hasEnded() {
    return inbox.hasEnded();
  }

  /** Returns a new exception that says why the session has ended. Call this only after {@link #hasEnded} has returned true. */
  TrancaException endError() {
    return inbox.endError();
  }

  LostSession unended() {
    return binding.unended();
  }

  boolean isLost() {
    return inbox.hasEnded() && inbox.endError() instanceof SessionLostException;
  }

  /** Returns how long the session is guaranteed if the cluster sends nothing more. */
  long remainingNs() {
    if (inbox.hasEnded()) return 0;
    long remainingNs = guarantee.remainingNs();
    // Wake the session's thread, which may not have noticed yet that this process was paused.
    if (remainingNs == 0) inbox.post(() -> {});
    return remainingNs;
  }

  /** Returns the loss reason that the session's grants report after its end. */
  String endReason() {
    return inbox.endError() instanceof ClosedException ? "closed" : "sessionLost";
  }

  void close() {
    boolean isOpen = inbox.post(() -> {
      if (requests.isClosing()) return;
      holdings.loseAll("closed");
      confirmations.accept(closing);
      requests.beginClosing();
    });
    try {
      // Every closing thread waits for the answer, even an interrupted one. A thread that went on would end the
      // connection, and the cluster would keep all grants until the session expires.
      if (isOpen) Wait.UNINTERRUPTIBLE.atMost(CLOSE_TIMEOUT_NS).on(closing.answer);
    } catch (ExecutionException | InterruptedException | TimeoutException error) {
      // The cluster ends the session anyway when its time to live is over.
    }
    inbox.finish(ClosedException::new);
  }

  // -- the session's thread ------------------------------------------------------------------------------------

  private void run() {
    Runnable late = null;
    try {
      link.start(binding);
      while (!inbox.hasEnded()) {
        Runnable task = inbox.take(nextDueNs() - System.nanoTime());
        // The deadline is checked before the task, because a grant that arrives after the deadline must not count.
        binding.endIfOverdue();
        if (inbox.hasEnded()) late = task;
        else if (task != null) task.run();
        if (!inbox.hasEnded()) tick();
      }
    } catch (RuntimeException | InterruptedException | Error error) {
      // A bug in the client ends the session, so that no caller waits without end.
      inbox.finish(() -> new TrancaException("internal", "the client failed: " + error));
    } finally {
      link.close();
      // The remaining tasks put their requests into the table, where `failAll` finds them.
      if (late != null) late.run();
      inbox.runRemaining();
      holdings.loseAll(endReason());
      binding.opening.answer.completeExceptionally(inbox.endError());
      requests.failAll(inbox::endError);
      confirmations.end(inbox.endError());
      ended.complete(null);
    }
  }

  /** Does the work that is due, and sends the requests that the last task has queued. */
  private void tick() {
    long nowNs = System.nanoTime();
    holdings.expire(guarantee.elapsedNs());
    confirmations.advance();
    binding.tick(nowNs);
    if (outage != null) outage.checkWaiting(number(), confirmations::accept);
    if (binding.isBound()) {
      requests.retryBusy(nowNs);
      addChecks(nowNs);
      requests.flush();
    }
    link.tick(nowNs, binding.isBound());
  }

  /** Queues the reads that ask whether the session lives, and whether it still has its grants. */
  private void addChecks(long nowNs) {
    boolean hasSlept = deadline.takeSleep();
    // The grants are checked before the proof, so that one that expired during the sleep never counts as held again.
    if (hasSlept) holdings.checkAll();
    Pending check = holdings.nextCheck(number());
    if (check != null) requests.add(check);
    if (hasSlept || deadline.isProofDue(nowNs)) requests.add(deadline.beginProof(number()));
  }

  /** Returns the time at which the thread has work even if no task arrives. */
  private long nextDueNs() {
    boolean isBound = binding.isBound();
    long dueNs = Math.min(deadline.dueNs(isBound), link.dueNs(isBound));
    dueNs = Math.min(dueNs, Math.min(binding.dueNs(), requests.dueNs()));
    if (outage != null) dueNs = Math.min(dueNs, outage.dueNs());
    long nowNs = System.nanoTime();
    return nowNs + holdings.untilExpiryNs(guarantee.elapsedNs(), Math.min(dueNs - nowNs, confirmations.untilDueNs()));
  }

  private void onAnswered(Pending pending) {
    if (pending.operation.name.equals("session.get")) deadline.endProof();
    link.noteServed();
    binding.noteServed();
  }
}
