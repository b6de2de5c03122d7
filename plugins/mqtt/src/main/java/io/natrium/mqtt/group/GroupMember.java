package io.natrium.mqtt.group;

import io.natrium.spi.session.Message;

/** A connected client in one group. Thread: any. */
public interface GroupMember {

  /** What has become of a message that was offered. */
  enum Outcome {
    /** The member has it, and answers the group's consumer. */
    TAKEN,
    /** It needs no acknowledgement by a client, or has expired. */
    SETTLED,
    /** This member can never take it. */
    REFUSED,
    NO_ROOM
  }

  /** Offers a delivery of the group's consumer, with the date at which it was stored. */
  Outcome offer(Message delivery, long stored);

  /** How many more messages its window takes. */
  int room();

  /** How many messages of groups it has not acknowledged. */
  int inFlight();

  /** Sends what it has taken. */
  void flush();
}
