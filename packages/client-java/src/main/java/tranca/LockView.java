package tranca;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The argument that `withLock` passes to its callback. It represents all locks of that call, and counts as lost as soon as
 * one of them is lost.
 */
public final class LockView implements Holdable {
  final List<Lock> locks;

  LockView(List<Lock> locks) {
    this.locks = List.copyOf(locks);
  }

  /** Returns the fencing token: store it with the protected data, and refuse smaller tokens there. A call without names has 0. */
  public long token() {
    return locks.stream().mapToLong(Lock::token).max().orElse(0);
  }

  @Override
  public boolean isHeld() {
    return locks.stream().allMatch(Lock::isHeld);
  }

  @Override
  public CompletionStage<String> whenLost() {
    CompletableFuture<String> lost = new CompletableFuture<>();
    for (Lock lock : locks) lock.whenLost().thenAccept(lost::complete);
    return lost.minimalCompletionStage();
  }

  @Override
  public String lossReason() {
    return locks.stream().map(Lock::lossReason).filter(Objects::nonNull).findFirst().orElse(null);
  }

  /** Throws if one of the locks was lost: the error with which the session has ended, or else the refusal `notHolder`. */
  void mustNotBeLost() {
    for (Lock lock : locks) {
      String reason = lock.lossReason();
      if (reason == null) continue;
      if (lock.session.hasEnded()) throw lock.session.endError();
      throw new RefusedException("lock.acquire", "notHolder", Map.of("reason", reason));
    }
  }
}
