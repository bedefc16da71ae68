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
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One session at the cluster: exactly once, over any number of broken connections and leaders.
 *
 * <p>One thread does everything, in turns. Callers, connections and searches put what they have into its inbox. A request
 * stays in the table until its answer has come. After a break the session is resumed with the ids of all that is
 * outstanding, and these requests are sent again, in order, under their ids and with the same bytes (docs/protocol.md,
 * "Exactly once").
 */
final class Session implements Line.Receiver {
  private static final int OUTSTANDING_MAX = 32_768;
  private static final long SILENCE_PING_NS = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long SILENCE_MAX_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long BUSY_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
  private static final long CLOSE_TIMEOUT_MS = 5_000;
  private static final int TAKEOVERS_MAX = 5;
  private static final int REISSUES_MAX = 3;
  /** The node has not done the request: it is asked again, elsewhere if need be. */
  private static final Set<String> MOVED = Set.of("notLeader", "noLeader", "draining", "uncertain", "noSession");

  /** The addresses that were given, and those of the members that the leader named last. */
  final Collection<String> members;
  private final Set<String> given;
  private final DialOptions dialing;
  private final Map<String, Object> terms;
  private final Consumer<SessionLostException> onLost;
  private final long ttlNs;
  private final long marginNs;
  private final LinkedBlockingQueue<Runnable> inbox = new LinkedBlockingQueue<>();
  private final Pending opened;
  private final Pending closing = new Pending("session.close", Map.of());

  // Written by the session's thread, and read by all.
  private volatile long number;
  private volatile String leader;
  /** That of the first leader: the others must belong to it too. */
  private volatile String cluster;
  /** When the last request was sent that the leader has answered, by System.nanoTime; null: none yet. */
  private volatile Long provenNs;
  /** Makes the error for each caller; null: the session lives. */
  private volatile Supplier<TrancaException> end;

  // All below belongs to the session's thread.
  private final Map<Long, Pending> table = new LinkedHashMap<>();
  private final List<Long> unsent = new ArrayList<>();
  private final Map<Long, Long> busyUntilNs = new LinkedHashMap<>();
  private final long openUntilNs;
  private long lastId;
  private List<Long> acks = new ArrayList<>();
  private Line line;
  private Search search;
  private Pending binding;
  private long bindingId;
  private boolean isBound;
  private boolean isClosing;
  private boolean isProofAsked;
  private Long awaitedNs;
  private boolean isPinged;
  private int takeovers;
  /** How many connections in a row were given up without an answer to a request. */
  private int failures;

  /**
   * Waits until a leader has opened the session.
   *
   * @param terms the fields of session.open without its key
   * @param patienceMs how long the first leader may take: then UnreachableException
   */
  Session(
      Collection<String> addresses,
      DialOptions dialing,
      Map<String, Object> terms,
      long patienceMs,
      Consumer<SessionLostException> onLost) {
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
    openUntilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(patienceMs);
    opened = new Pending("session.open", this.terms);
    Threads.start("tranca-session", this::run);
    try {
      await(opened);
    } catch (RuntimeException error) {
      finish(ClosedException::new);
      throw error;
    }
  }

  // -- for callers ---------------------------------------------------------------------------------------------

  /**
   * The namespace is that of the session, if no other is named. An interrupt ends a read, and a request whose grant can be given
   * back. Any other command waits for its answer, and leaves the interrupt for the caller.
   */
  Map<String, Object> request(String operation, Map<String, ?> fields) {
    Pending pending = pendingOf(operation, fields);
    boolean isFinal = Undo.isFinal(pending);
    if (!isFinal && Thread.currentThread().isInterrupted()) throw aborted(pending);
    submit(pending);
    return isFinal ? join(pending) : await(pending);
  }

  /**
   * Does nothing if the client was closed: that has given back everything. A thread that was interrupted does not wait for the
   * answer, and its work was no failure.
   */
  void giveBack(String operation, Map<String, ?> fields) {
    try {
      Pending pending = pendingOf(operation, fields);
      submit(pending);
      await(pending);
    } catch (TrancaException error) {
      if (!Set.of("closed", "aborted").contains(error.code())) throw error;
    }
  }

  private Pending pendingOf(String operation, Map<String, ?> fields) {
    Map<String, Object> whole = new HashMap<>(fields);
    if (Contract.PROTOCOL.operation(operation).request.has("namespace")) {
      whole.putIfAbsent("namespace", terms.get("namespace"));
    }
    // Its deadline has passed. Only -1 is the protocol's wait without end.
    Object waitMs = whole.get("waitMs");
    if (waitMs instanceof Number && ((Number) waitMs).longValue() < -1) whole.put("waitMs", 0);
    return new Pending(operation, whole);
  }

