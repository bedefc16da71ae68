import com.zaxxer.hikari.HikariDataSource;
import java.nio.file.Path;
import java.sql.PreparedStatement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import tranca.Connector;
import tranca.LockRequest;
import tranca.Numbers;
import tranca.Sequence;
import tranca.Tls;
import tranca.Tranca;

/** The guide's calls from Java, with a thread for each user. `startProgram` in src/guide/programs.ts describes its input and output. */
public final class GuideLoad {
  private static final Map<String, String> ENV = System.getenv();
  private static final AtomicInteger ORDERS = new AtomicInteger();
  private static Connector tranca;
  private static Numbers numbers;

  public static void main(String[] args) throws Exception {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:" + ENV.get("LOAD_URL"));
    // One for each user, and one for the background work of the library.
    pool.setMaximumPoolSize(65);
    Tranca.Builder builder = Tranca.at(ENV.get("LOAD_ADDRESSES")).namespace(ENV.get("LOAD_NAMESPACE"));
    if (ENV.containsKey("LOAD_CA")) {
      builder.tls(Tls.files(Path.of(ENV.get("LOAD_CA")), Path.of(ENV.get("LOAD_CERT")), Path.of(ENV.get("LOAD_KEY"))));
    }
    tranca = builder.connector();
    numbers = tranca.numbers(pool);
    ExecutorService threads = Executors.newCachedThreadPool();
    try (Scanner words = new Scanner(System.in)) {
      while (words.hasNext()) System.out.println(run(threads, words.next(), words.nextInt(), words.nextInt()));
    } finally {
      threads.shutdownNow();
      tranca.close();
    }
  }

  private static String run(ExecutorService threads, String call, int users, int ms) throws Exception {
    long beginNs = System.nanoTime();
    List<Future<List<Long>>> running = new ArrayList<>();
    for (int index = 0; index < users; index++) {
      String user = "user-" + index;
      running.add(threads.submit(() -> work(call, user, beginNs + ms * 1_000_000L)));
    }
    List<Long> tookNs = new ArrayList<>();
    for (Future<List<Long>> one : running) tookNs.addAll(one.get());
    double elapsedMs = (System.nanoTime() - beginNs) / 1e6;
    Collections.sort(tookNs);
    return tookNs.size() + " " + elapsedMs + " " + tookNs.get(tookNs.size() / 2) / 1e6;
  }

  private static List<Long> work(String call, String user, long endNs) throws Exception {
    List<Long> tookNs = new ArrayList<>();
    do {
      long sinceNs = System.nanoTime();
      make(call, user, ORDERS.incrementAndGet());
      tookNs.add(System.nanoTime() - sinceNs);
    } while (System.nanoTime() < endNs);
    return tookNs;
  }

  private static void make(String call, String user, int order) throws Exception {
    if (!call.equals("lock")) tranca.seat(4000, Map.of("user", user, "group", "sales")).acquire(Duration.ofMinutes(30));
    if (call.equals("seat")) return;
    LockRequest request = LockRequest.of("order/" + order).user(user).waitAtMost(Duration.ofSeconds(5));
    tranca.withLock(request, lock -> call.equals("lock") ? 0 : invoiceOnce(order, call.equals("request") ? 0 : 20));
  }

  private static int invoiceOnce(int order, int workMs) throws Exception {
    return numbers.transaction((connection, draw) -> {
      try (PreparedStatement select = connection.prepareStatement("SELECT number FROM invoice WHERE order_id = ?")) {
        select.setInt(1, order);
        if (select.executeQuery().next()) return 0;
      }
      String number = draw.next(Sequence.named("invoice").company("01").branch("0101")).text();
      if (workMs > 0) sleep(workMs);
      try (PreparedStatement insert = connection.prepareStatement("INSERT INTO invoice VALUES (?, ?, '01', '0101')")) {
        insert.setString(1, number);
        insert.setInt(2, order);
        return insert.executeUpdate();
      }
    });
  }

  private static void sleep(int ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException error) {
      throw new IllegalStateException(error);
    }
  }
}
