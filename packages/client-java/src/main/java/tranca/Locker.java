package tranca;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Takes the locks of one owner. A call borrows the names of the locks that it is proven to be inside, and asks the cluster for the rest. */
final class Locker {
  /**
   * The holder of a lock. With CALL, each call is a separate holder. ONLY_CALL is the same for an owner that exists for
   * one call, and so has no other locks. With OWNER, the owner is the holder, so the lock is re-entrant.
   */
  enum Holder { CALL, ONLY_CALL, OWNER }

  private static final String CURES =
      "SELECT ... FOR UPDATE, or use guardsRows(false) of LockRequest if the lock guards no rows of this transaction";

  private final Caller caller;
  private final String owner;
  private final Holder holder;
  /**
   * The field `lease` for a {@link UserLease#save}, or null. Only the cluster can check the lease, so a save never
   * borrows a name.
   */
  private final Map<String, Object> lease;

  Locker(Caller caller, String owner, Holder holder) {
    this(caller, owner, holder, null);
  }

  Locker(Caller caller, String owner, Holder holder, Map<String, Object> lease) {
    this.lease = lease;
    this.caller = caller;
    this.owner = owner;
    this.holder = holder;
  }

  /** Runs `work` while holding the lock, and always releases the lock afterwards. */
  <T, E extends Exception> T runBlock(LockRequest request, Connector.LockedWork<T, E> work) throws E {
    Enclosing.Kind kind = request.isDetached ? Enclosing.Kind.DETACHED_BLOCK : Enclosing.Kind.BLOCK;
    try (Lock lock = take(request, true, Wait.INTERRUPTIBLE); Enclosing block = new Enclosing(kind, lock)) {
      // A borrowed name may have been lost while this call waited for its other names.
      lock.borrowed.forEach(Lock::mustNotBeLost);
      return work.run(new LockView(lock));
    }
  }

  /**
   * Takes the names of a request. `isBlock` is true for `withLock`, and false for a lock that the program releases
   * itself.
   */
  Lock take(LockRequest request, boolean isBlock, Wait patience) {
    List<Lock> parents = parentsOf(request, isBlock);
    Set<Lock> proven = new LinkedHashSet<>();
    for (Lock parent : parents) parent.addProvenTo(proven);
    proven.forEach(Lock::mustNotBeLost);
    List<Lock> borrowed = new ArrayList<>();
    try {
      List<String> fresh = new ArrayList<>(request.names);
      if (!proven.isEmpty() && lease == null) fresh.removeIf(name -> borrow(name, request, proven, borrowed));
      boolean mayGuardRows = isBlock && request.guardsRows && !fresh.isEmpty();
      if (mayGuardRows && (Enclosing.isInTransaction() || Spring.isInTransaction())) throw Mistake.of("lockInTransaction", CURES);
      Holding holding = new Holding(fresh.isEmpty() ? null : caller.live(patience), "lock", owner, fresh);
      holding.isOfCall = holder != Holder.OWNER;
      Map<String, Object> result = fresh.isEmpty() ? Map.of() : acquire(holding, request, isBlock, proven, patience);
      return new Lock(caller, holding, fresh, request.mode, result, parents, borrowed);
    } catch (RuntimeException error) {
      TrancaException failure = Lock.leave(borrowed, 1);
      if (failure != null && failure != error) error.addSuppressed(failure);
      throw error;
    }
  }

  /** Returns the locks that prove the call's nesting: the innermost block of this thread, and the lock that the call has passed. */
  private List<Lock> parentsOf(LockRequest request, boolean isBlock) {
    List<Lock> parents = new ArrayList<>();
    if (isBlock && !request.isDetached) {
      Enclosing.provenBlocks().stream().filter(lock -> lock.isOf(caller)).reduce((outer, inner) -> inner).ifPresent(parents::add);
    }
    if (request.within == null) return parents;
    if (request.within.isOpen && !request.within.isOf(caller)) {
      throw new TrancaException("invalid", "within: a lock of another client, expected one of the same connector or session");
    }
    parents.add(request.within);
    return parents;
  }

  /** Adds the innermost proven lock that has the name to `borrowed`. Returns false if the cluster must grant the name. */
  private boolean borrow(String name, LockRequest request, Set<Lock> proven, List<Lock> borrowed) {
    Lock lender = proven.stream().filter(lock -> lock.ownNames.contains(name)).reduce((outer, inner) -> inner).orElse(null);
    if (lender == null) return false;
    if (!borrowed.contains(lender)) {
      if (!lender.lend()) return false;
      borrowed.add(lender);
    }
    if (request.mode.equals("shared") || lender.isExclusive) return true;
    // The cluster can upgrade a name that both calls hold re-entrantly.
    if (holder == Holder.OWNER && request.within == null && !lender.holding.isOfCall && lender.holding.owner.equals(owner)) return false;
    Map<String, Object> detail = Map.of("name", name, "holders", List.of());
    throw new RefusedException("lock.acquire", "upgrade", detail, ": the enclosing lock has this name in shared mode");
  }

  private Map<String, Object> acquire(Holding holding, LockRequest request, boolean isBlock, Set<Lock> proven, Wait patience) {
    Session live = holding.session;
    // A proven lock may have ended with its session while this call waited for a session.
    proven.forEach(Lock::mustNotBeLost);
    List<Object> locks = new ArrayList<>();
    for (String name : holding.names) locks.add(Map.of("name", name, "mode", request.mode));
    Map<String, Object> asked = new HashMap<>(Map.of("owner", owner, "locks", locks, "waitMs", Owner.msOf(request.waitLimit)));
    if (holding.isOfCall) asked.put("call", isBlock ? "block" : "handle");
    if (lease != null) asked.put("lease", lease);
    List<Lock> hinted = request.isDetached ? List.of() : Enclosing.blocks();
    // The mutexes and hidden blocks of this thread lend no names, but they certainly stay held while the thread waits.
    List<Lock> certain = Enclosing.locksOfThread();
    certain.removeAll(hinted);
    certain.addAll(proven);
    List<Long> proofs = tokensOf(certain, live);
    List<Long> hints = tokensOf(hinted, live);
    hints.removeAll(proofs);
    if (!proofs.isEmpty()) asked.put("proofs", proofs);
    // The field is sent even if it is empty, because its presence makes the cluster treat the owner's other locks as
    // hints.
    if (!hints.isEmpty() || (holder != Holder.ONLY_CALL && !request.isDetached)) asked.put("hints", hints);
    return live.request(live.pendingOf("lock.acquire", asked).granting(holding), patience);
  }

  /** Returns the tokens of the grants that these locks use in this session. The innermost ones stay if there are too many. */
  private static List<Long> tokensOf(List<Lock> locks, Session session) {
    Set<Long> tokens = new LinkedHashSet<>();
    for (Lock lock : locks) lock.used().stream().filter(used -> used.session == session).forEach(used -> tokens.add(used.holding.token));
    return new ArrayList<>(tokens).subList(Math.max(0, tokens.size() - Tuning.WITHIN_MAX), tokens.size());
  }
}
