package io.natrium.monitoring;

import io.natrium.spi.protocol.ProtocolProvider;
import io.natrium.spi.protocol.Protocols;
import io.natrium.spi.transport.Endpoint;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.tcp.api.NettyHost;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshakerFactory;
import io.netty.handler.flow.FlowControlHandler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Makes the connection of a dashboard one of a client, which speaks the server's own protocol over
 * WebSocket and has the rights of its credentials. Thread: the loop of the connection.
 *
 * @param encrypted whether the listener is
 */
record ClientUpgrade(
    Protocols protocols, NettyHost tcp, boolean encrypted, ClientAccess access, KeptLogins logins) {

  private static final String PROTOCOL = "nats";
  private static final int FRAMING = 64 * 1024;
  private static final int LOGIN_ENDED = 4001;

  /** Answers the request and replaces what stands in the pipeline. */
  void begin(ChannelHandlerContext context, FullHttpRequest request, IoLoop loop, PeerInfo peer) {
    Optional<ProtocolProvider> protocol = protocols.byName(PROTOCOL);
    if (protocol.isEmpty()) {
      context.close();
      return;
    }
    int largest = protocol.get().maxMessage() + FRAMING;
    List<String> offered =
        Stream.of(request.headers().get("Sec-WebSocket-Protocol", "").split(","))
            .map(String::strip)
            .toList();
    Optional<String> ticket =
        offered.stream().filter(LoginKeeper.SUBPROTOCOL.asMatchPredicate()).findFirst();
    WebSocketServerHandshaker handshaker =
        new WebSocketServerHandshakerFactory(null, ticket.orElse(null), false, largest)
            .newHandshaker(request);
    if (handshaker == null) {
      WebSocketServerHandshakerFactory.sendUnsupportedVersionResponse(context.channel())
          .addListener(sent -> context.close());
      return;
    }
    handshaker
        .handshake(context.channel(), request)
        .addListener(
            answered -> {
              if (answered.isSuccess()) {
                join(context, protocol.get(), loop, peer, ticket, access.attributes(offered));
              } else {
                context.close();
              }
            });
  }

  private void join(
      ChannelHandlerContext context,
      ProtocolProvider protocol,
      IoLoop loop,
      PeerInfo peer,
      Optional<String> ticket,
      Map<String, String> terms) {
    Endpoint endpoint =
        new Endpoint(peer.host(), 0, encrypted, List.of(), Optional.empty(), Optional.empty());
    Map<String, String> attributes = new HashMap<>(terms);
    if (ticket.isPresent()) {
      Optional<LoginKeeper> keeper = LoginKeeper.of(logins, ticket.get(), context.channel());
      if (keeper.isEmpty()) {
        context
            .writeAndFlush(new CloseWebSocketFrame(LOGIN_ENDED, "the login has ended"))
            .addListener(ChannelFutureListener.CLOSE);
        return;
      }
      attributes.put(PeerInfo.NONCE, keeper.get().nonce());
      context.pipeline().addLast(keeper.get());
    }
    PeerInfo client =
        new PeerInfo("ws", peer.host(), peer.port(), attributes, Optional.of(endpoint));
    ChannelPipeline pipeline = context.pipeline();
    pipeline.addLast(new ClientFrames(), tcp.stream(loop, client, protocol::accept).handler());
    pipeline.remove(FlowControlHandler.class);
    pipeline.remove(context.handler());
    context.channel().config().setAutoRead(true);
  }
}
