package io.natrium.leafnode.tunnel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.leafnode.config.RemoteOptions;
import io.natrium.leafnode.config.RemoteUrl;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.memory.SpareArrays;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.wire.Quoted;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Map;
import java.util.zip.DataFormatException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client side of WebSocket (RFC 6455, LEAF-13, WS-06). Owned by the loop of the channel. */
public final class WebsocketTunnel extends HttpTunnel {

  private static final Logger LOG = LoggerFactory.getLogger(WebsocketTunnel.class);
  private static final String GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
  private static final String DEFLATE = "permessage-deflate";

  /** What a deflater and an inflater hold outside the heap. */
  private static final int ZLIB_BYTES = 300 << 10;

  private final SecureRandom random = new SecureRandom();
  private final StreamHandler inner;
  private final RemoteUrl url;
  private final RemoteOptions.Dialing dialing;
  private final String key;
  private final SpareArrays spares;
  private final HeapMeter zlib;
  private int counted;
  private WebsocketReader reader;
  private WebsocketWriter writer;

  public WebsocketTunnel(
      Way way, RemoteUrl url, RemoteOptions.Dialing dialing, MemoryBudget memory) {
    super(way);
    this.spares = memory.spares();
    this.zlib = memory.meter("leafnode_zlib", HeapMeter.Kind.LASTING, memory.total());
    byte[] bytes = new byte[16];
    random.nextBytes(bytes);
    this.inner = way.inner();
    this.url = url;
    this.dialing = dialing;
    this.key = Base64.getEncoder().encodeToString(bytes);
  }

  @Override
  String request() {
    return "GET %s/leafnode HTTP/1.1\r\nHost: %s\r\n".formatted(url.path(), url.address())
        + "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
        + "Sec-WebSocket-Key: %s\r\n".formatted(key)
        + (dialing.deflates()
            ? "Sec-WebSocket-Extensions: "
                + DEFLATE
                + "; server_no_context_takeover; client_no_context_takeover\r\n"
            : "")
        + (dialing.masks() ? "" : "Nats-No-Masking: true\r\n");
  }

  @Override
  void answered(String status, Map<String, String> headers) throws IOException {
    if (!status.startsWith("101")
        || !"websocket".equalsIgnoreCase(headers.get("upgrade"))
        || !expectedAccept().equals(headers.get("sec-websocket-accept"))) {
      throw new IOException("invalid websocket connection: " + Quoted.of(status));
    }
    String extensions = headers.getOrDefault("sec-websocket-extensions", "");
    boolean compressed = dialing.deflates() && extensions.contains(DEFLATE);
    if (compressed && !extensions.contains("server_no_context_takeover")) {
      throw new IOException("compression negotiation error");
    }
    boolean masks = dialing.masks() || !"true".equals(headers.get("nats-no-masking"));
    counted = compressed ? ZLIB_BYTES : 0;
    zlib.add(counted);
    writer = new WebsocketWriter(inner, masks ? random : null, compressed, spares);
    reader = new WebsocketReader(inner, this::control, compressed, spares);
  }

  private String expectedAccept() {
    try {
      return Base64.getEncoder()
          .encodeToString(MessageDigest.getInstance("SHA-1").digest((key + GUID).getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-1", e);
    }
  }

  @Override
  void receive(byte[] buffer, int offset, int length) {
    try {
      reader.read(ByteBuffer.wrap(buffer, offset, length));
    } catch (DataFormatException damaged) {
      LOG.error("{} - websocket read error: {}", url.address(), damaged.getMessage());
      channel().close(false);
    }
  }

  private void control(byte[] payload, int opcode) {
    if (opcode == WebsocketReader.PING) {
      writer.pong(payload);
      channel().requestFlush();
    } else if (opcode == WebsocketReader.CLOSE) {
      channel().close(false);
    }
  }

  @Override
  Outbound sending() {
    return writer;
  }

  @Override
  public void onClosed(CloseCause cause) {
    super.onClosed(cause);
    if (reader != null) {
      reader.end();
      writer.end();
      zlib.add(-counted);
    }
  }
}
