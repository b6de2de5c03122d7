package io.natrium.tcp.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.natrium.spi.config.CertificatePair;
import io.natrium.spi.config.OcspPeerOptions;
import io.natrium.spi.config.TlsOptions;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslEngine;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.ImmediateExecutor;
import java.net.Socket;
import java.nio.file.Path;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The alerts are those that nats-server sends for the same certificates. */
class CertificateAlertTest {

  @ParameterizedTest
  @CsvSource({"JDK,TLSv1.2", "JDK,TLSv1.3", "NATIVE,TLSv1.2", "NATIVE,TLSv1.3"})
  void shouldSayWhyACertificateIsRejected(TlsEngine engine, String version) throws Exception {
    assumeTrue(engine == TlsEngine.JDK || OpenSsl.isAvailable(), "no library for this platform");
    TlsOptions spec =
        new TlsOptions(
            List.of(new CertificatePair(file("ec-cert"), file("ec-key"))),
            file("alert-ca-cert"),
            true,
            false,
            false,
            false,
            List.of(),
            List.of(),
            "1.2",
            Duration.ofSeconds(2),
            false,
            Duration.ZERO,
            Set.of(),
            0,
            OcspPeerOptions.NONE,
            false);
    TlsContext server = TlsContext.of(spec, false, engine, TlsMaterial.read(spec, false));

    assertEquals("unknown_ca", alert(server, version, "ec-client"));
    assertEquals("unknown_ca", alert(server, version, "alert-namesake"));
    assertEquals("certificate_expired", alert(server, version, "alert-expired"));
    assertEquals("bad_certificate", alert(server, version, "alert-server"));
    assertEquals("", alert(server, version, "alert-good"));
  }

  private static String file(String name) throws Exception {
    return Path.of(CertificateAlertTest.class.getResource("/tls/" + name + ".pem").toURI())
        .toString();
  }

  private static String alert(TlsContext context, String version, String name) throws Exception {
    SslHandler accepting =
        context.newHandler(ByteBufAllocator.DEFAULT, ImmediateExecutor.INSTANCE, null, -1);
    Side server = new Side(accepting);
    Side client =
        new Side(
            SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .protocols(version)
                .trustManager(PemFiles.certificates(file("ca-cert")))
                .keyManager(new Insistent(name))
                .build()
                .newHandler(ByteBufAllocator.DEFAULT, "localhost", 4222));
    try {
      while (!client.channel.outboundMessages().isEmpty() && server.channel.isOpen()) {
        client.sendTo(server);
        server.sendTo(client);
      }
      assertTrue(accepting.handshakeFuture().isDone());
      assertEquals(client.failures.isEmpty(), accepting.handshakeFuture().isSuccess());
      if (name.equals("ec-client") && !(accepting.engine() instanceof OpenSslEngine)) {
        String logged = accepting.handshakeFuture().cause().getMessage();
        assertTrue(logged.contains("PKIX"), logged);
      }
      return client.failures.isEmpty()
          ? ""
          : client.failures.get(0).replaceFirst(".*Received fatal alert: ", "");
    } finally {
      client.channel.finishAndReleaseAll();
      server.channel.finishAndReleaseAll();
    }
  }

  private static final class Side extends ChannelInboundHandlerAdapter {
    final List<String> failures = new ArrayList<>();
    final EmbeddedChannel channel;

    Side(SslHandler tls) {
      tls.setHandshakeTimeoutMillis(0);
      channel = new EmbeddedChannel(tls, this);
    }

    void sendTo(Side other) {
      while (other.channel.isOpen() && !channel.outboundMessages().isEmpty()) {
        other.channel.writeInbound(channel.<Object>readOutbound());
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      failures.add(cause.getMessage());
    }
  }

  /** Shows its certificate whichever authorities the server names. */
  private static final class Insistent extends X509ExtendedKeyManager {
    private final PemFiles.Identity identity;

    Insistent(String name) throws Exception {
      identity =
          PemFiles.identity(new CertificatePair(file(name + "-cert"), file("ec-client-key")));
    }

    @Override
    public String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
      return List.of(types).contains("EC") ? "own" : null;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return identity.chain();
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      return identity.key();
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
      return null;
    }

    @Override
    public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
      return null;
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
      return null;
    }

    @Override
    public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
      return null;
    }
  }
}
