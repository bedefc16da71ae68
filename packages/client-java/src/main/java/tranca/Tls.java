package tranca;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * Builds the SSLContext for a cluster with TLS, from the files that `tranca cert` writes. The files are read again for
 * each connection, so new certificates need no restart.
 */
public final class Tls {
  private static final String PEM_BEGIN = "-----BEGIN PRIVATE KEY-----";
  private static final String PEM_END = "-----END PRIVATE KEY-----";

  private Tls() {}

  /**
   * Returns a context that trusts members with a certificate from this authority. It has no client certificate, so also
   * set a token.
   */
  public static SSLContext authority(Path ca) throws IOException, GeneralSecurityException {
    return ReloadingContext.of(List.of(ca), contents -> context(certificates(ca, contents.get(0)), null));
  }

  /**
   * Returns a context that trusts this authority, and presents a client certificate. The key must be PKCS #8 in PEM.
   */
  public static SSLContext files(Path ca, Path certificate, Path key) throws IOException, GeneralSecurityException {
    return ReloadingContext.of(List.of(ca, certificate, key), contents -> {
      KeyStore own = emptyStore();
      Certificate[] chain = certificates(certificate, contents.get(1)).toArray(new Certificate[0]);
      own.setKeyEntry("client", privateKey(key, contents.get(2)), new char[0], chain);
      KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(own, new char[0]);
      return context(certificates(ca, contents.get(0)), keys);
    });
  }

  private static SSLContext context(Collection<? extends Certificate> authorities, KeyManagerFactory keys)
      throws IOException, GeneralSecurityException {
    KeyStore trusted = emptyStore();
    int number = 0;
    for (Certificate authority : authorities) trusted.setCertificateEntry("ca" + number++, authority);
    TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys == null ? null : keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    return store;
  }

  private static Collection<? extends Certificate> certificates(Path file, byte[] content) throws CertificateException {
    try {
      Collection<? extends Certificate> found =
          CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(content));
      if (found.isEmpty()) throw new CertificateException("it is empty");
      return found;
    } catch (CertificateException error) {
      throw new CertificateException(file + ": expected a certificate in PEM (" + error.getMessage() + ")", error);
    }
  }

  private static PrivateKey privateKey(Path file, byte[] content) throws GeneralSecurityException {
    String text = new String(content, StandardCharsets.US_ASCII);
    int begin = text.indexOf(PEM_BEGIN);
    int end = text.indexOf(PEM_END);
    if (begin < 0 || end < begin) {
      throw new InvalidKeySpecException(file + " has no '" + PEM_BEGIN + "'; openssl pkcs8 -topk8 -nocrypt converts it");
    }
    byte[] key = Base64.getMimeDecoder().decode(text.substring(begin + PEM_BEGIN.length(), end));
    for (String algorithm : new String[] {"EC", "RSA"}) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(key));
      } catch (InvalidKeySpecException error) {
        // The key is not of this algorithm, so try the next one.
      }
    }
    throw new InvalidKeySpecException(file + ": expected an EC or RSA key");
  }
}
