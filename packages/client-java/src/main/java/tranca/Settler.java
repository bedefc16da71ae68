package tranca;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.sql.DataSource;

/**
 * Settles the numbers of one database according to its table `tranca_numbers`: those that callers hand over, and those
 * of lost clients. It also checks and prunes the table. Each {@link Numbers} object has one.
 *
 * <p>One thread does the work in short batches, with one connection. Only a check of the table waits for the cluster
 * while it holds that connection.
 */
final class Settler {
  private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(50);
  /** The owner name under which the cluster's lists show the settler. */
  private static final String OWNER = "settler";

  /** One attempt to settle a number. */
  private static final class Attempt {
    final BoundReservation number;
    /** The session and owner that drew a number in doubt. Null for a number that a caller has handed over. */
    final Object holder;
    final CompletableFuture<Void> done = new CompletableFuture<>();
    /**
     * True if the table lacks the number's row. A failover may have lost it, so the report waits for a check of the
     * table.
     */
    boolean isMissing;

    Attempt(BoundReservation number, Object holder) {
      this.number = number;
      this.holder = holder;
    }
  }

  final Caller session;
  private final DataSource source;
  private final NumberTable table;
  private final TableCheck check;
  private final Consumer<Exception> onError;
  private final BlockingQueue<Attempt> handed = new LinkedBlockingQueue<>(Tuning.QUEUE_MAX);
  /** The reported commits that are being collected for one common read. */
  private final Queue<BoundReservation> gathered = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isGathering = new AtomicBoolean();
  private final ExitHook exitHook = new ExitHook(() -> ReportedCommit.finish(this));
  /**
   * The numbers that callers have rolled back. Each future completes when draws no longer need to wait for its number.
   */
  private final Map<BoundReservation, CompletableFuture<Void>> returning = new ConcurrentHashMap<>();
  /**
   * The count of rollbacks for each counter and value. It stands in for the application's errors, which the library
   * does not see.
   */
  private final Map<String, Integer> suspicious = new ConcurrentHashMap<>();
  /** One future for each caller that waits for the next round, as in {@link #settleDoubts}. */
  private final Queue<CompletableFuture<Integer>> askedRounds = new ConcurrentLinkedQueue<>();
  private final Semaphore wakeUps = new Semaphore(0);
  private final AtomicBoolean hasThread = new AtomicBoolean();
  private final AtomicBoolean isPlaceInQuestion = new AtomicBoolean();
  /**
   * The time at which the settler's thread began to wait for the pool or for a statement. Null if it waits for neither.
   */
  private volatile Long stepSinceNs;
  private volatile boolean hasConnection;
  private final AtomicBoolean isWatching = new AtomicBoolean();
  private volatile boolean isStopped;

  // Only the settler's thread uses the fields below.
  private long pruneAtNs = System.nanoTime() + Tuning.FIRST_PRUNE_NS;
  /** For the id of each number in doubt, the value of `attempts` when it was last tried. */
  private Map<Long, Long> triedAt = new HashMap<>();
  private long attempts;
  private final Map<Object, Integer> openOfHolder = new HashMap<>();
  /** The numbers of this process whose outcome the database has not given yet. Each round tries them again. */
  private final Set<BoundReservation> unanswered = new LinkedHashSet<>();

  Settler(Caller session, DataSource source, NumberTable table, TableCheck check, Consumer<Exception> onError) {
    this.session = session;
    this.source = source;
    this.table = table;
    this.check = check;
    this.onError = onError;
  }

  /**
   * Starts the settler, and waits briefly for its first round. Otherwise a short program would never settle the numbers
   * of an earlier run.
   */
  void start() {
    CompletableFuture<Integer> round = new CompletableFuture<>();
    round.whenComplete((left, error) -> {
      if (error != null) log((RuntimeException) error);
    });
    askedRounds.add(round);
    wake();
    try {
      Wait.UNINTERRUPTIBLE.atMost(Tuning.ROUND_NS).on(round);
    } catch (TimeoutException | ExecutionException | InterruptedException error) {
      // The first round is slow or has failed. The settler continues in the background.
    }
  }

