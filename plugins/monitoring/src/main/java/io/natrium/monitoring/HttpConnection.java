package io.natrium.monitoring;

import io.natrium.spi.Registration;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.PeerInfo;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection: reads a request, has its answer written on another thread, sends that in slices,
 * and reads the next. A peer that sends or takes nothing for too long is closed. Owned by the loop
 * of its channel.
 */
final class HttpConnection extends ChannelInboundHandlerAdapter {

  private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
  private static final int SLICE = 64 * 1024;
  private static final long FIRST_REQUEST_SECONDS = 5;
  private static final long NEXT_REQUEST_SECONDS = 120;
  private static final long SLICE_SECONDS = 30;

  private final IoLoop loop;
  private final PeerInfo peer;
  private final HttpListener.Service service;
  private final ClientUpgrade clients;
  private Registration timer = () -> {};
  private int unsent; // bytes of the answer that is being sent
  private boolean answering;
  private boolean last;
  private boolean inputOver;

  HttpConnection(IoLoop loop, PeerInfo peer, HttpListener.Service service, ClientUpgrade clients) {
    this.loop = loop;
    this.peer = peer;
    this.service = service;
    this.clients = clients;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    limit(context, FIRST_REQUEST_SECONDS);
    context.fireChannelActive();
  }

  private void limit(ChannelHandlerContext context, long seconds) {
    if (context.channel().isActive()) {
      service.peers().active(context.channel(), unsent);
    }
    timer.close();
    timer = loop.schedule(context::close, seconds, TimeUnit.SECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    try {
      timer.close();
      answering = true;
      service.peers().active(context.channel(), 0);
      context.channel().config().setAutoRead(false);
      take(context, (FullHttpRequest) message);
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private void take(ChannelHandlerContext context, FullHttpRequest request) {
    last |= !HttpUtil.isKeepAlive(request);
    if (request.decoderResult().isFailure()) {
      last = true;
      boolean large = request.decoderResult().cause() instanceof TooLongHttpHeaderException;
      HttpResponseStatus status =
          large
              ? HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE
              : HttpResponseStatus.BAD_REQUEST;
      send(context, Answer.text(status.code(), status.toString()));
      return;
    }
    FullHttpRequest head = request.replace(Unpooled.EMPTY_BUFFER); // outlives the bytes received
    ClientAccess.Ends ends =
        new ClientAccess.Ends(
            ((InetSocketAddress) context.channel().remoteAddress()).getAddress(),
            ((InetSocketAddress) context.channel().localAddress()).getAddress());
    service
        .site()
        .answer(head, ends, context.channel()::isActive)
        .thenAcceptAsync(written -> answer(context, head, written), loop::execute)
        .exceptionally(
            failure -> {
              exceptionCaught(context, failure);
              return null;
            });
  }

  private void answer(ChannelHandlerContext context, FullHttpRequest request, Answer written) {
    if (written == Answer.UPGRADE && context.channel().isActive()) {
      clients.begin(context, request, loop, peer);
    } else {
      send(context, written);
    }
  }

  private void send(ChannelHandlerContext context, Answer written) {
    if (!context.channel().isActive()) {

      return;
    }
    unsent = written.body().length;
    HttpResponse head =
        new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(written.status()));
    HttpHeaders headers = head.headers();
    written.headers().forEach(headers::set);
    headers.set(
        "Date", DateTimeFormatter.RFC_1123_DATE_TIME.format(ZonedDateTime.now(ZoneOffset.UTC)));
    headers.set("X-Content-Type-Options", "nosniff"); // no page may run a document as a script
    headers.set("Content-Length", written.body().length);
    if (last) {
      headers.set("Connection", "close");
    }
    context.write(head);
    send(context, written.body(), 0);
  }

  /** Sends from a place on; a slice at a time, so that little of an answer is copied at once. */
  private void send(ChannelHandlerContext context, byte[] body, int from) {
    int length = Math.min(SLICE, body.length - from);
    boolean whole = from + length == body.length;
    ByteBuf slice = Unpooled.wrappedBuffer(body, from, length);
    limit(context, SLICE_SECONDS);
    context
        .writeAndFlush(whole ? new DefaultLastHttpContent(slice) : new DefaultHttpContent(slice))
        .addListener(
            sent -> {
              if (!sent.isSuccess()) {
                context.close();
              } else if (whole) {
                answered(context);
              } else {
                send(context, body, from + length);
              }
            });
  }

  private void answered(ChannelHandlerContext context) {
    unsent = 0;
    answering = false;
    if (last) {
      context.close();
      return;
    }
    limit(context, NEXT_REQUEST_SECONDS);
    context.channel().config().setAutoRead(true); // takes the next at once if it is here
    if (inputOver && !answering) {
      context.close();
    }
  }

  /** The peer will send nothing more, but may wait for an answer. */
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event == ChannelInputShutdownEvent.INSTANCE) {
      inputOver = true;
      if (!answering) {
        context.close();
      }
    }
    context.fireUserEventTriggered(event);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
    LOG.debug("A connection of monitoring failed: {}", thrown.toString());
    context.close();
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    timer.close();

    context.fireChannelInactive();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    service.peers().forget(context.channel());
    timer.close();
  }
}
