import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.zaxxer.hikari.HikariDataSource;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import tranca.Connector;
import tranca.DrawnNumber;
import tranca.DrawnNumbers;
import tranca.NotInTransactionException;
import tranca.Numbers;
import tranca.Owner;
import tranca.Sequence;
import tranca.Tls;
import tranca.Tranca;
import tranca.TrancaException;

/** The test driver in Java, with HikariCP: see protocol.ts. Each act has its own object and thread. */
final class ErpDriver {
  private static final Map<String, DataSource> POOLS = new ConcurrentHashMap<>();
  /** One of these two is null. */
  private static Tranca tranca;
  private static Connector connector;
  private static Numbers numbers;

  private final JsonObject act;
  private final Owner owner;
  private final Sequence sequence;
  private final JsonArray drawn = new JsonArray();
  private String rows = "";
  private Callable<Void> late = () -> null;

  private ErpDriver(JsonObject act) {
    JsonObject counter = act.getAsJsonObject("sequence");
    this.act = act;
    String user = "u" + act.get("id");
    owner = tranca == null ? connector.owner(user) : tranca.owner(user);
    sequence = Sequence.named(counter.get("name").getAsString())
        .company(counter.get("company").getAsString())
        .gapless(counter.get("width").getAsInt());
  }

  public static void main(String[] args) throws InterruptedException {
    try {
      if (variable("ERP_CONNECTOR") == null) {
        tranca = builder().connect();
        numbers = tranca.numbers(poolAt(null), System.err::println);
      } else {
        connector = builder().connector();
        numbers = connector.numbers(poolAt(null), System.err::println);
      }
    } catch (Exception error) {
      System.out.println(withError(new JsonObject(), error));
      System.exit(0);
    }
    System.out.println("{}");
    ExecutorService threads = Executors.newCachedThreadPool();
    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).lines()
        .forEach(line -> threads.execute(new ErpDriver(new Gson().fromJson(line, JsonObject.class))::answer));
    threads.shutdown();
    threads.awaitTermination(2, TimeUnit.MINUTES);
    numbers.close();
    if (tranca == null) connector.close();
    else tranca.close();
    System.exit(0);
  }

  private void answer() {
    JsonObject answer = new JsonObject();
    answer.add("id", act.get("id"));
    answer.add("numbers", drawn);
    try {
      play(act.get("form").getAsString(), act.get("steps"));
    } catch (Exception error) {
      withError(answer, error);
    }
    try {
      late.call();
    } catch (Exception error) {
      answer.addProperty("late", codeOf(error));
    }
    answer.addProperty("isLost", tranca != null && tranca.isLost());
    System.out.println(answer);
  }

  private void play(String form, JsonElement steps) throws Exception {
    if (form.equals("transaction")) {
      numbers.transaction((connection, draw) -> run(steps, connection, draw));
      return;
    }
    DataSource source = form.equals("hook") ? numbers.dataSource() : poolAt(act.getAsJsonObject("at"));
    try (Connection connection = source.getConnection()) {
      if (form.equals("borrowed")) numbers.transaction(connection, draw -> run(steps, connection, draw));
      else runByHand(form, steps, connection);
    }
  }

  /** With a hook, the connection verifies and settles. */
  private void runByHand(String form, JsonElement steps, Connection connection) throws Exception {
    boolean autoCommit = form.equals("autocommit");
    connection.setAutoCommit(autoCommit);
    List<DrawnNumber> own = new ArrayList<>();
    List<DrawnNumbers> ownMany = new ArrayList<>();
    boolean committed = false;
    try {
      run(steps, connection, new Numbers.Draw() {
        @Override
        public DrawnNumber next(Owner user, Sequence counter) throws SQLException {
          DrawnNumber number = numbers.draw(connection, user, counter);
          if (!form.equals("hook")) own.add(number);
          return number;
        }

        @Override
        public DrawnNumbers many(Owner user, Sequence counter, int count) throws SQLException {
          DrawnNumbers many = numbers.drawMany(connection, user, counter, count);
          if (!form.equals("hook")) ownMany.add(many);
          return many;
        }
      });
      if (!act.has("skipsVerify")) {
        own.forEach(DrawnNumber::verify);
        ownMany.forEach(DrawnNumbers::verify);
      }
      if (!autoCommit) connection.commit();
      committed = true;
    } catch (Exception error) {
      if (!autoCommit && !connection.isClosed()) connection.rollback();
      throw error;
    } finally {
      for (DrawnNumber number : own) number.settle(committed);
      for (DrawnNumbers many : ownMany) many.settle(committed);
    }
  }

  private Void run(JsonElement steps, Connection connection, Numbers.Draw draw) throws Exception {
    for (JsonElement one : steps.getAsJsonArray()) {
      JsonArray step = one.getAsJsonArray();
      step(step.get(0).getAsString(), step.get(step.size() - 1), connection, draw);
    }
    return null;
  }

  private void step(String kind, JsonElement given, Connection connection, Numbers.Draw draw) throws Exception {
    switch (kind) {
      case "draw":
        drawn.add(draw.next(owner, sequence).text());
        break;
      case "many":
        List<String> values = new ArrayList<>();
        for (DrawnNumbers.Entry entry : draw.many(owner, sequence, given.getAsInt())) {
          drawn.add(entry.text());
          values.add("('" + entry.text() + "', " + act.get("id") + ")");
        }
        rows = String.join(", ", values);
        break;
      case "fail":
        throw new CancellationException("the user gives up");
      case "sql":
        String number = drawn.size() == 0 ? "" : drawn.get(drawn.size() - 1).getAsString();
        try (Statement statement = connection.createStatement()) {
          statement.execute(given.getAsString().replace("{number}", number).replace("{rows}", rows).replace("{emergency}", "false"));
        }
        break;
      case "sleep":
        Thread.sleep(given.getAsLong());
        break;
      case "try":
        try {
          run(given, connection, draw);
        } catch (SQLException | RuntimeException error) {
          // That is the carelessness.
        }
        break;
      case "savepoint":
        Savepoint savepoint = connection.setSavepoint();
        try {
          run(given, connection, draw);
        } catch (SQLException | RuntimeException error) {
          connection.rollback(savepoint);
          throw error;
        }
        break;
      case "nested":
        numbers.transaction(connection, inner -> run(given, connection, inner));
        break;
      case "batch":
        run(given, connection, draw);
        break;
      case "beside":
        FutureTask<Void> task = new FutureTask<>(() -> run(given, connection, draw));
        new Thread(task).start();
        late = task::get;
        break;
      case "late":
        late = () -> run(given, connection, draw);
        break;
      default:
        throw new IllegalArgumentException("step '" + kind + "' is unknown");
    }
  }

  private static JsonObject withError(JsonObject answer, Exception error) {
    answer.addProperty("error", codeOf(error));
    answer.addProperty("message", error.toString());
    return answer;
  }

  private static String codeOf(Throwable error) {
    if (error instanceof TrancaException) return ((TrancaException) error).code();
    if (error instanceof NotInTransactionException) return ((NotInTransactionException) error).code();
    if (error instanceof CancellationException) return "failed";
    return error instanceof IllegalStateException ? codeOf(error.getCause()) : "driver";
  }

  private static Tranca.Builder builder() throws Exception {
    Tranca.Builder builder = Tranca.at(variable("TRANCA_ADDRESSES"))
        .namespace(variable("TRANCA_NAMESPACE"))
        .client(variable("ERP_WORKER"))
        .timeToLive(Duration.ofMillis(Long.parseLong(variable("ERP_TTL_MS"))));
    if (variable("TRANCA_CA") != null) {
      builder.tls(Tls.files(Path.of(variable("TRANCA_CA")), Path.of(variable("TRANCA_CERT")), Path.of(variable("TRANCA_KEY"))));
    }
    return builder;
  }

  private static DataSource poolAt(JsonObject at) {
    String place = at == null ? variable("ERP_PORT") + "/" + variable("ERP_DATABASE")
        : at.get("port") + "/" + at.get("database").getAsString();
    return POOLS.computeIfAbsent(place, key -> {
      HikariDataSource pool = new HikariDataSource();
      // The proxies of the drills read the text of each statement, and a prepared one is sent only once.
      pool.setJdbcUrl("jdbc:" + variable("ERP_ENGINE") + "://" + variable("ERP_HOST") + ":" + place + "?prepareThreshold=0");
      pool.setUsername(variable("ERP_USER"));
      pool.setPassword(variable("ERP_PASSWORD"));
      pool.setMaximumPoolSize(Integer.parseInt(variable("ERP_POOL")));
      return pool;
    });
  }

  private static String variable(String name) {
    return System.getenv(name);
  }
}
