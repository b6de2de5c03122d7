package io.natrium.tcp.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.natrium.spi.config.CertificatePair;
import io.natrium.spi.config.OcspPeerOptions;
import io.natrium.spi.config.TlsOptions;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCertificateCompressionAlgorithm;
import io.netty.handler.ssl.OpenSslCertificateCompressionConfig;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.ZlibCertificateCompressionAlgorithm;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.concurrent.ImmediateExecutor;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

/** Which engine a context has where no property names one, and what the native one offers. */
class TlsEngineTest {

  private static final TlsEngine BEST = OpenSsl.isAvailable() ? TlsEngine.NATIVE : TlsEngine.JDK;

  private static TlsEngine chosen(String name, List<String> suites, boolean verify)
      throws Exception {
    return TlsEngine.chosen(material(name, suites, verify));
  }

  private static TlsMaterial material(String name, List<String> suites, boolean verify)
      throws Exception {
    TlsOptions spec =
        new TlsOptions(
            List.of(new CertificatePair(file(name + "-cert.pem"), file(name + "-key.pem"))),
            "",
            verify,
            false,
            false,
            false,
            suites,
            List.of(),
            "1.2",
            Duration.ofSeconds(2),
            false,
            Duration.ZERO,
            Set.of(),
            0,
            OcspPeerOptions.NONE,
            false);
    return TlsMaterial.read(spec, false);
  }

  private static String file(String name) throws URISyntaxException {
    return Path.of(TlsEngineTest.class.getResource("/tls/" + name).toURI()).toString();
  }

  @Test
  void shouldBeTheNativeOneWhereItIsThere() throws Exception {
    assertEquals(BEST, chosen("server", List.of(), false));
    assertEquals(BEST, chosen("ec", List.of(), false));
  }

  @Test
  void shouldNotCompressCertificatesForAClientThatOffersIt() throws Exception {
    assumeTrue(OpenSsl.isAvailable(), "no native engine for this platform");
    OpenSslCertificateCompressionAlgorithm refusing =
        new OpenSslCertificateCompressionAlgorithm() {
          @Override
          public byte[] compress(SSLEngine engine, byte[] certificate) throws SSLException {
            throw new SSLException("the server asks for a compressed certificate");
          }

          @Override
          public byte[] decompress(SSLEngine engine, int length, byte[] compressed)
              throws SSLException {
            throw new SSLException("the server has compressed its certificate");
          }

          @Override
          public int algorithmId() {
            return ZlibCertificateCompressionAlgorithm.INSTANCE.algorithmId();
          }
        };
    SslHandler offering =
        SslContextBuilder.forClient()
            .sslProvider(SslProvider.OPENSSL)
            .protocols("TLSv1.3")
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .option(
                OpenSslContextOption.CERTIFICATE_COMPRESSION_ALGORITHMS,
                OpenSslCertificateCompressionConfig.newBuilder()
                    .addAlgorithm(refusing, OpenSslCertificateCompressionConfig.AlgorithmMode.Both)
                    .build())
            .build()
            .newHandler(ByteBufAllocator.DEFAULT);
    TlsMaterial material = material("server", List.of(), false);
    EmbeddedChannel server =
        new EmbeddedChannel(
            TlsContext.of(material.spec(), false, TlsEngine.NATIVE, material)
                .newHandler(ByteBufAllocator.DEFAULT, ImmediateExecutor.INSTANCE, null, -1));
    EmbeddedChannel client = new EmbeddedChannel(offering);

    while (!client.outboundMessages().isEmpty()) {
      server.writeInbound(client.outboundMessages().remove());
      while (!server.outboundMessages().isEmpty()) {
        client.writeInbound(server.outboundMessages().remove());
      }
    }

    assertTrue(offering.handshakeFuture().isSuccess());
    client.finishAndReleaseAll();
    server.finishAndReleaseAll();
  }

  @Test
  void shouldBeJavasForWhatTheNativeOneMayNotHave() throws Exception {
    assertEquals(TlsEngine.JDK, chosen("client", List.of(), false), "a key of Ed25519");
    assertEquals(TlsEngine.JDK, chosen("server", List.of(), true), "keys of clients");
    assertEquals(TlsEngine.JDK, chosen("server", List.of("TLS_AES_128_GCM_SHA256"), false));
  }
}