  private void submit(Pending pending) {
    // The thread may not have run since this process stood still.
    if (number != 0 && remainingNs() == 0) post(this::isInTime);
    if (!post(() -> add(pending))) throw end.get();
  }

  private Map<String, Object> await(Pending pending) {
    try {
      return pending.answer.get();
    } catch (ExecutionException error) {
      throw causeOf(error);
    } catch (InterruptedException error) {
      post(() -> abandon(pending));
      Thread.currentThread().interrupt();
      throw aborted(pending);
    }
  }

  /** An interrupt does not end this wait. The end of the session does. */
  private static Map<String, Object> join(Pending pending) {
    try {
      return pending.answer.join();
    } catch (CompletionException error) {
      throw causeOf(error);
    }
  }

  /** The exception was made by another thread: this one's stack is what helps. */
  private static RuntimeException causeOf(Exception wrapper) {
    RuntimeException cause = (RuntimeException) wrapper.getCause();
    cause.setStackTrace(new Throwable().getStackTrace());
    return cause;
  }

  private static TrancaException aborted(Pending pending) {
    return new TrancaException("aborted", pending.operation.name + ": the thread was interrupted");
  }

  long number() {
    return number;
  }

  String leader() {
    return leader;
  }

  String cluster() {
    return cluster;
  }

  /** It was lost or closed. */
  boolean hasEnded() {
    return end != null;
  }

  boolean isLost() {
    return end != null && end.get() instanceof SessionLostException;
  }

  /** For how long the session is guaranteed if nothing more is heard. */
  long remainingNs() {
    Long proven = provenNs;
    if (proven == null || end != null) return 0;
    return Math.max(0, proven + ttlNs - marginNs - System.nanoTime());
  }

  void close() {
    boolean isOpen = post(() -> {
      if (isClosing) return;
      add(closing);
      isClosing = true;
    });
    try {
      // If two threads close it, both wait: the first one to go on would end the connection. So would a thread that was
      // interrupted, and the cluster would keep everything until the session's time is over: `join` waits all the same.
      if (isOpen) closing.answer.orTimeout(CLOSE_TIMEOUT_MS, TimeUnit.MILLISECONDS).join();
    } catch (CompletionException error) {
      // The session ends with its time to live.
    }
    finish(ClosedException::new);
  }

  /** False: the session has ended, and nobody takes anything from the inbox any more. */
  private boolean post(Runnable event) {
    synchronized (inbox) {
      if (end != null) return false;
      return inbox.add(event);
    }
  }

  /** False: it had ended before. */
  private boolean finish(Supplier<TrancaException> error) {
    synchronized (inbox) {
      if (end != null) return false;
      end = error;
      return inbox.add(() -> {});
    }
  }

  // -- the session's thread ------------------------------------------------------------------------------------

  private void run() {
    try {
      seek();
      while (end == null) {
        Runnable event = inbox.poll(nextDueNs() - System.nanoTime(), TimeUnit.NANOSECONDS);
        // First of all: what comes too late is not believed, whatever it grants.
        if (!isInTime()) break;
        if (event != null) event.run();
        if (end == null) tick();
      }
    } catch (RuntimeException | InterruptedException | Error error) {
      // A defect must not leave callers waiting for ever.
      finish(() -> new TrancaException("internal", "the client failed: " + error));
    } finally {
      if (search != null) search.stop();
      use(null);
      // Adds to the table what callers have asked for meanwhile.
      for (Runnable left = inbox.poll(); left != null; left = inbox.poll()) left.run();
      opened.answer.completeExceptionally(end.get());
      for (Pending pending : table.values()) pending.answer.completeExceptionally(end.get());
    }
  }

  private void tick() {
    long now = System.nanoTime();
    if (isBound) {
      busyUntilNs.forEach((id, until) -> {
        if (until <= now) unsent.add(id);
      });
      busyUntilNs.keySet().removeAll(unsent);
      if (!isProofAsked && now >= provenNs + ttlNs / 3) {
        // A read and not a ping: a leader that was deposed without knowing it answers pings, but no read.
        isProofAsked = true;
        add(new Pending("session.get", Map.of("session", number)));
      }
      List<Long> due = new ArrayList<>(unsent);
      unsent.clear();
      for (Long id : due) write(id);
    }
    watchSilence(now);
  }

