package tranca;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;

/** The HTTP client for one gateway. It adds the client's credentials to each request. */
final class GatewayEndpoint {
  private static final int ANSWER_MS = 2_000;
  private static final int ANSWER_SIZE_MAX = 1_048_576;

  static final class Answer {
    final Map<String, Object> fields;
    /** True if the gateway is in an emergency, and so has answered without the cluster. */
    final boolean isAlone;

    Answer(Map<String, Object> fields, boolean isAlone) {
      this.fields = fields;
      this.isAlone = isAlone;
    }
  }

  final String url;
  private final URI base;
  private final DialOptions dialing;

  GatewayEndpoint(String url, DialOptions dialing) {
    if (!url.matches("https?://[^/@?#\\s]+/?")) {
      throw new IllegalArgumentException("emergencyGateway: expected http://host:port or https://host:port");
    }
    base = URI.create(url);
    if (base.getScheme().equals("http") && dialing.token != null && !Address.parse(base.getAuthority()).isLoopback()) {
      throw new IllegalArgumentException("emergencyGateway: a token for " + url + " is not sent without TLS, expected https://");
    }
    this.url = url;
    this.dialing = dialing;
  }

  /** Sends one HTTP request, and returns the answer. `body` is sent as JSON, and may be null. */
  Answer call(String method, String path, Map<String, ?> body, Map<String, String> headers) {
    try {
      HttpURLConnection connection = open(method, path, headers);
      if (body != null) {
        connection.setDoOutput(true);
        try (OutputStream out = connection.getOutputStream()) {
          out.write(Json.write(body).getBytes(StandardCharsets.UTF_8));
        }
      }
      int status = connection.getResponseCode();
      String text;
      try (InputStream in = status >= 400 ? connection.getErrorStream() : connection.getInputStream()) {
        text = in == null ? "" : new String(in.readNBytes(ANSWER_SIZE_MAX), StandardCharsets.UTF_8);
      }
      if (status >= 500) throw unreachable("it answered " + status);
      if (status == 410) throw new SessionLostException("the cluster does not know the session of the emergency gateway", Map.of());
      Map<String, Object> fields = text.isEmpty() ? Map.of() : Json.read(text);
      if (status >= 300) throw new RefusedException(path.replace("/v1/ops/", ""), "" + fields.getOrDefault("type", "unknown"), fields);
      return new Answer(fields, "0".equals(connection.getHeaderField("Tranca-Safe-Ms")));
    } catch (IOException | IllegalArgumentException error) {
      throw unreachable(error.getMessage() == null ? error.toString() : error.getMessage());
    }
  }

  private HttpURLConnection open(String method, String path, Map<String, String> headers) throws IOException {
    HttpURLConnection connection = (HttpURLConnection) base.resolve(path).toURL().openConnection(Proxy.NO_PROXY);
    if (connection instanceof HttpsURLConnection && dialing.tls != null) {
      ((HttpsURLConnection) connection).setSSLSocketFactory(dialing.tls.getSocketFactory());
    }
    connection.setRequestMethod(method);
    connection.setConnectTimeout(ANSWER_MS);
    connection.setReadTimeout(ANSWER_MS);
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty("Accept", "application/json");
    connection.setRequestProperty("Content-Type", "application/json");
    if (dialing.token != null) connection.setRequestProperty("Authorization", "Bearer " + dialing.token);
    headers.forEach(connection::setRequestProperty);
    return connection;
  }

  private UnreachableException unreachable(String said) {
    return new UnreachableException("the emergency gateway has not answered (" + url + ": " + said + ")", Map.of(url, said));
  }
}
