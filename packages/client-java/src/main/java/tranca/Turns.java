package tranca;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * The queues of locks that are not re-entrant. The cluster lets an owner enter its own lock again, so the threads of one owner
 * wait here: first come, first served. Only the session's thread changes it.
 */
final class Turns {
  private static final int OF_OWNER_MAX = 10_000;
  /**
   * Lock calls of one owner wait in a queue in the client. A call whose thread already holds locks checks once per second
   * whether it may skip ahead. After this many checks in which the queue has not moved, the call may skip even an older call
   * that asks for several locks at once.
   */
  private static final int STILL_CHECKS_MAX = 3;
  private static final String OWN_LOCK =
      ": the same owner holds or awaits this lock, in this thread or another, and one of the calls is not re-entrant";

  /**
   * ALONE waits for all threads of its owner, and they all wait for it. REENTRANT waits only for ALONE. CHAIN waits like ALONE, but
   * lets REENTRANT in: the document of a chain may take the chain's lock again.
   */
  enum Form { REENTRANT, ALONE, CHAIN }

  /** One call, from its beginning until the cluster has answered it. */
  static final class Turn {
    final String owner;
    final List<String> names;
    final Form form;
    final boolean mayWait;
    /** The tokens of the locks that its thread holds. */
    final List<Long> within;
    /**
     * True if the calling thread already holds a lock in this session, under any owner. Only mutexes, non-reentrant locks and
     * locks of `withLock` count, because {@link ThreadLocks} tracks only those.
     */
    final boolean holdsLocks;
    /**
     * True if this lock call's latest request was in flight at the same time as another request of the same owner for one of
     * the same locks.
     */
    volatile boolean hasRival;
    /** Completes when the request may be sent. */
    volatile CompletableFuture<Map<String, Object>> ready;
    /** What a refusal says; null: it has not had to wait. */
    volatile Map<String, Object> obstacle;
    /**
     * The number of older lock calls of the same owner that were queued when {@link Turns#overtake} last checked this call.
     */
    private int olderCount = -1;
    /**
     * How many times in a row {@link Turns#overtake} has found the same number of older lock calls queued ahead of this one.
     */
    private int stillChecks;

    Turn(String owner, List<String> names, Form form, boolean mayWait, List<Long> within, boolean holdsLocks) {
      this.owner = owner;
      this.names = names;
      this.form = form;
      this.mayWait = mayWait;
      this.within = within;
      this.holdsLocks = holdsLocks;
    }

    boolean isSent() {
      return ready.isDone() && !ready.isCompletedExceptionally();
    }

    RefusedException refusal(String cause) {
      String hint = obstacle != null && !cause.equals("canceled") ? OWN_LOCK : "";
      return new RefusedException("lock.acquire", cause, obstacle != null ? obstacle : detail(names.get(0), 0), hint);
    }
  }

  private final Map<String, Set<Turn>> owners = new HashMap<>();
  /** The grants that an owner has of a name. */
  private final BiFunction<String, String, List<Holding>> grants;
  /** Each is an owner and a name. */
  private final Set<List<String>> heldAlone = ConcurrentHashMap.newKeySet();

  Turns(BiFunction<String, String, List<Holding>> grants) {
    this.grants = grants;
  }

  /** Any thread may ask. */
  boolean isHeldAlone(String owner, String name) {
    return heldAlone.contains(List.of(owner, name));
  }

  void setHeldAlone(String owner, String name, boolean isSo) {
    if (isSo) heldAlone.add(List.of(owner, name));
    else heldAlone.remove(List.of(owner, name));
  }

  /** A turn that enters again keeps its place. */
  void enter(Turn turn, CompletableFuture<Map<String, Object>> ready) {
    turn.ready = ready;
    turn.hasRival = false;
    Set<Turn> queue = owners.computeIfAbsent(turn.owner, any -> new LinkedHashSet<>());
    if (queue.size() >= OF_OWNER_MAX && !queue.contains(turn)) ready.completeExceptionally(turn.refusal("queueFull"));
    else queue.add(turn);
    advance(turn.owner);
  }

  void leave(Turn turn) {
    owners.computeIfPresent(turn.owner, (owner, queue) -> queue.remove(turn) && queue.isEmpty() ? null : queue);
    advance(turn.owner);
  }

