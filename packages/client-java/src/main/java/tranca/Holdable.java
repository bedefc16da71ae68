package tranca;

import java.util.concurrent.CompletionStage;

/** Something that the program holds, and that the cluster can take away: a lock, permits, a code, a license or a number. */
public interface Holdable {
  /**
   * Returns true if the grant was neither given back nor lost, and its session is certain to live. After the machine
   * has slept, it returns false until the cluster has answered again.
   */
  boolean isHeld();

  /**
   * Returns a stage that completes with the {@link #lossReason} as soon as the grant is lost. It never completes after
   * the grant was given back. Its actions may block, and may call the client.
   */
  CompletionStage<String> whenLost();

  /**
   * Returns why the grant was lost, or null if it was not. The reasons are `forced` (by an administrator), `idle`,
   * `excluded` (by a rule), `expired`, `ownerReleased`, `sessionLost`, `closed` and `unknown` (lost while the client
   * was not connected). Newer clusters may have more.
   */
  String lossReason();
}
