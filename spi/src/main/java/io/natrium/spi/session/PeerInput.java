package io.natrium.spi.session;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import java.time.Duration;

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
   * How long the peer has been read without a pause; zero during one. A keep-alive must not count
   * more silence than this, because the peer's bytes wait in its socket meanwhile.
   *
   * @since 1.4
   */
  Duration sincePause();

  /**
   * The message of the last publish or verdict as subscribers got it, after mappings and
   * interceptors. Valid until the next publish or flush, and only if the message was not refused.
   */
  Message routed();

  /**
   * The reason that an interceptor gave the peer for the last publish or verdict, whose result is
   * then {@link PublishResult#DENIED}; empty if it gave none. One short line of printable text.
   * With {@link PublishResult#OVER_QUOTA} it says which stream has not taken the message, and is
   * empty if a limiter has refused it. Valid until the next publish or flush. Since SPI 1.3.
   */
  String refusal();

  /**
   * Reports to audit observers that the protocol has refused a request because {@link
   * PeerRights#mayPublish} was false.
   *
   * @since 1.5
   */
  void reportRefusedPublish(String subject);

  /** Sets who is asked about each publish that has passed all checks. Since SPI 1.5. */
  void gate(RoutingGate gate);

  /**
   * Routes a message that the gate has taken over, with no further check. Since SPI 1.5.
   *
   * @param message borrowed for the call; it may have got other headers or another reply subject
   */
  PublishResult route(Message message);
}
