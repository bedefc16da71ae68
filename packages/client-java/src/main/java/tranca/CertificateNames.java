package tranca;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Compares a name with the alternative names of a certificate, letter by letter. It serves clusters whose name is no host name:
 * the JDK refuses to compare `erp_prod`, and drops all names of a certificate that has `erp.`.
 */
final class CertificateNames {
  private static final String SUBJECT_ALT_NAME = "2.5.29.17";
  /** The DER tags of the alternative names dNSName and iPAddress (RFC 5280, 4.2.1.6). */
  private static final byte DNS_NAME = (byte) 0x82;
  private static final byte IP_ADDRESS = (byte) 0x87;

  private CertificateNames() {}

  /** Throws unless the certificate has this name. The caller must have verified the certificate's chain. */
  static void verify(X509Certificate certificate, String name) throws SSLPeerUnverifiedException, UnknownHostException {
    InetAddress wanted = Address.literal(name);
    List<String> names = new ArrayList<>();
    byte[] extension = certificate.getExtensionValue(SUBJECT_ALT_NAME);
    // The extension is a DER octet string that contains a sequence of names, so it is unwrapped twice.
    ByteBuffer list = ByteBuffer.wrap(extension == null ? new byte[0] : next(ByteBuffer.wrap(next(ByteBuffer.wrap(extension)))));
    while (list.hasRemaining()) {
      byte tag = list.get(list.position());
      byte[] value = next(list);
      if (tag == DNS_NAME) {
        String host = new String(value, StandardCharsets.US_ASCII);
        if (wanted == null && host.equalsIgnoreCase(name)) return;
        names.add(host);
      } else if (tag == IP_ADDRESS) {
        InetAddress machine = InetAddress.getByAddress(value);
        if (machine.equals(wanted)) return;
        names.add(machine.getHostAddress());
      }
    }
    throw new SSLPeerUnverifiedException("its certificate is for " + names + ", expected " + name);
  }

  /** Reads one DER element, and returns its content. */
  private static byte[] next(ByteBuffer der) throws SSLPeerUnverifiedException {
    der.get();
    int size = der.get() & 0xff;
    if (size >= 0x80) {
      int digits = size - 0x80;
      size = 0;
      while (digits-- > 0) size = size << 8 | der.get() & 0xff;
    }
    if (size < 0 || size > der.remaining()) throw new SSLPeerUnverifiedException("the names of its certificate cannot be read");
    byte[] content = new byte[size];
    der.get(content);
    return content;
  }
}
