package tranca;

import java.util.concurrent.CompletionStage;

/** The lock that `withLock` passes to its work. It is lost with any one of its names. Only `withLock` itself releases it. */
public final class LockView implements Holdable {
  final Lock lock;

  LockView(Lock lock) {
    this.lock = lock;
  }

  /** Returns the fencing token: store it with the protected data, and refuse smaller tokens there. A call without names has 0. */
  public long token() {
    return lock.token();
  }

  @Override
  public boolean isHeld() {
    return lock.isHeld();
  }

  @Override
  public CompletionStage<String> whenLost() {
    return lock.whenLost();
  }

  @Override
  public String lossReason() {
    return lock.lossReason();
  }
}