  /** When there is something to do though nothing comes. */
  private long nextDueNs() {
    long due = provenNs == null ? openUntilNs : provenNs + ttlNs - marginNs;
    if (isBound && !isProofAsked) due = Math.min(due, provenNs + ttlNs / 3);
    if (line != null && awaitedNs != null && search == null) {
      due = Math.min(due, awaitedNs + (isPinged ? SILENCE_MAX_NS : SILENCE_PING_NS));
    }
    for (long until : busyUntilNs.values()) due = Math.min(due, until);
    return due;
  }

  private boolean isInTime() {
    if (provenNs == null && System.nanoTime() >= openUntilNs) {
      String said = search == null ? "a node was found, but it did not open the session" : search.describe();
      finish(() -> new UnreachableException("no leader was found (" + said + ")"));
    } else if (provenNs != null && remainingNs() == 0) {
      lose("the cluster has not answered for " + TimeUnit.NANOSECONDS.toMillis(ttlNs - marginNs) + " ms");
    }
    return end == null;
  }

  /** A leader that hangs still accepts connections and says nothing: the others are asked beside it. */
  private void watchSilence(long now) {
    if (line == null || awaitedNs == null) return;
    if (now - awaitedNs >= SILENCE_MAX_NS) {
      seek();
    } else if (now - awaitedNs >= SILENCE_PING_NS && !isPinged) {
      isPinged = true;
      line.send(Line.frame(List.of(Line.PING, 0)));
    }
  }

  private void seek() {
    if (search != null) return;
    search = new Search(members, dialing, cluster, failures, (source, found) -> {
      if (!post(() -> adopt(source, found))) found.close();
    });
  }

  /** A leader was found: the session goes there. */
  private void adopt(Search source, Line found) {
    // Another search: the leader that was silent has spoken meanwhile.
    if (source != search || end != null) {
      found.close();
      return;
    }
    search = null;
    use(found);
    leader = found.address;
    cluster = (String) found.welcome.get("cluster");
    learn(found.welcome);
    found.start(this);
    bind();
  }

  /** The connection from now on; the one before is closed. */
  private void use(Line next) {
    if (line != null) line.close();
    line = next;
    isBound = false;
    binding = null;
    isProofAsked = false;
    awaitedNs = null;
    isPinged = false;
    // Whatever is in the table is sent again on the next connection.
    busyUntilNs.clear();
  }

  /** After years all members that were given may have been replaced, and those that were named before as well. */
  private void learn(Map<String, Object> message) {
    Set<String> known = new LinkedHashSet<>(given);
    for (Object address : (List<?>) message.getOrDefault("members", List.of())) known.add((String) address);
    members.addAll(known);
    members.retainAll(known);
  }

  private void bind() {
    if (number == 0) {
      binding = opened;
    } else {
      List<Long> outstanding = new ArrayList<>();
      table.forEach((id, pending) -> {
        if (pending.operation.isCommand && pending.sentNs != null) outstanding.add(id);
      });
      binding = new Pending(
          "session.resume", Map.of("session", number, "key", terms.get("key"), "outstanding", outstanding));
      // The cluster forgets every answer that is not named here.
      acks = new ArrayList<>();
    }
    bindingId = ++lastId;
    send(binding, bindingId, List.of());
  }

  /** The connection is of no use any more: the leader is looked for. */
  private void drop() {
    failures++;
    use(null);
    if (end == null) seek();
  }

  private void add(Pending pending) {
    int most = Undo.ALWAYS_FIT.contains(pending.operation.name) ? OUTSTANDING_MAX * 3 / 2 : OUTSTANDING_MAX;
    if (isClosing) {
      pending.answer.completeExceptionally(new ClosedException());
    } else if (table.size() >= most) {
      String message = most + " requests wait for their answers";
      pending.answer.completeExceptionally(new TrancaException("outstandingExceeded", message));
    } else {
      table.put(++lastId, pending);
      unsent.add(lastId);
    }
  }

  private void write(long id) {
    Pending pending = table.get(id);
    if (pending == null) return;
    List<Long> known = acks;
    acks = new ArrayList<>();
    send(pending, id, known);
  }

  private void send(Pending pending, long id, List<Long> known) {
    pending.sentNs = System.nanoTime();
    if (awaitedNs == null) awaitedNs = pending.sentNs;
    line.send(pending.frame(id, known));
  }

