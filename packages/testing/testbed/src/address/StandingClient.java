import java.time.Duration;
import tranca.Owner;
import tranca.Sequence;
import tranca.Tranca;

/** A Java client that knows only one address of the cluster. It prints `java MS`, with the time, for each answer. */
public final class StandingClient {
  private static final long EVERY_MS = 10;
  private static final Duration MINUTE = Duration.ofMinutes(1);

  public static void main(String[] arguments) throws InterruptedException {
    try (Tranca cluster = Tranca.at(arguments[0]).namespace("drill").timeToLive(MINUTE).patience(MINUTE).standby(true).connect()) {
      Owner user = cluster.owner("drill");
      Sequence numbers = Sequence.named("java").fast(9);
      while (true) {
        user.next(numbers);
        // On Linux, nanoTime reads the same monotonic clock as the drill's process, so their times can be compared.
        System.out.println("java " + System.nanoTime() / 1_000_000);
        Thread.sleep(EVERY_MS);
      }
    }
  }
}
