package tranca;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertThrows;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.Test;

/**
 * Tests the limits on a credential's sessions and leases. The tests use up the administrator's quota, so they must run last.
 */
public final class QuotaTest {
  private static final int MAX = 10_000;
  private static final Duration HOUR = Duration.ofHours(1);

  @Test(timeout = 120_000)
  public void theErrorAtALimitNamesIt() throws Exception {
    Tranca.Builder admin = ClientTest.at(System.getProperty("addresses"))
        .tls(Tls.files(ClientTest.file("ca"), ClientTest.file("adminCert"), ClientTest.file("adminKey")));
    try (Tranca tranca = admin.connect()) {
      fill(tranca, "lease", MAX);
      RefusedException lease = assertThrows(RefusedException.class, () -> tranca.lockLease("job").tryAcquire(HOUR));
      assertEquals(Map.of("field", "leases", "max", (long) MAX), lease.detail());

      Tranca other = admin.connect();
      fill(tranca, "program", MAX - 2);
      String message = "no session was opened in time: this certificate or token has reached its limit of " + MAX + " sessions";
      admin.patience(Duration.ofSeconds(3));
      assertEquals(message, assertThrows(UnreachableException.class, admin::connect).getMessage());
      try (Connector connector = admin.connector()) {
        assertEquals(message, assertThrows(UnreachableException.class, () -> connector.owner("ana").lock("a")).getMessage());
        other.close();
        while (!connector.isConnected()) Thread.yield();
      }
    }
  }

  /**
   * Opens `count` sessions, to use up the session quota of the client's certificate or token. Each session is opened with
   * `session.begin`, so it needs no connection of its own, and has `client` as its program name.
   */
  private static void fill(Tranca tranca, String client, int count) {
    Caller session = tranca.owner(client).session;
    List<Pending> sent = new ArrayList<>();
    for (int at = 0; at < count; at++) {
      byte[] key = ByteBuffer.allocate(16).putInt(at).putInt(client.hashCode()).array();
      sent.add(session.start("session.begin", Map.of("key", key, "client", client, "installation", "production", "ttlMs", 600_000)));
    }
    for (Pending one : sent) one.answer.join();
  }
}
