package io.natrium.mqtt.codec;

/** Reason codes of MQTT 5 (section 2.4), and the few of 3.1.1 that differ. */
public final class ReasonCode {

  public static final int SUCCESS = 0;
  public static final int DISCONNECT_WITH_WILL = 0x04;
  public static final int NO_SUBSCRIPTION_EXISTED = 0x11;
  public static final int UNSPECIFIED_ERROR = 0x80;
  public static final int MALFORMED_PACKET = 0x81;
  public static final int PROTOCOL_ERROR = 0x82;
  public static final int IMPLEMENTATION_SPECIFIC_ERROR = 0x83;
  public static final int UNSUPPORTED_VERSION = 0x84;
  public static final int CLIENT_ID_NOT_VALID = 0x85;
  public static final int BAD_USER_OR_PASSWORD = 0x86;
  public static final int NOT_AUTHORIZED = 0x87;
  public static final int SERVER_UNAVAILABLE = 0x88;
  public static final int SERVER_BUSY = 0x89;
  public static final int SERVER_SHUTTING_DOWN = 0x8b;
  public static final int BAD_AUTHENTICATION_METHOD = 0x8c;
  public static final int KEEP_ALIVE_TIMEOUT = 0x8d;
  public static final int SESSION_TAKEN_OVER = 0x8e;
  public static final int TOPIC_FILTER_INVALID = 0x8f;
  public static final int TOPIC_NAME_INVALID = 0x90;
  public static final int PACKET_ID_NOT_FOUND = 0x92;
  public static final int RECEIVE_MAXIMUM_EXCEEDED = 0x93;
  public static final int TOPIC_ALIAS_INVALID = 0x94;
  public static final int PACKET_TOO_LARGE = 0x95;
  public static final int QUOTA_EXCEEDED = 0x97;
  public static final int ADMINISTRATIVE_ACTION = 0x98;
  public static final int QOS_NOT_SUPPORTED = 0x9b;

  private ReasonCode() {}

  /** The return code of a CONNACK of 3.1.1 for a reason of MQTT 5; -1 if there is none. */
  public static int ofConnack3(int reason) {
    return switch (reason) {
      case SUCCESS -> 0;
      case UNSUPPORTED_VERSION -> 1;
      case CLIENT_ID_NOT_VALID -> 2;
      case SERVER_UNAVAILABLE, QUOTA_EXCEEDED -> 3;
      case BAD_USER_OR_PASSWORD -> 4;
      case NOT_AUTHORIZED, BAD_AUTHENTICATION_METHOD -> 5;
      case QOS_NOT_SUPPORTED -> 0x10; // nats-server has a code of its own
      default -> -1;
    };
  }
}
