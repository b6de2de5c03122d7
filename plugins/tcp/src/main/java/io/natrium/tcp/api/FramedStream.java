package io.natrium.tcp.api;

import io.natrium.spi.Stable;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.tcp.netty.Backlog;
import io.natrium.tcp.netty.NettyStream;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import java.util.Optional;

/**
 * Joins a pipeline to a protocol of the server. Its {@link #handler} reads and writes {@code
 * ByteBuf}s, which the handlers before it make from frames and into frames. Owner: its loop.
 */
@Stable
public final class FramedStream {
  /**
   * What a codec holds back while {@link #readsPaused}, such as frames that would grow when they
   * are decompressed.
   */
  public interface HeldInput {
    /** Bytes that are held, for whatever reason. */
    long bytes();

    /** Whether there is something to go on with. */
    boolean isReady();

    /** Goes on until it has nothing left, or reads are paused again. */
    void readOn();
  }

  private record HeldBacklog(HeldInput held) implements Backlog {
    @Override
    public long bytes() {
      return held.bytes();
    }

    @Override
    public boolean isReady() {
      return held.isReady();
    }

    @Override
    public void readOn() {
      held.readOn();
    }
  }

  private final NettyStream stream;

  FramedStream(NettyStream stream) {
    this.stream = stream;
  }

  /** The connection of the stream in a pipeline, if that has one. */
  public static Optional<StreamChannel> channelOf(ChannelPipeline pipeline) {
    return Optional.ofNullable(pipeline.get(NettyStream.class));
  }

  /** The last handler of the pipeline. */
  public ChannelHandler handler() {
    return stream;
  }

  /** The connection as the protocol sees it. */
  public StreamChannel channel() {
    return stream;
  }

  /** Whether the protocol wants no bytes now. */
  public boolean readsPaused() {
    return stream.readsPaused();
  }

  /** Names the codec that holds input back, before the first byte. */
  public void heldInput(HeldInput held) {
    stream.backlog(new HeldBacklog(held));
  }

  /** Has {@link HeldInput#bytes} counted against the limits of the connection. */
  public void heldInputChanged() {
    stream.tellHeldBack();
  }

  /**
   * Closes because the framing has ended. The protocol still gets its input, and sends its output.
   */
  public void endInput(CloseCause why) {
    stream.endInput(why);
  }
}