  /**
   * Wakes the settler's thread, or starts one. After {@link #stop}, a thread runs only while callers have work for it.
   */
  void wake() {
    wakeUps.release();
    if (hasThread.compareAndSet(false, true)) Threads.start("tranca-settler", this::run);
  }

  void stop() {
    isStopped = true;
    wakeUps.release();
  }

  /** Makes the settler check where the database is, because a draw has found it in an unexpected place. */
  void questionPlace() {
    isPlaceInQuestion.set(true);
    wake();
  }

  private void startCommit(BoundReservation number) {
    gathered.add(number);
    // Read at once if only the row can prove the commit, or if no exit hook will run. The program may soon close its
    // pool, and the number would then stay in doubt.
    if (!isRunning() || !exitHook.add() || !number.commit.isCredible()) {
      lookNow();
    } else if (isGathering.compareAndSet(false, true)) {
      CompletableFuture.delayedExecutor(Tuning.GATHER_NS, TimeUnit.NANOSECONDS, Threads::runListener).execute(() -> {
        isGathering.set(false);
        lookNow();
      });
    }
    watchCommits();
  }

  /** Hands the collected commits to the settler's thread now, without waiting for more. */
  void lookNow() {
    if (gathered.isEmpty()) return;
    for (BoundReservation number = gathered.poll(); number != null; number = gathered.poll()) {
      if (number.outcome == null && !handed.offer(new Attempt(number, null))) number.commit.reportUnproven();
    }
    wake();
  }

  /**
   * Reports the open commits without the table if the settler's thread is stuck at the database. Otherwise other
   * clients would settle those numbers.
   */
  private void watchCommits() {
    if (!isWatching.compareAndSet(false, true)) return;
    CompletableFuture.delayedExecutor(Tuning.STALL_NS, TimeUnit.NANOSECONDS, Threads::runListener).execute(() -> {
      if (isStalled(Tuning.SETTLE_WAIT_NS)) ReportedCommit.openOf(this).forEach(ReportedCommit::reportUnproven);
      isWatching.set(false);
      if (!ReportedCommit.openOf(this).isEmpty()) watchCommits();
    });
  }

  private boolean isStalled(long forNs) {
    Long sinceNs = stepSinceNs;
    return sinceNs != null && System.nanoTime() - sinceNs >= forNs;
  }

  CompletableFuture<Void> settleLater(BoundReservation number) {
    if (number.commit != null) {
      if (number.commit.isHandedOver.compareAndSet(false, true)) startCommit(number);
      return number.commit.done;
    }
    // Tell the cluster at once that the number is uncommitted, because this process may end before the settler gets to
    // it.
    if (!table.dialect.isFile()) logging(() -> check.reportUncommitted(table.id, number.takeUnannounced()));
    Attempt attempt = new Attempt(number, null);
    if (handed.offer(attempt)) wake();
    else attempt.done.complete(null);
    return attempt.done;
  }

  /** Waits for a result of {@link #settleLater}, but only while the settler's thread makes progress. */
  void await(BoundReservation number, CompletableFuture<Void> done) {
    lookNow();
    awaitUnless(done, () -> isStalled(number.commit != null && number.commit.isCredible() && !hasConnection ? Tuning.LEASE_NS : Tuning.STALL_NS));
  }

  /**
   * Counts a rollback of this number. Returns true if it was rolled back so often that draws should not wait for it.
   */
  boolean keepsFailing(BoundReservation number) {
    if (suspicious.size() >= Tuning.QUEUE_MAX) suspicious.clear();
    return suspicious.merge(number.row.get("counter") + " " + number.row.get("value"), 1, Integer::sum) >= Tuning.SUSPICIOUS_MAX;
  }

