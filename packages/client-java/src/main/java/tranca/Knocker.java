package tranca;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Finds out when a running member is at the virtual address again, while the leader there is silent.
 *
 * <p>The machine of a frozen leader still accepts connections. An ordinary attempt would wait there for its whole timeout,
 * although the address has moved meanwhile, and repeated attempts would pile TLS handshakes on a leader that is only slow. So the
 * client sends knocks. A knock is a TCP connection that ends without a byte, and a running member answers it by closing its own
 * side.
 */
final class Knocker {
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** Starts a thread that knocks at the address of `silent` for {@link Search#MOVE_NS}. The first answer ends it. */
  Knocker(Line silent, Consumer<Knocker> answered) {
    try {
      Threads.start("tranca-knock", () -> {
        if (awaitAnswer(silent.peer, Search.moveStepMs(silent))) answered.accept(this);
      });
    } catch (OutOfMemoryError error) {
      // The system has no thread left. The session does not depend on this one.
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