  /** The caller goes. The request stays, so that what it grants can be given back. */
  private void abandon(Pending pending) {
    if (pending.answer.isDone()) {
      if (!pending.answer.isCompletedExceptionally()) undo(pending, pending.answer.join());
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
    for (Pending undone : Undo.of(pending.operation.name, pending.fields, result)) add(undone);
  }

  // -- what the node says --------------------------------------------------------------------------------------

  @Override
  public void onMessage(Line from, List<?> message) {
    post(() -> {
      if (from != line) return;
      try {
        hear(message);
      } catch (ClassCastException | NullPointerException | IndexOutOfBoundsException | IllegalArgumentException error) {
        // What came cannot be read.
        drop();
      }
    });
  }

  @Override
  public void onBroken(Line from) {
    post(() -> {
      if (from == line) drop();
    });
  }

  private void hear(List<?> message) {
    awaitedNs = null;
    isPinged = false;
    if (search != null) {
      search.stop();
      search = null;
    }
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
      if (id == bindingId) onBound(row);
      return;
    }
    Pending pending = table.get(id);
    if (pending == null) return;
    Map<String, Object> result = pending.operation.result.read(row);
    answered(id, pending);
    prove(pending);
    if (pending.isAbandoned) undo(pending, result);
    pending.answer.complete(result);
  }

  private void answered(long id, Pending pending) {
    table.remove(id);
    if (pending.operation.isCommand) acks.add(id);
    if (pending.operation.name.equals("session.get")) isProofAsked = false;
    takeovers = 0;
    failures = 0;
  }

  private void prove(Pending pending) {
    if (provenNs == null || pending.sentNs - provenNs > 0) provenNs = pending.sentNs;
  }

  private void onBound(List<?> row) {
    Map<String, Object> result = binding.operation.result.read(row);
    number = (Long) result.get("session");
    prove(binding);
    binding = null;
    isBound = true;
    unsent.clear();
    unsent.addAll(table.keySet());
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
      drop();
    } else if (cause.equals("staleGeneration")) {
      onTakeover();
    } else if (cause.equals("sessionUnknown") && isAboutThisSession(pending)) {
      lose("the cluster has no such session any more");
    } else if (cause.equals("busy")) {
      busyUntilNs.put(id, System.nanoTime() + BUSY_PAUSE_NS);
    } else if (cause.equals("staleRequest") && pending.reissues < REISSUES_MAX) {
      // It was never acknowledged and has no answer: so it was not done, and a later one was.
      pending.reissues++;
      table.remove(id);
      // The cancellation has named the old id.
      if (pending.isAbandoned && Undo.mayWait(pending)) return;
      table.put(++lastId, pending);
      unsent.add(lastId);
    } else {
      answered(id, pending);
      if (!Contract.PROTOCOL.nodeCauses.contains(cause)) prove(pending);
      pending.answer.completeExceptionally(new RefusedException(pending.operation.name, cause, detail));
    }
  }

  private boolean isAboutThisSession(Pending pending) {
    Object asked = pending.fields.get("session");
    return asked == null || ((Number) asked).longValue() == number;
  }

  private void onBindRefusal(String cause, Map<String, Object> detail) {
    if (MOVED.contains(cause) || cause.equals("busy")) drop();
    else if (cause.equals("sessionUnknown")) lose("the cluster has no such session any more");
    else if (number == 0) finish(() -> new RefusedException("session.open", cause, detail));
    else lose("the session could not be resumed: " + cause);
  }

  private void onEvent(long code, List<?> row) {
    Contract.Event kind = Contract.PROTOCOL.events.get(code);
    if (kind == null) return;
    Map<String, Object> event = kind.row.read(row);
    switch (kind.name) {
      case "members":
        learn(event);
        break;
      case "draining":
        drop();
        break;
      case "leader":
        if (!line.welcome.get("node").equals(event.get("node"))) drop();
        break;
      case "sessionLost":
        if (!event.get("session").equals(number)) break;
        if ("resumed".equals(event.get("reason"))) onTakeover();
        else lose("the cluster has ended the session");
        break;
      default:
    }
  }

  private void onTakeover() {
    takeovers++;
    if (takeovers > TAKEOVERS_MAX) lose("another connection keeps taking this session over");
    else drop();
  }

  private void lose(String reason) {
    if (isClosing) {
      finish(ClosedException::new);
    } else if (finish(() -> new SessionLostException(reason)) && onLost != null) {
      Threads.start("tranca-lost", () -> onLost.accept(new SessionLostException(reason)));
    }
  }
}