  void advance(String owner) {
    if (!owners.containsKey(owner)) return;
    Set<String> asked = new HashSet<>();
    Set<String> askedAlone = new HashSet<>();
    Map<String, Long> waiting = new HashMap<>();
    for (Turn turn : owners.get(owner)) {
      if (turn.ready.isCompletedExceptionally()) continue;
      // A re-entrant call passes those that wait for a re-entrant holder: it may be that holder's own call.
      Predicate<String> isBusy = turn.form == Form.REENTRANT
          ? name -> isHeld(owner, name) ? isHeldAlone(owner, name) : askedAlone.contains(name)
          : name -> asked.contains(name) || isHeld(owner, name);
      String busy = turn.ready.isDone() ? null : turn.names.stream().filter(isBusy).findFirst().orElse(null);
      if (busy == null) {
        turn.ready.complete(Map.of());
      } else {
        turn.obstacle = detail(busy, waiting.merge(busy, 1L, Long::sum) - 1);
        if (!turn.mayWait) turn.ready.completeExceptionally(turn.refusal("held"));
      }
      if (turn.ready.isCompletedExceptionally()) continue;
      asked.addAll(turn.names);
      if (turn.form == Form.ALONE) askedAlone.addAll(turn.names);
    }
    if (!waiting.isEmpty()) pass(owner);
    markRivals(owner);
  }

  /**
   * Lets a lock call in the client's local queue send its request ahead of older calls, unless its owner must first release one
   * of the requested locks. The older calls may be waiting in the cluster for a lock that the calling thread holds, and only the
   * cluster can resolve that.
   *
   * <p>The call still waits behind an older, unsent call for several locks that include a requested one, until the number of
   * older calls has stayed the same for `STILL_CHECKS_MAX` checks.
   */
  void overtake(Turn turn) {
    if (turn.ready.isDone()) return;
    Set<String> names = new HashSet<>(turn.names);
    int olderCount = 0;
    boolean isBehindList = false;
    for (Turn older : owners.get(turn.owner)) {
      if (older == turn) break;
      olderCount++;
      isBehindList |= !older.ready.isDone() && older.names.size() > 1 && older.names.stream().anyMatch(names::contains);
    }
    turn.stillChecks = olderCount == turn.olderCount ? turn.stillChecks + 1 : 0;
    turn.olderCount = olderCount;
    if ((isBehindList && turn.stillChecks < STILL_CHECKS_MAX) || !blockersOf(turn).isEmpty()) return;
    turn.ready.complete(Map.of());
    markRivals(turn.owner);
  }

  private void markRivals(String owner) {
    if (owners.get(owner).size() == 1) return;
    Map<String, Turn> sentByName = new HashMap<>();
    for (Turn turn : owners.get(owner)) {
      if (!turn.isSent()) continue;
      for (String name : turn.names) {
        Turn rival = sentByName.put(name, turn);
        if (rival == null) continue;
        rival.hasRival = true;
        turn.hasRival = true;
      }
    }
  }

  /**
   * Returns the locks that block the queued lock call `turn`, and that its own owner holds (for example, in another thread).
   */
  private List<Holding> blockersOf(Turn turn) {
    List<Holding> holders = new ArrayList<>();
    for (String name : turn.names) holders.addAll(grants.apply(turn.owner, name));
    if (turn.form == Form.REENTRANT) holders.removeIf(one -> !one.isAlone);
    return holders;
  }

  /** A thread whose lock keeps a call waiting passes the calls that wait here. Otherwise its place could cause a deadlock. */
  private void pass(String owner) {
    Set<String> sent = new HashSet<>();
    Set<Holding> awaited = new HashSet<>();
    List<Turn> free = new ArrayList<>();
    for (Turn turn : owners.get(owner)) {
      if (turn.ready.isDone()) {
        if (turn.isSent()) sent.addAll(turn.names);
        continue;
      }
      List<Holding> holders = blockersOf(turn);
      if (holders.isEmpty()) free.add(turn);
      awaited.addAll(holders);
    }
    for (Turn turn : free) {
      if (turn.names.stream().anyMatch(sent::contains)) continue;
      if (awaited.stream().allMatch(one -> one.isAlone && !turn.within.contains(one.token))) continue;
      sent.addAll(turn.names);
      turn.ready.complete(Map.of());
    }
  }

  private boolean isHeld(String owner, String name) {
    return !grants.apply(owner, name).isEmpty();
  }

  /** The owner has ended. */
  void refuseAll(String owner) {
    if (owners.containsKey(owner)) owners.remove(owner).forEach(turn -> turn.ready.completeExceptionally(turn.refusal("canceled")));
  }

  void failAll(RuntimeException error) {
    owners.values().forEach(queue -> queue.forEach(turn -> turn.ready.completeExceptionally(error)));
    owners.clear();
  }

  private static Map<String, Object> detail(String name, long queued) {
    return Map.of("name", name, "holders", List.of(), "queued", queued);
  }
}