  /** Makes the draws of the number's counter wait for `done`, so that the next document gets the number. */
  void noteReturn(BoundReservation number, CompletableFuture<Void> done) {
    CompletableFuture<Void> limited = done.copy().completeOnTimeout(null, Tuning.DRAW_WAIT_NS, TimeUnit.NANOSECONDS);
    returning.put(number, limited);
    limited.thenRun(() -> returning.remove(number, limited));
  }

  /** Waits briefly until the numbers of this sequence that the process has just rolled back are free again. */
  void awaitReturns(Sequence sequence) {
    if (returning.isEmpty()) return;
    CompletableFuture<?>[] own =
        returning.entrySet().stream().filter(one -> one.getKey().isOf(sequence)).map(Map.Entry::getValue).toArray(CompletableFuture<?>[]::new);
    // Stop waiting if the settler gets no connection, because the caller itself may hold the pool's last one.
    awaitUnless(CompletableFuture.allOf(own), () -> !hasConnection && isStalled(Tuning.LEASE_NS));
  }

  private static void awaitUnless(CompletableFuture<Void> done, BooleanSupplier isInVain) {
    long startedNs = System.nanoTime();
    while (!done.isDone() && System.nanoTime() - startedNs < Tuning.SETTLE_WAIT_NS) {
      try {
        Wait.UNINTERRUPTIBLE.atMost(LOOK_NS).on(done);
      } catch (TimeoutException | ExecutionException | InterruptedException error) {
        if (isInVain.getAsBoolean()) return;
      }
    }
  }

  /** Runs a round of settling, and returns how many numbers stay in doubt. */
  int settleDoubts() {
    CompletableFuture<Integer> round = new CompletableFuture<>();
    askedRounds.add(round);
    wake();
    try {
      return Wait.INTERRUPTIBLE.on(round);
    } catch (ExecutionException error) {
      throw (RuntimeException) error.getCause();
    } catch (InterruptedException | TimeoutException error) {
      Thread.currentThread().interrupt();
      throw new TrancaException("aborted", "settleDoubts: the thread was interrupted");
    }
  }

  /**
   * Reports the known outcomes to the cluster, and waits for the answers. A later round repeats a report that fails.
   */
  void report(List<BoundReservation> numbers) {
    report(numbers, List.of());
  }

  private void report(List<BoundReservation> numbers, List<BoundReservation> missing) {
    List<Runnable> answers = new ArrayList<>();
    for (BoundReservation number : missing) logging(() -> answers.add(number.reportMissing(table.id)));
    for (BoundReservation number : numbers) {
      if (number.outcome != null) logging(() -> answers.add(number.report(table.id)));
    }
    answers.forEach(this::logging);
  }

  /** Reports the outcome of one number to the cluster, without waiting for the answer. */
  void send(BoundReservation number) {
    if (!number.confirmSoon(table.id, this::log)) logging(() -> number.report(table.id));
  }

  /** Reports an outcome that a caller has found itself. The returned future completes with the cluster's answer. */
  CompletableFuture<Void> startReport(BoundReservation number) {
    CompletableFuture<Void> done = number.commit != null ? number.commit.done : new CompletableFuture<>();
    if (number.outcome == NumberTable.Outcome.ABORTED) noteReturn(number, done);
    List<Runnable> answers = new ArrayList<>();
    logging(() -> answers.add(number.report(table.id)));
    Threads.runListener(() -> {
      answers.forEach(this::logging);
      done.complete(null);
    });
    return done;
  }

  /** Reports an outcome as {@link #startReport} does, and waits a limited time for the answer. */
  void awaitReport(BoundReservation number) {
    awaitUnless(startReport(number), () -> false);
  }

  void log(Exception error) {
    if (isStopped || error instanceof ClosedException) return;
    try {
      onError.accept(error);
    } catch (RuntimeException ignored) {
      // A failing error listener must not fail a transaction that has committed.
    }
  }

