package tranca;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The confirmations of numbers for which no caller waits. Each one waits for the session's next request, so that it
 * needs no Raft entry of its own. A draw from the same counter carries it. Any other request, such as the release of a
 * lock, leaves in one write with it. If this process dies first, the table `tranca_numbers` still records the commit.
 *
 * <p>The session itself never sees the delay: its other commands leave after the confirmations, and its reads wait
 * for their answers.
 *
 * <p>Only the session's thread uses this class, but any thread may call {@link #admit}.
 */
final class Confirmations {
  /** The longest time for which a confirmation waits for the session's next request. */
  static final long WAIT_NS = TimeUnit.MILLISECONDS.toNanos(100);
  /** How long a program that ends without `close` waits for its confirmations. */
  private static final long EXIT_MS = 2_000;
  private static final int OPEN_MAX = Contract.PROTOCOL.limit("confirmationsMax");

  private final Consumer<Pending> enter;
  private final LongSupplier clock;
  private final Set<Pending> open = ConcurrentHashMap.newKeySet();
  /** The confirmations that are held back, oldest first, each with the time at which it is sent alone. */
  private final Map<Pending, Long> waiting = new LinkedHashMap<>();
  /** For each unanswered draw, the confirmations that are attached to it. */
  private final Map<Pending, List<Pending>> carried = new LinkedHashMap<>();
  /** The confirmations that were sent as separate requests and have no answer yet. */
  private final Set<Pending> sent = ConcurrentHashMap.newKeySet();
  /** The reads that are held back. Each has a future that completes when all earlier confirmations are answered. */
  private final Deque<Map.Entry<Pending, CompletableFuture<Void>>> reads = new ArrayDeque<>();
  private volatile long committedNs;
  /** True if the last draw came soon after a commit. Another draw is then likely soon, so confirmations wait for it. */
  private volatile boolean isBusy;
  private final ExitHook exitHook =
      new ExitHook(() -> answersOf(open).orTimeout(EXIT_MS, TimeUnit.MILLISECONDS).exceptionally(any -> null).join());

  /** @param enter adds a request to the session's table, from which it is sent */
  Confirmations(Consumer<Pending> enter, LongSupplier clock) {
    this.enter = enter;
    this.clock = clock;
    committedNs = clock.getAsLong() - WAIT_NS;
  }

  /**
   * Returns a confirmation that may wait for the session's next request. Returns null if no such request is expected,
   * or if too many confirmations are open. The caller must then confirm the number itself.
   *
   * @param isInsideLock true if the caller holds a lock of this session, so that its release is expected
   */
  Pending admit(Map<String, Object> fields, boolean isInsideLock) {
    committedNs = clock.getAsLong();
    if (!(isBusy || isInsideLock) || open.size() >= OPEN_MAX) return null;
    Pending confirmation = new Pending("sequence.confirm", fields);
    open.add(confirmation);
    confirmation.answer.whenComplete((result, error) -> open.remove(confirmation));
    return confirmation;
  }

  /**
   * Takes any request of the session. Holds back a confirmation from {@link #admit}, and a read that must follow
   * confirmations. Passes all other requests on at once.
   */
  void accept(Pending pending) {
    if (open.contains(pending)) {
      exitHook.add();
      waiting.put(pending, clock.getAsLong() + WAIT_NS);
      return;
    }
    if (pending.operation.name.equals("sequence.reserve") && pending.fields.get("database") != null) {
      load(pending);
      enter.accept(pending);
      return;
    }
    // Confirmations that a draw already carries are sent too, because that draw may be refused. A duplicate
    // confirmation is harmless.
    for (List<Pending> ofDraw : carried.values()) send(ofDraw);
    if (!waiting.isEmpty()) send(new ArrayList<>(waiting.keySet()));
    if (pending.operation.isCommand || sent.isEmpty()) enter.accept(pending);
    else reads.add(Map.entry(pending, answersOf(sent)));
  }

  /** Completes the confirmations whose draws were answered, and sends the confirmations and reads that are due. */
  void advance() {
    if (!carried.isEmpty()) carried.entrySet().removeIf(one -> land(one.getKey(), one.getValue()));
    while (untilDueNs() <= 0) send(List.of(waiting.keySet().iterator().next()));
    while (!reads.isEmpty() && reads.peek().getValue().isDone()) enter.accept(reads.remove().getKey());
  }

  /** Returns the time until the oldest waiting confirmation is due, or Long.MAX_VALUE. */
  long untilDueNs() {
    return waiting.isEmpty() ? Long.MAX_VALUE : waiting.values().iterator().next() - clock.getAsLong();
  }

  /** Fails all open confirmations and waiting reads, because the session has ended. */
  void end(TrancaException error) {
    for (Pending confirmation : open) confirmation.answer.completeExceptionally(error);
    for (Map.Entry<Pending, ?> read : reads) read.getKey().answer.completeExceptionally(error);
    exitHook.remove();
  }

  private void load(Pending draw) {
    boolean isSoon = clock.getAsLong() - committedNs < WAIT_NS;
    if (isSoon) exitHook.add();
    isBusy = isSoon;
    if (waiting.isEmpty() || draw.fields.get("confirm") != null) return;
    List<Pending> taken = new ArrayList<>();
    List<Object> confirm = new ArrayList<>();
    for (Pending one : waiting.keySet()) {
      if (taken.size() == OPEN_MAX || !isSameCounter(one.fields, draw.fields)) continue;
      taken.add(one);
      confirm.add(Map.of("value", one.fields.get("value"), "id", one.fields.get("id")));
    }
    if (taken.isEmpty()) return;
    taken.forEach(waiting::remove);
    carried.put(draw, taken);
    Map<String, Object> loaded = new HashMap<>(draw.fields);
    loaded.put("confirm", confirm);
    draw.write(loaded);
  }

  /**
   * Completes the confirmations that a draw has carried, or sends them again if it did not confirm them all. Returns
   * false if the draw has no answer yet.
   */
  private boolean land(Pending draw, List<Pending> taken) {
    if (!draw.answer.isDone()) return false;
    boolean isGranted = !draw.answer.isCompletedExceptionally();
    Long confirmed = isGranted ? (Long) draw.answer.join().get("confirmed") : null;
    if (confirmed == null || confirmed != taken.size()) send(taken);
    else for (Pending one : taken) one.answer.complete(Map.of("value", one.fields.get("value")));
    return true;
  }

  private void send(List<Pending> confirmations) {
    for (Pending one : confirmations) {
      waiting.remove(one);
      if (one.answer.isDone() || !sent.add(one)) continue;
      one.answer.whenComplete((result, error) -> sent.remove(one));
      enter.accept(one);
    }
  }

  private static CompletableFuture<Void> answersOf(Set<Pending> confirmations) {
    return CompletableFuture.allOf(confirmations.stream().map(one -> one.answer).toArray(CompletableFuture<?>[]::new));
  }

  /**
   * Returns true if the draw probably uses the confirmation's counter. A draw without a period may turn out to be in a
   * newer period. It then confirms nothing, and the confirmation is sent alone.
   */
  private static boolean isSameCounter(Map<String, Object> confirmation, Map<String, Object> draw) {
    Map<String, Object> had = Fields.of(confirmation.get("scope"));
    Map<String, Object> asked = draw.get("scope") == null ? Map.of() : Fields.of(draw.get("scope"));
    return confirmation.get("name").equals(draw.get("name"))
        && Objects.equals(had.get("company"), asked.get("company"))
        && Objects.equals(had.get("branch"), asked.get("branch"))
        && (asked.get("period") == null || asked.get("period").equals(had.get("period")));
  }
}
