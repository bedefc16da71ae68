package tranca;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** The address of a member: `host`, `host:port` or `[IPv6]:port`. */
final class Address {
  private static final int PORT = 5555;
  private static final int MACHINES_MAX = 16;

  /** Looks up the IP addresses of a host name. */
  interface Resolver {
    InetAddress[] resolve(String host) throws UnknownHostException;
  }

  /** The resolver for all host names. It is a variable so that tests can replace it. */
  static volatile Resolver resolver = InetAddress::getAllByName;

  final String host;
  final int port;

  private Address(String host, int port) {
    this.host = host;
    this.port = port;
  }

  /** Parses an address. Throws IllegalArgumentException if the text is malformed. */
  static Address parse(String text) {
    int colon = text.lastIndexOf(':');
    boolean hasPort = colon >= 0 && !text.endsWith("]");
    String host = hasPort ? text.substring(0, colon) : text;
    String port = hasPort ? text.substring(colon + 1) : String.valueOf(PORT);
    boolean isBracketed = host.startsWith("[") && host.endsWith("]");
    String bare = isBracketed ? host.substring(1, host.length() - 1) : host;
    boolean isPort = port.matches("[0-9]{1,5}") && Integer.parseInt(port) > 0 && Integer.parseInt(port) < 65_536;
    if (bare.isEmpty() || !isPort || (bare.contains(":") && !isBracketed)) {
      throw new IllegalArgumentException("address '" + text + "', expected host:port, with IPv6 in brackets");
    }
    return new Address(bare, Integer.parseInt(port));
  }

  List<InetAddress> machines() throws UnknownHostException {
    List<InetAddress> all = List.of(resolver.resolve(host));
    return all.subList(0, Math.min(all.size(), MACHINES_MAX));
  }

  boolean isLoopback() {
    InetAddress machine = literal(host);
    return host.equals("localhost") || (machine != null && machine.isLoopbackAddress());
  }

  /** Parses `host` as an IP address. Returns null for a host name, which is never looked up here. */
  static InetAddress literal(String host) {
    if (!host.contains(":") && !host.matches("[0-9]+(\\.[0-9]+){1,3}")) return null;
    try {
      return InetAddress.getByName(host);
    } catch (UnknownHostException error) {
      return null;
    }
  }
}
