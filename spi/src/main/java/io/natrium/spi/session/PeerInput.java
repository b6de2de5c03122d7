package io.natrium.spi.session;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;

/** What comes from the peer of a {@link ClientSession}. Thread: the peer's loop. */
@Stable
@DoNotImplement
public interface PeerInput {

  /**
   * Says what the protocol keeps of a frame whose end has not come, after each read that leaves or
   * ends one. Memory for unfinished frames has a budget, which all peers share: where it is used
   * up, reads of a peer with a large frame pause, and peers that make no progress are closed.
   *
   * @param held bytes that are kept, 0 for none
   * @param whole length that the frame will have, 0 if that is not known
   */
  void hold(int held, int whole);

  /** Stops or resumes reading from the peer, beside the pauses of the kernel. Calls alternate. */
  void pause(boolean pause);

  /**
   * The message of the last publish or verdict as subscribers got it, after mappings and
   * interceptors. Valid until the next publish or flush, and only if the message was not refused.
   */
  Message routed();

  /**
   * The reason that an interceptor gave the peer for the last publish or verdict, whose result is
   * then {@link PublishResult#DENIED}; empty if it gave none. One short line of printable text.
   * Valid until the next publish or flush. Since SPI 1.3.
   */
  String refusal();
}
