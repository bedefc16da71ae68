package tranca;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.ToNumberPolicy;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

/** This client as a driver of generated programs (packages/testing/client-kit/README.md). An instance plays one program. */
public final class Programs {
  private static final Gson JSON = new GsonBuilder().setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE).create();

  private final Map<Object, Connector> clients = new ConcurrentHashMap<>();
  private final Map<Object, Holdable> handles = new ConcurrentHashMap<>();
  private final Map<Object, BlockingQueue<Map<String, Object>>> tasks = new ConcurrentHashMap<>();
  /** The thread of each call that has not returned. */
  private final Map<Object, Thread> asking = new HashMap<>();
  /** The first request of each task that runs in the common pool. */
  private final List<Map<String, Object>> group = new ArrayList<>();

  /** An error of the program itself. */
  private static final class Thrown extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private Programs() {}

  public static void main(String[] args) throws IOException {
    // The same pool on every machine. With only one worker, CompletableFuture of Java 17 would not use it.
    System.setProperty("java.util.concurrent.ForkJoinPool.common.parallelism", "2");
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    Programs program = new Programs();
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      Map<String, Object> request = Fields.of(JSON.fromJson(line, Map.class));
      if (request.get("op").equals("begin")) {
        for (BlockingQueue<Map<String, Object>> task : program.tasks.values()) task.add(Map.of("op", "leave"));
        program = new Programs();
        answer(request, "ok", Map.of("sameTaskProves", true, "fixedOrder", true, "forks", true, "pool", true));
      } else {
        program.accept(request);
      }
    }
  }

  private void accept(Map<String, Object> request) {
    if (request.containsKey("together")) {
      tasks.put(request.get("task"), new LinkedBlockingQueue<>());
      group.add(request);
      if (group.size() == (Long) request.get("together")) CompletableFuture.runAsync(this::startGroup);
      return;
    }
    if (request.containsKey("task")) {
      queueOf(request.get("task")).add(request);
      return;
    }
    Threads.start("step", () -> {
      try {
        answer(request, "ok", perform(request));
      } catch (RuntimeException error) {
        fail(request, error);
      }
    });
  }

  /** Runs on a worker of the common pool, so that the tasks lie in that worker's own queue. Each task ends with its block. */
  private void startGroup() {
    for (Map<String, Object> request : group) CompletableFuture.runAsync(() -> serveTake(request, tasks.get(request.get("task"))));
  }

  /** Returns the requests of a task. The thread of a new task inherits the blocks of the calling thread. */
  private BlockingQueue<Map<String, Object>> queueOf(Object task) {
    return tasks.computeIfAbsent(task, name -> {
      BlockingQueue<Map<String, Object>> requests = new LinkedBlockingQueue<>();
      Thread thread = new Thread(() -> serve(requests), "task");
      thread.setDaemon(true);
      thread.start();
      return requests;
    });
  }

  private Map<String, Object> perform(Map<String, Object> request) {
    Holdable handle = handles.get(request.getOrDefault("handle", 0L));
    switch ((String) request.get("op")) {
      case "open":
        Connector client = Tranca.at(String.join(",", texts(request.get("addresses"))))
            .namespace((String) request.get("namespace"))
            .timeToLive(Duration.ofMillis((Long) request.get("ttlMs")))
            .connector();
        clients.put(request.get("client"), client);
        client.client();
        break;
      case "held":
        return Map.of("held", handles.keySet().stream().filter(id -> handles.get(id).isHeld()).collect(Collectors.toList()));
      case "next":
        return Map.of("value", ownerOf(request).next(sequenceOf(request)));
      case "cancel":
        synchronized (asking) {
          Thread thread = asking.get(request.get("handle"));
          if (thread == null) return Map.of("canceled", false);
          thread.interrupt();
        }
        break;
      case "release":
        if (handle instanceof Held) ((Held) handle).close();
        else if ((Boolean) request.get("confirm")) ((ReservedNumber) handle).confirm();
        else ((ReservedNumber) handle).rollback();
        break;
      case "downgrade":
        ((Lock) handle).downgrade();
        break;
      case "releaseOwner":
        ownerOf(request).close();
        break;
      default:
        clients.get(request.get("client")).close();
    }
    return Map.of();
  }

  /** Returns the `leave` of the block that it runs in. */
  private Map<String, Object> serve(BlockingQueue<Map<String, Object>> requests) {
    for (;;) {
      Map<String, Object> request = next(requests);
      if (request.get("op").equals("leave")) return request;
      if (request.get("op").equals("fork")) {
        queueOf(request.get("child"));
        answer(request, "ok", Map.of());
        continue;
      }
      serveTake(request, requests);
    }
  }

  /** Performs a `take`. If it has a block, serves the task's next requests inside that block. */
  private void serveTake(Map<String, Object> request, BlockingQueue<Map<String, Object>> requests) {
    AtomicReference<Map<String, Object>> last = new AtomicReference<>(request);
    Runnable block = () -> {
      last.set(serve(requests));
      if ((Boolean) last.get().get("throws")) throw new Thrown();
    };
    synchronized (asking) {
      asking.put(request.get("handle"), Thread.currentThread());
    }
    try {
      if (!(Boolean) request.get("block")) {
        grant(request, take(request));
        return;
      }
      if (request.get("kind").equals("lock")) {
        runWithLock(request, block);
      } else {
        try (Held held = (Held) take(request)) {
          grant(request, held);
          block.run();
        }
      }
      answer(last.get(), "ok", Map.of());
    } catch (RuntimeException error) {
      stopAsking(request);
      fail(last.get(), error);
    }
  }

  private void runWithLock(Map<String, Object> request, Runnable block) {
    LockRequest exclusive = LockRequest.of(texts(request.get("names"))).waitAtMost(waitOf(request));
    LockRequest locks = request.get("mode").equals("shared") ? exclusive.shared() : exclusive;
    Connector.LockedWork<Void, RuntimeException> work = view -> {
      grant(request, view.lock);
      block.run();
      return null;
    };
    if (request.containsKey("within")) locks = request.get("within") == null ? locks.withinNothing() : locks.within(withinOf(request));
    if (request.containsKey("owner")) lockOwnerOf(request).withLock(locks, work);
    else clients.get(request.get("client")).withLock(locks.user((String) request.get("user")), work);
  }

  private Lock withinOf(Map<String, Object> request) {
    return (Lock) handles.get(request.get("within"));
  }

  private Owner lockOwnerOf(Map<String, Object> request) {
    return Boolean.TRUE.equals(request.get("reentrant")) ? ownerOf(request).reentrant(true) : ownerOf(request);
  }

  /**
   * Stores a resource, such as a lock, that was acquired for the test driver's command `take`. Replies to the driver with the
   * fencing token, or with the value of a reserved number.
   */
  private void grant(Map<String, Object> request, Holdable handle) {
    stopAsking(request);
    handles.put(request.get("handle"), handle);
    boolean isNumber = handle instanceof ReservedNumber;
    answer(request, "ok", isNumber ? Map.of("value", ((ReservedNumber) handle).value()) : Map.of("token", ((Held) handle).token()));
  }

  /**
   * Unregisters the thread that runs this request, so that a later `cancel` command from the test driver cannot interrupt the
   * thread. Also clears a pending interrupt.
   */
  private void stopAsking(Map<String, Object> request) {
    synchronized (asking) {
      asking.remove(request.get("handle"));
      Thread.interrupted();
    }
  }

  private static Duration waitOf(Map<String, Object> request) {
    long waitMs = (Long) request.get("waitMs");
    return waitMs < 0 ? Owner.FOREVER : Duration.ofMillis(waitMs);
  }

  private Holdable take(Map<String, Object> request) {
    Owner owner = ownerOf(request);
    String name = (String) request.get("name");
    long waitMs = (Long) request.get("waitMs");
    Duration wait = waitOf(request);
    switch ((String) request.get("kind")) {
      case "lock":
        Owner user = lockOwnerOf(request);
        if (request.containsKey("within")) user = request.get("within") == null ? user.withinNothing() : user.within(withinOf(request));
        String[] names = texts(request.get("names")).toArray(new String[0]);
        return request.get("mode").equals("shared") ? user.lockShared(wait, names) : user.lock(wait, names);
      case "code":
        return owner.holdCode(name);
      case "permits":
        return owner.permits(name, ((Long) request.get("count")).intValue(), ((Long) request.get("total")).intValue(), wait);
      case "license":
        Map<String, Object> fields =
            Map.of("user", request.get("user"), "group", request.get("group"), "units", request.get("units"), "waitMs", waitMs);
        return owner.license((Long) request.get("product"), fields);
      default:
        return owner.reserve(sequenceOf(request));
    }
  }

  private Owner ownerOf(Map<String, Object> request) {
    return clients.get(request.get("client")).owner((String) request.get("owner"));
  }

  private static Sequence sequenceOf(Map<String, Object> request) {
    return Sequence.named((String) request.get("name")).spec(Fields.of(request.get("spec")));
  }

  private static Map<String, Object> next(BlockingQueue<Map<String, Object>> requests) {
    try {
      return requests.take();
    } catch (InterruptedException error) {
      throw new IllegalStateException("an interrupt came after its call had returned", error);
    }
  }

  private static void fail(Map<String, Object> request, RuntimeException error) {
    String code = error instanceof TrancaException ? ((TrancaException) error).code() : error.toString();
    if (error instanceof Thrown) code = "thrown";
    if (error instanceof IllegalArgumentException) code = "invalid";
    answer(request, "failed", code.equals("aborted") ? "canceled" : code);
  }

  private static void answer(Map<String, Object> request, String kind, Object result) {
    System.out.println(JSON.toJson(Map.of("id", request.get("id"), kind, result)));
  }

  @SuppressWarnings("unchecked")
  private static List<String> texts(Object list) {
    return (List<String>) list;
  }
}
