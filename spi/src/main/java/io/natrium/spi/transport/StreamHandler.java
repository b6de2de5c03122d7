package io.natrium.spi.transport;

import io.natrium.spi.Stable;
import java.util.Optional;

/**
 * The receiving side of a channel: a protocol's state for one peer. Every method is called on the
 * channel's loop and must not block; an exception thrown from one closes the channel.
 */
@Stable
public interface StreamHandler {

  /** The channel stands. Called once, before anything else. */
  void onOpen(StreamChannel channel);

  /**
   * Bytes from the peer. The array is borrowed until the method returns; the handler copies what it
   * keeps. The transport never hands over more than 1 MiB at once.
   */
  void onBytes(byte[] buffer, int offset, int length);

  /**
   * Memory of the handler for the next bytes, in place of {@link #onBytes}: where it waits for the
   * rest of a frame so large that a copy less is worth the question. A transport asks before it
   * hands over bytes if that spares it a copy, and need not.
   *
   * @return null where the next bytes are to come by {@link #onBytes}
   */
  default ReadTarget readTarget() {
    return null;
  }

  /**
   * Says how many bytes of the peer the transport keeps, because they are of no use to the handler
   * yet, such as a compressed message that has not ended, or because the handler paused its reads.
   * A transport that keeps more than a few KiB says so whenever that changes; the handler may pause
   * its reads or close the channel for it.
   *
   * @param bytes all that is kept at the moment, 0 for nothing
   */
  default void onHeldBack(long bytes) {}

  /**
   * True while the handler has paused reads and keeps messages that it will still deliver. A
   * transport that sees the peer's end meanwhile closes the channel only after reads have resumed.
   */
  default boolean holdsMessages() {
    return false;
  }

  /** What is to be sent; the same object for the life of the channel. Asked for after onOpen. */
  Outbound outbound();

  /**
   * Why the handler ends the channel, asked while it closes by a transport that can tell the peer.
   * Empty where the handler did not close it or has nothing to say.
   */
  default Optional<CloseNotice> closeNotice() {
    return Optional.empty();
  }

  /**
   * The channel is about to close, because the server is in lame duck mode, or because the protocol
   * or the transport is reloaded or unloaded. A handler whose protocol has words for it tells the
   * peer to look for another server. The server closes the channel later.
   */
  default void onLeaving() {}

  /** The peer half-closed or reset, or the channel was closed. Called once, after it nothing. */
  void onClosed(CloseCause cause);
}
