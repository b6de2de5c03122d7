package io.natrium.jetstream.consumer.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.Message;

/**
 * Messages without a payload that tell clients how their requests stand: {@code NATS/1.0 408
 * Request Timeout} and the like. Clients match on the texts.
 */
public final class Status {

  public static final String NO_MESSAGES = "404 No Messages";
  public static final String REQUEST_TIMEOUT = "408 Request Timeout";
  public static final String REQUESTS_PENDING = "408 Requests Pending";
  public static final String CONSUMER_DELETED = "409 Consumer Deleted";
  public static final String SERVER_SHUTDOWN = "409 Server Shutdown";
  public static final String LEADERSHIP_CHANGE = "409 Leadership Change";
  public static final String TOO_LARGE = "409 Message Size Exceeds MaxBytes";
  public static final String BATCH_COMPLETED = "409 Batch Completed";
  public static final String EXCEEDED_MAX_WAITING = "409 Exceeded MaxWaiting";
  public static final String PUSH_BASED = "409 Consumer is push based";
  public static final String WRONG_PIN = "423 Nats-Wrong-Pin-Id";
  public static final String PIN_MISMATCH = "423 Nats-Pin-Id mismatch";
  static final String FLOW_CONTROL = "100 FlowControl Request";

  /** Clients take any other answer to an acknowledgement for its confirmation. */
  public static final String NOT_CONFIRMED = "503";

  private static final byte[] NO_REPLY = {};

  private Status() {}

  public static void send(Outlet outlet, byte[] to, String status) {
    send(outlet, to, "NATS/1.0 " + status + "\r\n\r\n", NO_REPLY);
  }

  /** Tells what is left of a request. */
  public static void send(Outlet outlet, byte[] to, String status, long messages, long bytes) {
    String block =
        "NATS/1.0 "
            + status
            + "\r\nNats-Pending-Messages: "
            + messages
            + "\r\nNats-Pending-Bytes: "
            + bytes
            + "\r\n\r\n";
    send(outlet, to, block, NO_REPLY);
  }

  /**
   * Shows that the consumer lives.
   *
   * @param number of the last delivery
   * @param sequence of the last message that was looked at
   * @param stalled subject to answer so that deliveries go on, empty for none
   */
  public static void heartbeat(
      Outlet outlet, byte[] to, long number, long sequence, String stalled) {
    String block =
        "NATS/1.0 100 Idle Heartbeat\r\nNats-Last-Consumer: "
            + number
            + "\r\nNats-Last-Stream: "
            + sequence
            + (stalled.isEmpty() ? "" : "\r\nNats-Consumer-Stalled: " + stalled)
            + "\r\n\r\n";
    send(outlet, to, block, NO_REPLY);
  }

  /** Sends an empty message. */
  public static void confirm(Outlet outlet, byte[] to) {
    Message message = new Message().wrap(to).subject(0, to.length).payload(to.length, 0);
    outlet.send(to, message, NO_REPLY, 0);
  }

  /** Asks for an answer on a subject. */
  public static void flowControl(Outlet outlet, byte[] to, String reply) {
    send(outlet, to, "NATS/1.0 " + FLOW_CONTROL + "\r\n\r\n", reply.getBytes(UTF_8));
  }

  private static void send(Outlet outlet, byte[] to, String block, byte[] reply) {
    byte[] headers = block.getBytes(UTF_8);
    byte[] all = new byte[to.length + headers.length];
    System.arraycopy(to, 0, all, 0, to.length);
    System.arraycopy(headers, 0, all, to.length, headers.length);
    Message message = new Message().wrap(all).subject(0, to.length);
    message.headers(to.length, headers.length).payload(all.length, 0);
    outlet.send(to, message, reply, reply.length);
  }
}
