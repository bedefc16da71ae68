import java.io.ByteArrayInputStream;
import java.io.FileInputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Sends requests with the defaults of Java's HttpClient: see real-clients.test.ts. */
public class Ask {
  public static void main(String[] args) throws Exception {
    var store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null);
    var file = new FileInputStream(System.getenv("SSL_CERT_FILE"));
    store.setCertificateEntry("proxy", CertificateFactory.getInstance("X.509").generateCertificate(file));
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    var tls = SSLContext.getInstance("TLS");
    tls.init(null, trust.getTrustManagers(), null);
    var client = HttpClient.newBuilder().sslContext(tls).build();
    for (String line : args) {
      String[] words = line.split(" ");
      byte[] bytes = "x".repeat(Integer.parseInt(words[2])).getBytes();
      var body = words[3].equals("chunked")
          ? BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(bytes))
          : bytes.length == 0 ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(bytes);
      var request = HttpRequest.newBuilder(URI.create(words[1])).method(words[0], body)
          .header("tenant_id", "01").expectContinue(words[3].equals("expect")).build();
      var answer = client.send(request, BodyHandlers.ofByteArray());
      String own = answer.headers().firstValue("x-own").orElse("");
      System.out.println(answer.statusCode() + " " + own + " " + Base64.getEncoder().encodeToString(answer.body()));
    }
  }
}
