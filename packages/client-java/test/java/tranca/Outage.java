package tranca;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.junit.Assert;
import org.postgresql.ds.PGSimpleDataSource;

/** An application that is wired once: see `runThroughOutage`. */
final class Outage {
  private static final BufferedReader INPUT = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
  private static final Sequence INVOICES = Sequence.named("nf").gapless(6);

  private Outage() {}

  public static void main(String[] args) throws Exception {
    PGSimpleDataSource pool = new PGSimpleDataSource();
    pool.setUrl(args[0]);
    CountDownLatch lost = new CountDownLatch(1);
    Connector tranca = Tranca.at(System.getenv("TRANCA_ADDRESSES")).namespace("outage").timeToLive(Duration.ofSeconds(4))
        .tls(Tls.files(fileOf("CA"), fileOf("CERT"), fileOf("KEY")))
        .patience(Duration.ofMillis(200)).onLost(error -> lost.countDown()).emergencyGateway(System.getenv("TRANCA_URL")).connector();
    Numbers numbers = tranca.numbers(pool, error -> {});
    DataSource source = numbers.dataSource();
    Owner maria = tranca.owner("maria");
    Owner bia = tranca.owner("bia é/1");
    Callable<String> post = () -> post(numbers, source, maria);
    System.out.println("before the start: " + codeOf(post));
    Assert.assertEquals("unreachable", codeOf(() -> bia.license(4000, Map.of())));

    ask("?start");
    until(tranca::isConnected);
    System.out.println("first: " + post.call());
    Lock lock = maria.lock("a");
    License license = maria.license(4000, Map.of("user", "maria", "group", "sales", "units", 2));
    // The confirmation of this number is on its way when the session ends.
    String second = post(numbers, source, maria, "?stop 2", "?emergency");
    lost.await();
    System.out.println("lost: " + lock.lossReason() + " " + license.lossReason());
    System.out.println("without the cluster: " + codeOf(() -> maria.lock("b")));
    until(() -> codeOf(() -> maria.license(4000, Map.of("user", "gone"))).equals("done"));
    maria.close();
    System.out.println("signed out");
    License kept = bia.license(4000, Map.of("user", "bia \"é\"", "group", "sales"));
    License refused = bia.license(4999, Map.of("user", "bia"));
    Assert.assertEquals(List.of("emergency", true, true), List.of(kept.status(), kept.isHeld(), refused.isHeld()));
    Seat seat = tranca.seat(4000, Map.of("user", "eva", "group", "sales"));
    Seat.Grant taken = seat.acquire(Duration.ofHours(1));
    Assert.assertEquals(List.of(true, true, false), List.of(taken.isEmergency(), taken.isNew(), seat.acquire(Duration.ofHours(1)).isNew()));
    Assert.assertEquals(List.of(true, false), List.of(seat.release(), seat.release()));

    ask("?start");
    until(tranca::isConnected);
    // The lost session had this lock, and all units of the contract.
    // A command is executed after the confirmation, but a read may overtake it.
    boolean isLocked = tranca.mutex("a").tryLock();
    Map<String, Object> number = Map.of("name", "nf", "scope", INVOICES.fields.get("scope"), "value", second);
    Object state = tranca.request("sequence.lookup", number).get("state");
    System.out.println("committed meanwhile: " + second + " " + state);
    // The contract has no such product.
    refused.whenLost().toCompletableFuture().get();
    until(() -> users(tranca).contains("bia \"é\"") || !kept.isHeld());
    Assert.assertTrue(kept.isHeld() && !users(tranca).contains("gone"));
    kept.close();
    Assert.assertFalse(users(tranca).contains("bia \"é\""));
    String status = maria.license(4000, Map.of("user", "ana", "group", "sales")).status();
    System.out.println("next: " + post.call() + " " + status + " " + isLocked);
    tranca.close();
    System.out.println("after close: " + codeOf(post));
  }

  private static String post(Numbers numbers, DataSource source, Owner owner, String... steps) throws SQLException, IOException {
    try (Connection connection = source.getConnection()) {
      connection.setAutoCommit(false);
      String text = numbers.draw(connection, owner, INVOICES).text();
      for (String step : steps) ask(step);
      connection.commit();
      return text;
    }
  }

  private static List<Object> users(Connector tranca) {
    List<Object> users = new ArrayList<>();
    for (Object grant : (List<?>) tranca.request("license.grants", Map.of()).get("grants")) users.add(Fields.of(grant).get("user"));
    return users;
  }

  private static Path fileOf(String name) {
    return Path.of(System.getenv("TRANCA_" + name));
  }

  private static void ask(String step) throws IOException {
    System.out.println(step);
    INPUT.readLine();
  }

  private static void until(Callable<Boolean> isDone) throws Exception {
    while (!isDone.call()) Thread.sleep(20);
  }

  private static String codeOf(Callable<?> call) throws Exception {
    try {
      call.call();
      return "done";
    } catch (TrancaException error) {
      return error.code();
    }
  }
}
