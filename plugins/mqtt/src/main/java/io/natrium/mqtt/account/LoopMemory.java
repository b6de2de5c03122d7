package io.natrium.mqtt.account;

import io.natrium.mqtt.codec.PublishProperties;
import io.natrium.mqtt.message.PublishedMessage;

/** Memory for the publishes that come in on one loop. Owned by the loop. */
public final class LoopMemory {

  private final PublishProperties properties = new PublishProperties();
  private final PublishedMessage message = new PublishedMessage();

  /** The properties of the packet that is read. */
  public PublishProperties properties() {
    return properties;
  }

  /** The message that is made of it. */
  public PublishedMessage message() {
    return message;
  }

  /** Lets go of the last packet, and of the arrays of large messages. Called behind each read. */
  public void release() {
    properties.release();
    message.release();
  }
}
