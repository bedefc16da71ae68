package tranca;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/** An SSLContext that reads its files for each connection, so that a new certificate needs no restart. */
final class ReloadingContext extends SSLContext {
  /** Builds an SSLContext from the contents of the files, which it gets in the order of their paths. */
  interface Loader {
    SSLContext load(List<byte[]> contents) throws IOException, GeneralSecurityException;
  }

  private final Spi spi;

  static ReloadingContext of(List<Path> files, Loader loader) throws IOException, GeneralSecurityException {
    return new ReloadingContext(new Spi(files, loader));
  }

  private ReloadingContext(Spi spi) {
    super(spi, spi.loaded.context.getProvider(), spi.loaded.context.getProtocol());
    this.spi = spi;
  }

  /** Returns the error of the last attempt to read the files, or null if it succeeded. */
  Exception failure() {
    return spi.failure;
  }

  private static final class Loaded {
    final List<ByteBuffer> contents;
    final SSLContext context;

    Loaded(List<ByteBuffer> contents, SSLContext context) {
      this.contents = contents;
      this.context = context;
    }
  }

  private static final class Spi extends SSLContextSpi {
    private final List<Path> files;
    private final Loader loader;
    private volatile Loaded loaded;
    private volatile Exception failure;

    Spi(List<Path> files, Loader loader) throws IOException, GeneralSecurityException {
      this.files = files;
      this.loader = loader;
      load();
    }

    private void load() throws IOException, GeneralSecurityException {
      List<byte[]> contents = new ArrayList<>();
      List<ByteBuffer> comparable = new ArrayList<>();
      for (Path file : files) contents.add(Files.readAllBytes(file));
      for (byte[] content : contents) comparable.add(ByteBuffer.wrap(content));
      if (loaded == null || !loaded.contents.equals(comparable)) loaded = new Loaded(comparable, loader.load(contents));
    }

    /**
     * Reads the files again, and returns their context. If one is half written or deleted, returns the last good
     * context.
     */
    private SSLContext current() {
      try {
        load();
        failure = null;
      } catch (IOException | GeneralSecurityException | IllegalArgumentException error) {
        failure = error;
      }
      return loaded.context;
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) throws KeyManagementException {
      throw new KeyManagementException("this context takes its keys from " + files);
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
      return current().getSocketFactory();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
      return current().getServerSocketFactory();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
      return current().createSSLEngine();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
      return current().createSSLEngine(host, port);
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
      return loaded.context.getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
      return loaded.context.getClientSessionContext();
    }
  }
}
