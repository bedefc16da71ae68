package tranca;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.ToNumberPolicy;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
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
import javax.net.ssl.SSLContext;

/** This client as a driver of the client kit (packages/testing/client-kit/README.md). */
public final class Driver {
  private static final Gson JSON =
      new GsonBuilder().setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE).serializeNulls().create();
  private static final Map<Object, Thread> CANCELABLE = new ConcurrentHashMap<>();
  private static final CompletableFuture<Void> LOST = new CompletableFuture<>();
  private static Tranca client;

  private Driver() {}

  public static void main(String[] args) throws IOException {
    // Turkish letters and Arabic digits.
    Locale.setDefault(Locale.forLanguageTag("tr-TR-u-nu-arab"));
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      Map<String, Object> request = Fields.of(JSON.fromJson(line, Map.class));
      Threads.start("driver", () -> answer(request));
    }
  }

  private static void answer(Map<String, Object> request) {
    Map<String, Object> answer = new HashMap<>(Map.of("id", request.remove("id")));
    if (request.remove("cancelable") != null) CANCELABLE.put(answer.get("id"), Thread.currentThread());
    try {
      answer.put("ok", perform((String) request.remove("op"), request));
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

  private static Map<String, Object> perform(String operation, Map<String, Object> fields) {
    switch (operation) {
      case "features":
        return Map.of("tls", true);
      case "open":
        String addresses = String.join(",", texts(fields.get("addresses")));
        Tranca.Builder builder = Tranca.at(addresses);
        if (fields.containsKey("tls")) builder.tls(tlsOf(Fields.of(fields.get("tls"))));
        client = builder
            .namespace((String) fields.get("namespace"))
            .client((String) fields.get("client"))
            .timeToLive(Duration.ofMillis((Long) fields.get("ttlMs")))
            .onLost(error -> LOST.complete(null))
            .connect();
        return Map.of("parallel", true, "session", client.session());
      case "cancel":
        CANCELABLE.get(fields.get("request")).interrupt();
        return Map.of();
      case "busy":
        for (int count = 0; count < 1_000; count++) ForkJoinPool.commonPool().execute(new Semaphore(0)::acquireUninterruptibly);
        return Map.of();
      case "whenLost":
        LOST.join();
        return Map.of();
      case "close":
        client.close();
        return Map.of();
      default:
        return client.request(operation, fields);
    }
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
