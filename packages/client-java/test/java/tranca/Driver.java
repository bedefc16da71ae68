package tranca;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.ToNumberPolicy;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** This client as a driver of the client kit (packages/testing/client-kit/README.md). */
public final class Driver {
  private static final Gson JSON =
      new GsonBuilder().setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE).serializeNulls().create();
  private static Tranca client;

  private Driver() {}

  public static void main(String[] args) throws IOException {
    BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      Map<String, Object> request = Fields.of(JSON.fromJson(line, Map.class));
      Threads.start("driver", () -> answer(request));
    }
  }

  private static void answer(Map<String, Object> request) {
    Map<String, Object> answer = new HashMap<>(Map.of("id", request.remove("id")));
    try {
      answer.put("ok", perform((String) request.remove("op"), request));
    } catch (RefusedException error) {
      answer.put("refused", error.code());
      answer.put("detail", error.detail());
    } catch (SessionLostException error) {
      answer.put("failed", error.code());
    } catch (RuntimeException error) {
      answer.put("failed", error.toString());
    }
    synchronized (System.out) {
      System.out.println(JSON.toJson(answer));
    }
  }

  private static Map<String, Object> perform(String operation, Map<String, Object> fields) {
    switch (operation) {
      case "open":
        String addresses = String.join(",", texts(fields.get("addresses")));
        client = Tranca.at(addresses)
            .namespace((String) fields.get("namespace"))
            .client((String) fields.get("client"))
            .timeToLive(Duration.ofMillis((Long) fields.get("ttlMs")))
            .connect();
        return Map.of("parallel", true, "session", client.session());
      case "close":
        client.close();
        return Map.of();
      default:
        return client.request(operation, fields);
    }
  }

  @SuppressWarnings("unchecked")
  private static List<String> texts(Object list) {
    return (List<String>) list;
  }
}
