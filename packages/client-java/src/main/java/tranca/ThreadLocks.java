package tranca;

import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the mutexes, non-reentrant locks and locks of `withLock` that each thread holds. The cluster knows only owners, and
 * several threads may share one owner. So each lock request lists the locks that its thread holds. With that list, the
 * cluster can tell a deadlock from two threads that each take one lock.
 */
final class ThreadLocks {
  private static final int WITHIN_MAX = 64;
  private static final int INSIDE_MAX = 1_000;
  /**
   * An upper bound on the bytes that a lock name needs in a request besides its text: the MessagePack headers and the lock
   * mode.
   */
  private static final int NAME_OVERHEAD = 8;
  /** The bytes of a lock request that may be filled with names. The other fields fit into the rest of a frame. */
  private static final int NAMES_SIZE_MAX = 780_000;
  /** The innermost lock is the last. Weak, so that a thread of a pool keeps no class of an application that was undeployed. */
  private static final ThreadLocal<List<WeakReference<Holding>>> TAKEN = new ThreadLocal<>();

  private ThreadLocks() {}

  static void remember(Holding holding, String... names) {
    holding.grantedNames = List.of(names);
    if (TAKEN.get() == null) TAKEN.set(new ArrayList<>());
    List<WeakReference<Holding>> taken = TAKEN.get();
    taken.removeIf(one -> !isHeld(one.get()));
    if (taken.size() == WITHIN_MAX) taken.remove(0);
    taken.add(new WeakReference<>(holding));
  }

  /** The field `within` of a request of this thread. */
  static List<Long> tokensOf(Session session, String owner) {
    List<WeakReference<Holding>> taken = TAKEN.get();
    if (taken == null) return List.of();
    List<Long> tokens = new ArrayList<>();
    for (WeakReference<Holding> one : taken) {
      Holding holding = one.get();
      if (!isHeld(holding) || holding.isSharedByThreads) continue;
      if (holding.session == session && holding.owner.equals(owner)) tokens.add(holding.token);
    }
    return tokens;
  }

  /**
   * Returns the field `inside` of a lock request: the names that this thread holds through any owner of the session, innermost first.
   * The list is cut short where it would make the request too large.
   *
   * @param asked the names that the request asks for
   */
  static List<String> namesOf(Session session, String... asked) {
    List<WeakReference<Holding>> taken = TAKEN.get();
    List<String> names = new ArrayList<>();
    if (taken == null) return names;
    int size = 0;
    for (String name : asked) size += sizeOf(name);
    for (int at = taken.size() - 1; at >= 0; at--) {
      Holding holding = taken.get(at).get();
      if (!isHeld(holding) || holding.session != session) continue;
      for (String name : holding.grantedNames) {
        size += sizeOf(name);
        if (names.size() == INSIDE_MAX || size > NAMES_SIZE_MAX) return names;
        names.add(name);
      }
    }
    return names;
  }

  private static int sizeOf(String name) {
    return name.getBytes(StandardCharsets.UTF_8).length + NAME_OVERHEAD;
  }

  private static boolean isHeld(Holding holding) {
    return holding != null && holding.isHeld();
  }
}
