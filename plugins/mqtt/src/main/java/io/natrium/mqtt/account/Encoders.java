package io.natrium.mqtt.account;

import io.natrium.mqtt.message.MessageOrigin;
import io.natrium.mqtt.message.PublishEncoder;
import io.natrium.mqtt.session.Matched;
import io.natrium.spi.session.Message;

/**
 * Memory in which publishers write packets, so that no connection needs its own. A thread mostly
 * gets the same one, and locks it while it writes.
 */
public final class Encoders {

  private static final int COUNT = 64;

  private final Encoder[] all = new Encoder[COUNT];

  /** One part of the memory, which is its own lock. */
  public static final class Encoder {

    /** Null while it is idle. */
    private PublishEncoder packets;

    private boolean isUsed;
    private final Matched matched = new Matched();

    /** Writes a message as {@link #matched} says; see {@link PublishEncoder#write}. */
    public boolean write(Message message, int prefix, int version, int qos, long stored) {
      boolean retain = matched.keepsRetain() && MessageOrigin.isRetained(message);
      return packets().write(message, prefix, version, qos, retain, matched.identifiers(), stored);
    }

    /** Writes packets. */
    public PublishEncoder packets() {
      isUsed = true;
      if (packets == null) {
        packets = new PublishEncoder();
      }
      return packets;
    }

    /** Lets go of the array of a large packet, which no budget counts. Call it before unlocking. */
    public void release() {
      if (packets != null) {
        packets.packet().begin();
      }
    }

    private synchronized void trim() {
      if (!isUsed) {
        packets = null;
      }
      isUsed = false;
    }

    /** What subscriptions say of the message. */
    public Matched matched() {
      return matched;
    }
  }

  /** Makes them. */
  public Encoders() {
    for (int i = 0; i < COUNT; i++) {
      all[i] = new Encoder();
    }
  }

  /** The one to lock and use now. */
  public Encoder mine() {
    return all[(int) Thread.currentThread().threadId() & COUNT - 1];
  }

  /** Frees the last packets of those that nobody has used since the last call. */
  void trim() {
    for (Encoder each : all) {
      each.trim();
    }
  }
}
