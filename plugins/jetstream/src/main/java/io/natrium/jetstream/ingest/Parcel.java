package io.natrium.jetstream.ingest;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.spi.session.Message;
import java.util.Arrays;

/** Messages one behind the other, and where their parts are. Belongs to whoever has taken it. */
public final class Parcel {

  private static final int HEAD = 5;

  /** In place of the length of the payload of a message of which only the reply was kept. */
  private static final int REFUSED = -1;

  /** Likewise, for a message that can never be taken. */
  private static final int TOO_LARGE = -2;

  private static final ApiError LARGER_THAN_HEAP_ALLOWS =
      ErrorCode.STREAM_MESSAGE_EXCEEDS_MAXIMUM
          .with()
          .withDetail("the server's heap is too small for it");

  private final byte[] bytes;
  private int[] heads = new int[2 * HEAD];
  private Receiver[] receivers = new Receiver[2];
  private int used;
  private int count;
  private Parcel next;

  /** An empty one with room for some bytes. */
  public Parcel(int size) {
    bytes = new byte[size];
  }

  /** Bytes that it has room for when it is empty. */
  public int size() {
    return bytes.length;
  }

  /** Bytes that it still has room for. */
  public int room() {
    return bytes.length - used;
  }

  public int count() {
    return count;
  }

  /** The one that came behind it, null for none. */
  public Parcel next() {
    return next;
  }

  public void next(Parcel behind) {
    next = behind;
  }

  /** Points a flyweight at a message. */
  void get(int number, Message into) {
    int at = number * HEAD;
    int subject = heads[at];
    int reply = subject + heads[at + 1];
    int headers = reply + heads[at + 2];
    int payload = headers + heads[at + 3];
    into.wrap(bytes).subject(subject, reply - subject).reply(reply, headers - reply);
    into.headers(headers, payload - headers).payload(payload, Math.max(0, heads[at + 4]));
  }

  /** Bytes of a message. */
  public int length(int number) {
    return (number + 1 < count ? heads[(number + 1) * HEAD] : used) - heads[number * HEAD];
  }

  /** Whether a message goes to a receiver that {@linkplain Receiver#stores stores} it. */
  public boolean isToBeStored(int number) {
    return heads[number * HEAD + 4] >= 0 && receivers[number].stores();
  }

  /** Gives a message to its receiver. */
  public void pass(int number, Message message, long now) {
    get(number, message);
    if (heads[number * HEAD + 4] == REFUSED) {
      receivers[number].refuse(message);
    } else if (heads[number * HEAD + 4] == TOO_LARGE) {
      receivers[number].fail(message, LARGER_THAN_HEAP_ALLOWS);
    } else {
      receivers[number].receive(message, now);
    }
  }

  /** See {@link Receiver#fail}. */
  public void fail(int number, Message message, ApiError error) {
    get(number, message);
    receivers[number].fail(message, error);
  }

  /** See {@link Receiver#tryAnswer}. */
  public boolean tryAnswer(int number, Message message) {
    get(number, message);
    return heads[number * HEAD + 4] >= 0 && receivers[number].tryAnswer(message);
  }

  /** Copies a message for a receiver. */
  public void add(Receiver receiver, Message message) {
    int reply = message.replyLength();
    int headers = message.headerLength();
    int at = add(receiver, message.subjectLength(), reply, headers, message.payloadLength());
    byte[] from = message.buffer();
    copy(from, message.subjectOffset(), heads[at + 1]);
    copy(from, message.replyOffset(), reply);
    copy(from, message.headerOffset(), headers);
    copy(from, message.payloadOffset(), message.payloadLength());
  }

  /** Copies a message without its reply, for nobody. */
  void add(Message message) {
    int headers = message.headerLength();
    int at = add(null, message.subjectLength(), 0, headers, message.payloadLength());
    byte[] from = message.buffer();
    copy(from, message.subjectOffset(), heads[at + 1]);
    copy(from, message.headerOffset(), headers);
    copy(from, message.payloadOffset(), message.payloadLength());
  }

  /** Copies only the reply of a message that its receiver has to refuse, for now or for good. */
  public void refuse(Receiver receiver, Message message, boolean isTooLarge) {
    add(receiver, 0, message.replyLength(), 0, isTooLarge ? TOO_LARGE : REFUSED);
    copy(message.buffer(), message.replyOffset(), message.replyLength());
  }

  /** Gives where its head is. */
  private int add(Receiver receiver, int subject, int reply, int headers, int payload) {
    if (count == receivers.length) {
      heads = Arrays.copyOf(heads, heads.length * 2);
      receivers = Arrays.copyOf(receivers, count * 2);
    }
    receivers[count] = receiver;
    int at = count++ * HEAD;
    heads[at] = used;
    heads[at + 1] = subject;
    heads[at + 2] = reply;
    heads[at + 3] = headers;
    heads[at + 4] = payload;
    return at;
  }

  private void copy(byte[] from, int offset, int length) {
    System.arraycopy(from, offset, bytes, used, length);
    used += length;
  }

  public void clear() {
    Arrays.fill(receivers, 0, count, null);
    used = 0;
    count = 0;
    next = null;
  }
}
