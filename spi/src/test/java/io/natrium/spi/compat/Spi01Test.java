package io.natrium.spi.compat;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.natrium.spi.config.CertificatePair;
import io.natrium.spi.config.OcspPeerOptions;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.CloseNotice;
import io.natrium.spi.transport.Farewell;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.Landing;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.transport.TlsInfo;
import io.natrium.spi.transport.TlsSpec;
import java.io.IOException;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Callers of either SPI version reach callbacks of the other. */
@SuppressWarnings("deprecation")
class Spi01Test {

  private static final byte[] NOTHING = new byte[0];

  private final List<Object> calls = new ArrayList<>();
  private final TlsOptions options =
      TlsOptions.defaults()
          .withCertificates(List.of(new CertificatePair("c.pem", "k.pem")))
          .withCaFile("ca.pem")
          .withVerify(true)
          .withVerifyAndMap(true)
          .withMinVersion("1.3")
          .withCipherSuites(List.of("suite"))
          .withCurvePreferences(List.of("curve"))
          .withTimeout(Duration.ofSeconds(7))
          .withHandshakeFirst(true)
          .withPinnedCerts(Set.of("ab"))
          .withOcspPeer(OcspPeerOptions.defaults().withVerify(true));

  @Test
  void aFormerTransportGetsOneSpecForEachOptionsObject() throws IOException {
    Transport former =
        new Transport() {
          @Override
          public void prepare(TlsSpec spec) {
            calls.add(spec);
          }

          @Override
          public CompletionStage<TlsInfo> startTls(
              TlsSpec spec, boolean asClient, byte[] received) {
            calls.add(spec);
            return null;
          }
        };

    former.prepare(options);
    former.startTls(options, false, NOTHING);
    former.prepare(options.withVerify(true)); // equal, as after a reload that renews the files

    assertEquals(TlsSpec.of(options), calls.get(0));
    assertSame(calls.get(0), calls.get(1));
    assertNotSame(calls.get(0), calls.get(2));

    current().prepare((TlsSpec) calls.get(0));
    assertSame(options, calls.get(3));
  }

  @Test
  void aCurrentTransportGetsAllOfASpec() throws IOException {
    TlsSpec spec = TlsSpec.of(options);

    current().prepare(spec);
    current().startTls(spec, true, NOTHING);

    assertEquals(options, calls.get(0));
    assertSame(calls.get(0), calls.get(1));
  }

  private Transport current() {
    return new Transport() {
      @Override
      public void prepare(TlsOptions tls) {
        calls.add(tls);
      }

      @Override
      public CompletionStage<TlsInfo> startTls(TlsOptions tls, boolean asClient, byte[] received) {
        calls.add(tls);
        return null;
      }
    };
  }

  @Test
  void defaultsDoNotCallEachOtherForever() {
    Transport plain = new Transport();
    MonitorEndpoint mute = () -> "MUTEZ";

    assertThrows(IOException.class, () -> plain.prepare(options));
    assertThrows(IOException.class, () -> plain.prepare(TlsSpec.of(options)));
    assertThrows(
        AbstractMethodError.class, () -> plain.startTls(TlsSpec.of(options), true, NOTHING));
    assertThrows(AbstractMethodError.class, () -> mute.answer(MonitorRequest.EMPTY, new JsonOut()));
    assertEquals(Optional.empty(), new Handler().farewell());
    assertEquals(Optional.empty(), new Handler().closeNotice());
    assertNull(new Handler().readTarget());
  }

  @Test
  void closeNoticesCrossInBothDirections() {
    for (Farewell.Kind kind : Farewell.Kind.values()) {
      Optional<Farewell> farewell = Optional.of(new Farewell(kind, "bye"));
      Optional<CloseNotice> notice =
          Optional.of(new CloseNotice(CloseNotice.Kind.valueOf(kind.name()), "bye"));
      Handler former =
          new Handler() {
            @Override
            public Optional<Farewell> farewell() {
              return super.farewell().or(() -> farewell);
            }
          };
      Handler current =
          new Handler() {
            @Override
            public Optional<CloseNotice> closeNotice() {
              return super.closeNotice().or(() -> notice);
            }
          };

      assertEquals(notice, former.closeNotice());
      assertEquals(farewell, current.farewell());
    }
    assertEquals(Farewell.Kind.values().length, CloseNotice.Kind.values().length);
  }

  @Test
  void aLandingIsAReadTarget() {
    class Direct extends Handler implements Landing {
      @Override
      public Landing landing() {
        return this;
      }

      @Override
      public byte[] array() {
        return new byte[8];
      }

      @Override
      public int offset() {
        return 0;
      }

      @Override
      public int room() {
        return 8;
      }

      @Override
      public void landed(int count) {
        calls.add(count);
      }
    }

    new Direct().readTarget().filled(5);

    assertEquals(List.of(5), calls);
  }

  @Test
  void withMethodsKeepTheChecksOfTheConstructor() {
    assertThrows(NullPointerException.class, () -> options.withCaFile(null));
  }

  private static class Handler implements StreamHandler {
    @Override
    public void onOpen(StreamChannel channel) {}

    @Override
    public void onBytes(byte[] buffer, int offset, int length) {}

    @Override
    public Outbound outbound() {
      return null;
    }

    @Override
    public void onClosed(CloseCause cause) {}
  }

  private static class Transport implements Listener, StreamChannel {
    @Override
    public SocketAddress boundAddress() {
      return null;
    }

    @Override
    public CompletionStage<Void> stopAccepting() {
      return null;
    }

    @Override
    public PeerInfo peer() {
      return null;
    }

    @Override
    public IoLoop loop() {
      return null;
    }

    @Override
    public void requestFlush() {}

    @Override
    public void pauseReads() {}

    @Override
    public void resumeReads() {}

    @Override
    public Optional<TlsInfo> tls() {
      return Optional.empty();
    }

    @Override
    public void close(boolean flushFirst) {}
  }
}
