package io.natrium.http.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the bytes of a client, and decodes them only on demand: pipelined requests and tiny chunks
 * take far more memory as objects. It reads a little ahead, and so notices a client that leaves.
 * Owner: the connection's loop.
 */
final class Inbound extends ChannelInboundHandlerAdapter {
  private static final int READ_AHEAD = 64 << 10;
  private static final int SLICE = 8 << 10;

  private final Channel channel;
  private final BufferBudget.Share share;
  private final Runnable changed;
  private final ArrayDeque<ByteBuf> received = new ArrayDeque<>(2);
  private final ArrayDeque<HttpObject> decoded = new ArrayDeque<>(2);
  private long held;
  private long inDecoder;
  private boolean hasEnded;

  Inbound(Channel channel, BufferBudget.Share share, Runnable changed) {
    this.channel = channel;
    this.share = share;
    this.changed = changed;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    received.add(bytes);
    hold(bytes.capacity());
    changed.run();
    applyReads();
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    // Not passed on: a decoder that has produced nothing would ask for another read.
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent || event instanceof SslCloseCompletionEvent) {
      hasEnded = true;
      changed.run();
    }
  }

  /** Whether the client will send nothing more. It may still wait for answers. */
  boolean hasEnded() {
    return hasEnded;
  }

  /** Whether bytes were decoded that have not given a part yet. */
  boolean isWithinPart() {
    return inDecoder > 0;
  }

  /** Takes what the decoder has produced. */
  void decoded(HttpObject part) {
    decoded.add(part);
  }

  /**
   * The next part of a request, which stays the next until {@link #remove}; null if it has not
   * arrived.
   */
  @Nullable HttpObject peek() {
    while (decoded.isEmpty() && !received.isEmpty()) {
      ByteBuf first = received.element();
      ByteBuf slice = first.readRetainedSlice(Math.min(SLICE, first.readableBytes()));
      int size = slice.readableBytes();
      if (!first.isReadable()) {
        hold(-first.capacity());
        received.remove().release();
        applyReads();
      }
      channel.pipeline().context(this).fireChannelRead(slice);
      long more = decoded.isEmpty() ? size : -inDecoder;
      inDecoder += more;
      share.add(more);
    }
    return decoded.peek();
  }

  void remove() {
    ReferenceCountUtil.release(decoded.remove());
  }

  /** Drops all that has arrived. */
  void clear() {
    received.forEach(ByteBuf::release);
    received.clear();
    decoded.forEach(ReferenceCountUtil::release);
    decoded.clear();
    hold(-held);
    applyReads();
  }

  private void hold(long more) {
    held += more;
    share.add(more);
  }

  private void applyReads() {
    channel.config().setAutoRead(held < READ_AHEAD);
  }
}
