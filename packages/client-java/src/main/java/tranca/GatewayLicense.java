package tranca;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/** A license from the emergency gateway. It belongs to the session at the gateway, so it has no {@link Session}. */
final class GatewayLicense extends License {
  private static final String GIVEN_BACK = "";

  private final GatewaySession gateway;
  /** How the license has ended: {@link #GIVEN_BACK} or the reason for its loss. Null while it is held. */
  private final AtomicReference<String> end = new AtomicReference<>();
  private final CompletableFuture<String> lost = new CompletableFuture<>();

  GatewayLicense(GatewaySession gateway, Map<String, Object> fields, Map<String, Object> result) {
    super(null, null, fields, result);
    this.gateway = gateway;
  }

  @Override
  public boolean isHeld() {
    return end.get() == null && gateway.isGuaranteed();
  }

  @Override
  public CompletionStage<String> whenLost() {
    return lost.minimalCompletionStage();
  }

  @Override
  public String lossReason() {
    String reason = end.get();
    return GIVEN_BACK.equals(reason) ? null : reason;
  }

  void lose(String reason) {
    gateway.forget(this);
    if (end.compareAndSet(null, reason)) Threads.runListener(() -> lost.complete(reason));
  }

  @Override
  void giveBack() {
    end.compareAndSet(null, GIVEN_BACK);
    gateway.forget(this);
    try {
      request("license.checkin");
    } catch (ClosedException error) {
      // Closing the client has already given back all licenses.
    }
  }

  @Override
  void request(String operation) {
    gateway.command(operation, fields);
  }
}
