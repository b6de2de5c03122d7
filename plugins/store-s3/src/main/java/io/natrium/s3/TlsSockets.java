package io.natrium.s3;

import io.natrium.spi.config.TextFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.function.Supplier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes TLS sockets that another thread can close during a write. Thread: any. */
final class TlsSockets extends SSLSocketFactory {
  private static final Logger LOG = LoggerFactory.getLogger(TlsSockets.class);

  private final Supplier<SSLSocketFactory> factory;

  private TlsSockets(Supplier<SSLSocketFactory> factory) {
    this.factory = factory;
  }

  /** Reads the authorities of a file; takes the JDK's without one. */
  static TlsSockets trusting(String caFile) throws IOException {
    if (caFile.isEmpty()) {
      return new TlsSockets(HttpsURLConnection::getDefaultSSLSocketFactory);
    }
    try {
      KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
      authorities.load(null, null);
      for (Certificate each : TextFile.readCertificates(Path.of(caFile), LOG::warn)) {
        authorities.setCertificateEntry("ca" + authorities.size(), each);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
      trust.init(authorities);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return new TlsSockets(context::getSocketFactory);
    } catch (IOException | GeneralSecurityException e) {
      throw new IOException("ca_file cannot be read: " + e, e);
    }
  }

  /** Without SO_LINGER, a close waits for a blocked write in order to send close_notify. */
  private static Socket abortable(Socket socket) throws IOException {
    socket.setSoLinger(true, 0);
    return socket;
  }

  @Override
  public Socket createSocket() throws IOException {
    return abortable(factory.get().createSocket());
  }

  @Override
  public Socket createSocket(Socket plain, String host, int port, boolean autoClose)
      throws IOException {
    return abortable(factory.get().createSocket(plain, host, port, autoClose));
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return abortable(factory.get().createSocket(host, port));
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return abortable(factory.get().createSocket(host, port));
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    return abortable(factory.get().createSocket(host, port, local, localPort));
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    return abortable(factory.get().createSocket(host, port, local, localPort));
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return factory.get().getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return factory.get().getSupportedCipherSuites();
  }
}
