package tranca;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.ToNumberPolicy;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/** This client as a driver of the client kit (packages/testing/client-kit/README.md). */
public final class Driver {
  private static final Gson JSON =
      new GsonBuilder().setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE).serializeNulls().create();
  private static final Map<Object, Thread> CANCELABLE = new ConcurrentHashMap<>();
  private static final Map<Object, Holdable> HELD = new ConcurrentHashMap<>();
  private static final CompletableFuture<String> LOST = new CompletableFuture<>();
  private static volatile Tranca client;
  private static volatile Watch watch;

  private Driver() {}

  public static void main(String[] args) throws IOException {
    // Turkish letters and Arabic digits.
    Locale.setDefault(Locale.forLanguageTag("tr-TR-u-nu-arab"));
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      Map<String, Object> request = Fields.of(JSON.fromJson(line, Map.class));
      if (request.get("op").equals("exit")) return;
      Threads.start("driver", () -> answer(request));
    }
  }

  private static void answer(Map<String, Object> request) {
    Map<String, Object> answer = new HashMap<>(Map.of("id", request.remove("id")));
    if (request.remove("cancelable") != null) CANCELABLE.put(answer.get("id"), Thread.currentThread());
    try {
      answer.put("ok", perform(answer.get("id"), (String) request.remove("op"), request));
    } catch (RefusedException error) {
      answer.put("refused", error.code());
      answer.put("detail", error.detail());
    } catch (SessionLostException error) {
      answer.put("failed", error.code());
    } catch (RuntimeException error) {
      boolean isCanceled = error instanceof TrancaException && ((TrancaException) error).code().equals("aborted");
      answer.put("failed", isCanceled ? "canceled" : error.toString());
    }
    synchronized (System.out) {
      System.out.println(JSON.toJson(answer));
    }
  }

  private static Map<String, Object> perform(Object id, String operation, Map<String, Object> fields) {
    switch (operation) {
      case "features":
        return Map.of("tls", true, "hosts", true, "standby", true, "knocks", true);
      case "open":
        String addresses = String.join(",", texts(fields.get("addresses")));
        Tranca.Builder builder = Tranca.at(addresses).standby(true);
        if (fields.containsKey("tls")) builder.tls(tlsOf(Fields.of(fields.get("tls"))));
        if (fields.containsKey("hosts")) resolveWith(Fields.of(fields.get("hosts")));
        client = builder
            .namespace((String) fields.get("namespace"))
            .client((String) fields.get("client"))
            .timeToLive(Duration.ofMillis((Long) fields.get("ttlMs")))
            .onLost(error -> LOST.complete(error.getMessage()))
            .connect();
        return Map.of("parallel", true, "hosts", true, "session", client.session());
      case "cancel":
        CANCELABLE.get(fields.get("request")).interrupt();
        return Map.of();
      case "busy":
        for (int count = 0; count < 1_000; count++) ForkJoinPool.commonPool().execute(new Semaphore(0)::acquireUninterruptibly);
        return Map.of();
      case "whenLost":
        if (!fields.containsKey("held")) return Map.of("message", LOST.join());
        return Map.of("reason", HELD.get(fields.get("held")).whenLost().toCompletableFuture().join());
      case "hold":
        return hold(id, fields);
      case "isHeld":
        return Map.of("held", HELD.get(fields.get("held")).isHeld());
      case "release":
        Holdable held = HELD.get(fields.get("held"));
        if (held instanceof Held) ((Held) held).close();
        else ((ReservedNumber) held).rollback();
        return Map.of();
      case "owner.release":
        client.owner((String) fields.get("owner")).close();
        return Map.of();
      case "sleep":
        LongSupplier before = Guarantee.wallClock;
        Guarantee.wallClock = () -> before.getAsLong() + (Long) fields.get("ms");
        return Map.of("held", HELD.keySet().stream().filter(one -> HELD.get(one).isHeld()).collect(Collectors.toList()));
      case "watch":
        watch = client.watch((String) fields.get("prefix"));
        return Map.of();
      case "nextEvent":
        return watch.next();
      case "close":
        client.close();
        return Map.of();
      default:
        return client.request(operation, fields);
    }
  }

  private static Map<String, Object> hold(Object id, Map<String, Object> fields) {
    Holdable held = take(fields);
    HELD.put(id, held);
    if (held instanceof ReservedNumber) return Map.of("token", 0, "value", ((ReservedNumber) held).value());
    return Map.of("token", ((Held) held).token(), "grant", ((Held) held).fields.getOrDefault("grant", 0));
  }

  private static Holdable take(Map<String, Object> fields) {
    Owner owner = client.owner((String) fields.get("owner")).reentrant((Boolean) fields.getOrDefault("reentrant", false));
    String name = (String) fields.get("name");
    long waitMs = (Long) fields.getOrDefault("waitMs", 0L);
    Duration wait = waitMs == -1 ? Owner.FOREVER : Duration.ofMillis(waitMs);
    switch ((String) fields.get("kind")) {
      case "lock":
        return owner.lock(wait, name);
      case "semaphore":
        return owner.permits(name, 1, 1, wait);
      case "code":
        return owner.holdCode(name);
      case "license":
        Map<String, Object> more = new HashMap<>(Map.of("user", owner.name(), "waitMs", waitMs));
        more.put("idleMs", fields.get("idleMs"));
        return owner.license(name, more);
      default:
        Long ttlMs = (Long) fields.get("ttlMs");
        return ttlMs == null ? owner.reserve(Sequence.named(name)) : owner.reserve(Sequence.named(name), Duration.ofMillis(ttlMs));
    }
  }

  private static void resolveWith(Map<String, Object> hosts) {
    Address.resolver = host -> hosts.containsKey(host)
        ? texts(hosts.get(host)).stream().map(Address::literal).toArray(InetAddress[]::new)
        : InetAddress.getAllByName(host);
  }

  private static SSLContext tlsOf(Map<String, Object> files) {
    Function<String, Path> file = name -> Path.of((String) files.get(name));
    try {
      return Tls.files(file.apply("ca"), file.apply("cert"), file.apply("key"));
    } catch (IOException | GeneralSecurityException error) {
      throw new IllegalArgumentException(error);
    }
  }

  @SuppressWarnings("unchecked")
  private static List<String> texts(Object list) {
    return (List<String>) list;
  }
}
