package tranca;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/** A lock on one or several names that were taken together. It counts as lost as soon as one of its names is lost. */
public final class Lock extends Held {
  /** The names that the cluster has granted to this call. Without any, the lock has no session, and sends no request. */
  final Set<String> ownNames;
  /** The enclosing locks whose names this call uses without asking the cluster. */
  final List<Lock> borrowed;
  /** True until the program closes this lock, even if it is lost. */
  volatile boolean isOpen = true;
  volatile boolean isExclusive;
  private final Caller caller;
  /** The enclosing locks that this call is proven to be part of. */
  private volatile List<Lock> parents;
  /** The number of locks that use this lock's grant: this one, and those that have borrowed it. The last one releases it. */
  private final AtomicInteger users = new AtomicInteger(1);

  Lock(Caller caller, Holding holding, List<String> names, String mode, Map<String, Object> result, List<Lock> parents, List<Lock> borrowed) {
    super(holding.session, holding, "lock.release", Map.of("owner", holding.owner, "names", names, "token", holding.token), result);
    fields.put("mode", mode);
    this.caller = caller;
    this.ownNames = new LinkedHashSet<>(names);
    this.isExclusive = mode.equals("exclusive");
    this.parents = parents;
    this.borrowed = borrowed;
  }

  @Override
  public long token() {
    return used().stream().mapToLong(lock -> lock.holding.token).max().orElseThrow();
  }

  @Override
  public boolean isHeld() {
    return isOpen && used().stream().allMatch(lock -> lock.holding.isHeld());
  }

  @Override
  public CompletionStage<String> whenLost() {
    if (borrowed.isEmpty()) return super.whenLost();
    CompletableFuture<String> lost = new CompletableFuture<>();
    for (Lock lock : used()) lock.holding.whenLost().thenAccept(lost::complete);
    return lost.minimalCompletionStage();
  }

  @Override
  public String lossReason() {
    return used().stream().map(lock -> lock.holding.lossReason()).filter(Objects::nonNull).findFirst().orElse(null);
  }

  /**
   * Turns the exclusive lock into a shared one, without releasing it in between. A re-entrant name stays exclusive
   * while its owner has another exclusive lock on it. Names of an enclosing lock do not change.
   *
   * @throws TrancaException `invalid` while a call within this lock uses its names
   */
  public void downgrade() {
    if (session == null) return;
    // The grants of one owner may share a token, so each request names the mode that this grant has now.
    closing.lock();
    try {
      if (!isOpen) throw new RefusedException("lock.downgrade", "notHolder", Map.of("name", ownNames.iterator().next()));
      // Clear the flag before counting the users. A call that borrows the lock meanwhile is then either counted, or
      // finds it shared.
      isExclusive = false;
      if (users.get() > 1) {
        isExclusive = fields.get("mode").equals("exclusive");
        throw new TrancaException("invalid", "lock.downgrade: a call within this lock still uses its names: wait for that call first");
      }
      request("lock.downgrade");
      fields.put("mode", "shared");
    } finally {
      closing.unlock();
    }
  }

  /** Returns true if this lock was taken through `other`, or through a connector and its session. */
  boolean isOf(Caller other) {
    return caller == other || caller.current() == other.current();
  }

  /** Returns the locks that this one has borrowed, and then this one. */
  List<Lock> used() {
    List<Lock> used = new ArrayList<>(borrowed);
    used.add(this);
    return used;
  }

  /** Adds the locks that stay held while a call runs within this one, with the innermost last. */
  void addProvenTo(Set<Lock> proven) {
    if (!isOpen || proven.contains(this)) return;
    for (Lock parent : parents) parent.addProvenTo(proven);
    proven.addAll(used());
  }

  /** Adds a user of this lock's grant. Returns false if the last user has already released the grant. */
  boolean lend() {
    return users.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
  }

  /** Throws if this lock's own grant was lost: the error with which the session has ended, or else the refusal `notHolder`. */
  void mustNotBeLost() {
    String reason = holding.lossReason();
    if (reason == null) return;
    throw session.hasEnded() ? session.endError() : new RefusedException("lock.acquire", "notHolder", Map.of("reason", reason));
  }

  /** Throws if one of these blocks is still running although its lock is no longer certain to be held. */
  static void mustAllowCommit(List<Lock> blocks) {
    for (Lock block : blocks) {
      for (Lock lock : block.used()) {
        // `isOpen` is read last, so that a block that ends normally at this moment fails nothing.
        if (lock.session == null || lock.holding.isHeld() || !block.isOpen) continue;
        String name = lock.ownNames.iterator().next();
        String reason = Objects.requireNonNullElse(lock.holding.lossReason(), "unknown");
        throw new RefusedException(Mistake.of("lockLost", name), Map.of("name", name, "reason", reason));
      }
    }
  }

  @Override
  void giveBack() {
    // If `close` is repeated after an error, the first call has already reduced the counts of users.
    int uses = isOpen ? 1 : 0;
    isOpen = false;
    parents = List.of();
    TrancaException failure = leave(used(), uses);
    if (failure != null) throw failure;
  }

  /**
   * Subtracts `uses` from each lock's count of users, and releases the grants without users. Returns the first error,
   * or null.
   */
  static TrancaException leave(List<Lock> locks, int uses) {
    TrancaException failure = null;
    for (Lock lock : locks) {
      try {
        if (lock.users.addAndGet(-uses) > 0) lock.mustNotBeLost();
        else if (lock.session == null) lock.holding.giveBack();
        else if (!lock.holding.isGivenBack()) lock.releaseGrant();
      } catch (TrancaException error) {
        if (failure == null) failure = error;
      }
    }
    return failure;
  }

  private void releaseGrant() {
    try {
      super.giveBack();
    } catch (RefusedException refusal) {
      // The cluster releases all names or none. So if one name was lost, release the others one by one.
      if (refusal.code().equals("notHolder") && ownNames.size() > 1) ownNames.forEach(this::giveBackIfHeld);
      throw refusal;
    }
  }

  private void giveBackIfHeld(String name) {
    Map<String, Object> one = new HashMap<>(fields);
    one.put("names", List.of(name));
    try {
      session.giveBack(session.pendingOf("lock.release", one));
    } catch (RefusedException refusal) {
      // This name was lost, so there is nothing to release.
    }
  }
}
