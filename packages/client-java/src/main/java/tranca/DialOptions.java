package tranca;

import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLContext;

/** The settings that all connections of one client share: its name and its credentials. */
final class DialOptions {
  final String client;
  final SSLContext tls;
  final String serverName;
  final String token;
  /** True once the JDK has rejected the cluster's certificate names and {@link CertificateNames} has accepted them. */
  volatile boolean hasOddNames;

  DialOptions(String client, SSLContext tls, String serverName, String token) {
    this.client = client;
    this.tls = tls;
    this.serverName = serverName;
    this.token = token;
    int max = Contract.PROTOCOL.limit("authSizeMax");
    if (token != null && token.getBytes(StandardCharsets.UTF_8).length > max) {
      throw new IllegalArgumentException("token: expected at most " + max + " bytes");
    }
  }

  /**
   * Throws if the token would travel to another machine without TLS. This also covers addresses that a member has
   * named.
   */
  void mustNotExpose(String address) {
    if (token != null && tls == null && !Address.parse(address).isLoopback()) {
      throw new IllegalArgumentException("a token for " + address + " is not sent without TLS");
    }
  }
}
