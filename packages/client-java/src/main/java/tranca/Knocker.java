package tranca;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Detects that the cluster's virtual IP address has moved from an unresponsive leader to a running member.
 *
 * <p>The machine of a frozen leader still accepts connections. An ordinary connection attempt would wait there for its whole
 * timeout, even if the address moves meanwhile. Repeated attempts would burden a leader that is only slow with TLS handshakes. So
 * the client sends knocks. A knock is a TCP connection that ends without a byte, and a running member answers it by closing its
 * own side.
 */
final class Knocker {
  private final CountDownLatch stopped = new CountDownLatch(1);

  /**
   * Starts a thread that sends knocks (empty TCP connections) to the address of the unresponsive connection `silent`, for at
   * most {@link Search#MOVE_NS}. At the first answer, the thread calls `answered` and ends.
   */
  Knocker(Line silent, Consumer<Knocker> answered) {
    try {
      Threads.start("tranca-knock", () -> {
        if (awaitAnswer(silent.peer, Search.moveStepMs(silent))) answered.accept(this);
      });
    } catch (OutOfMemoryError error) {
      // The system cannot start another thread. Ignore that, because this thread only speeds up the search for a new leader.
    }
  }

  void stop() {
    stopped.countDown();
  }

  private boolean awaitAnswer(SocketAddress peer, int stepMs) {
    long startedNs = System.nanoTime();
    try {
      while (System.nanoTime() - startedNs < Search.MOVE_NS) {
        long untilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(stepMs);
        if (isAnswered(peer, untilNs)) return true;
        if (stopped.await(untilNs - System.nanoTime(), TimeUnit.NANOSECONDS)) return false;
      }
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
    return false;
  }

  private static boolean isAnswered(SocketAddress peer, long untilNs) {
    try (Socket socket = new Socket()) {
      socket.connect(peer, Line.leftMs(untilNs));
      socket.shutdownOutput();
      socket.setSoTimeout(Line.leftMs(untilNs));
      socket.getInputStream().read();
      return true;
    } catch (IOException error) {
      return false;
    }
  }
}