  void logging(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException error) {
      log(error);
    }
  }

  // -- the thread ----------------------------------------------------------------------------------------------

  private void run() {
    try {
      long roundAtNs = System.nanoTime();
      do {
        wakeUps.drainPermits();
        if (isPlaceInQuestion.getAndSet(false)) withConnection(sql -> null);
        work(new ArrayDeque<>());
        if (!askedRounds.isEmpty() || (isRunning() && System.nanoTime() - roundAtNs >= 0)) {
          answerRound();
          roundAtNs = System.nanoTime() + Tuning.ROUND_NS;
        }
        if (isRunning()) wakeUps.tryAcquire(roundAtNs - System.nanoTime(), TimeUnit.NANOSECONDS);
      } while (isRunning());
    } catch (InterruptedException error) {
      isStopped = true;
    } finally {
      exitHook.remove();
      hasThread.set(false);
      if (!handed.isEmpty() || !askedRounds.isEmpty()) wake();
    }
  }

  private boolean isRunning() {
    return !isStopped && !session.hasEnded();
  }

  private void answerRound() {
    List<CompletableFuture<Integer>> callers = new ArrayList<>();
    while (!askedRounds.isEmpty()) callers.add(askedRounds.remove());
    try {
      int left = round();
      callers.forEach(caller -> caller.complete(left));
    } catch (RuntimeException error) {
      if (callers.isEmpty()) log(error);
      callers.forEach(caller -> caller.completeExceptionally(error));
    }
  }

  /**
   * Tries to settle this database's numbers in doubt, beginning with the least recently tried. Returns how many stay in
   * doubt.
   */
  private int round() {
    List<Attempt> doubts = new ArrayList<>();
    Map<String, Object> asked = new HashMap<>(Map.of("database", table.id, "limit", Tuning.PAGE_MAX));
    List<BoundReservation> unproven = new ArrayList<>();
    Map<String, Object> page;
    do {
      page = session.request("sequence.inDoubt", asked);
      for (Object one : (List<?>) page.get("numbers")) doubts.add(attemptOf(Fields.of(one)));
      for (Object one : (List<?>) page.getOrDefault("unproven", List.of())) unproven.add(attemptOf(Fields.of(one)).number);
      asked.put("after", page.get("next"));
    } while (asked.get("after") != null);
    Map<Long, Long> before = triedAt;
    triedAt = new HashMap<>();
    for (Attempt doubt : doubts) triedAt.put(doubt.number.id, before.getOrDefault(doubt.number.id, 0L));
    doubts.sort(Comparator.comparing(doubt -> triedAt.get(doubt.number.id)));
    openOfHolder.clear();
    boolean isCheckDue = check.note(table.dialect, table.id, page) || table.hasMoved;
    unanswered.removeIf(number -> number.outcome != null);
    Deque<Attempt> all = new ArrayDeque<>();
    for (BoundReservation number : unanswered) all.add(new Attempt(number, OWNER));
    all.addAll(doubts);
    work(all);
    if (!unproven.isEmpty() && !isStopped) confirmUnproven(unproven);
    if (isCheckDue && !isStopped) withConnection(this::checkTable, this::reportFailure);
    Long settledBeforeMs = (Long) page.get("settledBeforeMs");
    if (settledBeforeMs != null && System.nanoTime() - pruneAtNs >= 0) prune(settledBeforeMs - Tuning.ROW_RETENTION_MS);
    return (int) doubts.stream().filter(doubt -> doubt.number.outcome == null).count();
  }

  /** Confirms each number in doubt as `commitUnproven` whose row is in `tranca_numbers`. The others stay in doubt for a person. */
  private void confirmUnproven(List<BoundReservation> numbers) {
    withConnection(sql -> {
      table.notePresent(sql, numbers);
      return null;
    });
    report(numbers);
  }

  private Attempt attemptOf(Map<String, Object> doubt) {
    Map<String, Object> fields = new HashMap<>(Map.of("owner", OWNER));
    for (String name : List.of("name", "scope", "value", "id")) fields.put(name, doubt.get(name));
    String holder = doubt.get("session") + " " + doubt.get("owner");
    return new Attempt(new BoundReservation(session, fields, Fields.of(doubt.get("row"))), holder);
  }

  /** Tries to settle these numbers in doubt, and any numbers that callers hand over meanwhile. */
  private void work(Deque<Attempt> doubts) {
    do {
      if (isStopped) doubts.clear();
      if (handed.isEmpty() && doubts.isEmpty()) return;
      List<Attempt> batch = new ArrayList<>();
      List<BoundReservation> missing = withoutGuard(sql -> runBatch(sql, doubts, batch), error -> {
        if (batch.stream().anyMatch(attempt -> attempt.isMissing)) reportFailure(error);
        // The database is unreachable, so give up on all queued numbers. A later round finds them again.
        handed.drainTo(batch);
        doubts.clear();
      });
      List<BoundReservation> numbers = new ArrayList<>();
      for (Attempt attempt : batch) {
        BoundReservation number = attempt.number;
        numbers.add(number);
        boolean isOwn = number.isUncommitted() || number.commit != null;
        if (attempt.isMissing) unanswered.remove(number);
        else if (number.outcome == null && isOwn && unanswered.size() < Tuning.QUEUE_MAX) unanswered.add(number);
      }
      report(numbers, missing == null ? List.of() : missing);
      for (Attempt attempt : batch) {
        attempt.done.complete(null);
        if (attempt.number.commit == null) continue;
        attempt.number.commit.reportUnproven();
        attempt.number.commit.done.complete(null);
      }
    } while (!doubts.isEmpty());
    if (!handed.isEmpty()) wakeUps.release();
  }

  /**
   * Decides one batch of numbers, and returns those whose rows are missing. If one read finds the rows of all queued
   * numbers, it skips the statements of {@link NumberTable#guarded}.
   */
  private List<BoundReservation> runBatch(Statements unguarded, Deque<Attempt> doubts, List<Attempt> batch) throws SQLException {
    // With autocommit, a read is followed by no COMMIT that could store the application's work, so it needs no guard.
    // The generic dialect always needs one, because it may read uncommitted rows.
    boolean readsFirst = unguarded.connection.getAutoCommit() && table.dialect != Dialect.GENERIC;
    if (readsFirst) decidePresent(unguarded, batch);
    if (handed.isEmpty() && doubts.isEmpty()) return List.of();
    return table.guarded(unguarded.connection, this::beginStep, sql -> {
      if (!readsFirst) decidePresent(sql, batch);
      return checkMissing(sql, decideBatch(sql, doubts, batch));
    });
  }

  /**
   * Checks the table once if any rows of the batch are missing. Returns the numbers that may be reported as missing.
   */
  private List<BoundReservation> checkMissing(Statements sql, List<Attempt> batch) throws SQLException {
    List<BoundReservation> missing = new ArrayList<>();
    for (Attempt attempt : batch) {
      if (attempt.isMissing) missing.add(attempt.number);
    }
    if (!missing.isEmpty()) checkTable(sql);
    if (missing.stream().allMatch(number -> number.commit == null)) return missing;
    Predicate<Epoch> hasLostNothing = table.hasLostNothing(sql);
    missing.removeIf(number -> number.commit != null && !number.commit.decideUndone(hasLostNothing));
    return missing;
  }

  /**
   * Reads the rows of the queued commits with one statement for each counter. Moves the numbers that are decided into
   * the batch.
   */
  private void decidePresent(Statements sql, List<Attempt> batch) {
    List<BoundReservation> commits = new ArrayList<>();
    handed.stream().limit(Tuning.NUMBERS_PER_REQUEST_MAX).map(attempt -> attempt.number)
        .filter(number -> number.commit != null && number.outcome == null).forEach(commits::add);
    try {
      table.notePresent(sql, commits);
    } catch (SQLException error) {
      // Ignore the error here. It comes again, and is logged, when each number is decided alone.
    }
    handed.removeIf(attempt -> attempt.number.outcome != null && batch.add(attempt));
  }

  private TableCheck.Result checkTable(Statements sql) throws SQLException {
    table.refresh(sql);
    return check.run(sql, table.id, null);
  }

  private void reportFailure(Exception error) {
    logging(() -> check.reportFailure(table.id, error));
  }

  private List<Attempt> decideBatch(Statements sql, Deque<Attempt> doubts, List<Attempt> batch) {
    long startedNs = System.nanoTime();
    for (boolean isCallersTurn = true; System.nanoTime() - startedNs < Tuning.BATCH_NS; isCallersTurn = !isCallersTurn) {
      // Alternate between the callers' numbers and the numbers in doubt, so that neither kind starves.
      Attempt next = doubts.isEmpty() || (isCallersTurn && !handed.isEmpty()) ? handed.poll() : doubts.poll();
      if (next == null) return batch;
      decide(sql, next, batch);
    }
    // Try at least one number in doubt in each batch, even if the callers' numbers have used up its time.
    if (!doubts.isEmpty()) decide(sql, doubts.remove(), batch);
    return batch;
  }

  private void decide(Statements sql, Attempt attempt, List<Attempt> batch) {
    if (attempt.holder != null) {
      if (openOfHolder.getOrDefault(attempt.holder, 0) >= Tuning.BLOCKED_MAX) return;
      triedAt.put(attempt.number.id, ++attempts);
    }
    batch.add(attempt);
    long startedNs = System.nanoTime();
    try {
      if (attempt.number.outcome != null) return;
      NumberTable.Outcome outcome = table.decide(sql, attempt.number.row, attempt.number.isUncommitted());
      if (outcome == NumberTable.Outcome.ABORTED && attempt.number.cause != null) attempt.number.cause.find(sql, this::log);
      attempt.isMissing = outcome == NumberTable.Outcome.ABORTED && !attempt.number.isUncommitted();
      if (!attempt.isMissing) attempt.number.outcome = outcome;
      else if (attempt.number.commit != null) attempt.number.commit.isRowMissing = true;
    } catch (SQLException | RuntimeException error) {
      attempt.number.noteFailure(error, table.dialect);
      boolean wasLong = System.nanoTime() - startedNs >= Tuning.STALL_NS;
      if (attempt.holder != null) openOfHolder.merge(attempt.holder, wasLong ? Tuning.BLOCKED_MAX : 1, Integer::sum);
      log(error);
    }
  }

  void prune(long beforeMs) {
    pruneAtNs = System.nanoTime() + Tuning.PRUNE_NS;
    List<List<String>> counters =
        withConnection(sql -> sql.within(NumberTable.STATEMENT_TIMEOUT_S).select("listCounters", Map.of("reservedMs", beforeMs)));
    if (counters == null) return;
    for (List<String> counter : counters) {
      boolean hasMore = !counter.get(0).startsWith("#");
      while (hasMore && !isStopped) {
        hasMore = Boolean.TRUE.equals(withConnection(sql -> table.prune(sql, counter.get(0), counter.get(1), beforeMs)));
        work(new ArrayDeque<>());
      }
    }
  }

  /**
   * Runs a step on a pooled connection that is checked to be outside any transaction. Logs a failure, and returns null
   * then.
   */
  private <T> T withConnection(NumberTable.Step<T> step) {
    return withConnection(step, error -> {});
  }

  private <T> T withConnection(NumberTable.Step<T> step, Consumer<Exception> onFailure) {
    return withoutGuard(sql -> table.guarded(sql.connection, this::beginStep, step), onFailure);
  }

  private void beginStep() {
    stepSinceNs = System.nanoTime();
  }

  /**
   * Runs a step on a pooled connection without checking it, so the connection may be in a transaction of the
   * application.
   */
  private <T> T withoutGuard(NumberTable.Step<T> step, Consumer<Exception> onFailure) {
    beginStep();
    try (Connection connection = source.getConnection()) {
      hasConnection = true;
      return step.run(table.on(connection).within(NumberTable.DECIDE_TIMEOUT_S).announcing(this::beginStep));
    } catch (SQLException | RuntimeException error) {
      log(error);
      onFailure.accept(error);
      return null;
    } finally {
      stepSinceNs = null;
      hasConnection = false;
    }
  }
}
