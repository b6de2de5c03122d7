package io.natrium.jetstream.ingest;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiError;
import io.natrium.spi.json.JsonOut;
import java.util.Arrays;

/** What a publisher is told. A flyweight that belongs to the shard. */
public final class Answer {

  private static final byte[] DUPLICATE = ",\"duplicate\": true}".getBytes(US_ASCII);

  /** Sequence of the message, 0 for none. */
  long sequence;

  private boolean isDuplicate;
  private ApiError error;

  /** What comes behind the sequence, null for nothing. */
  private byte[] rest;

  /** All there is to say, null if it follows from the others. */
  private byte[] whole;

  private Answer set(long newSequence, boolean duplicate, ApiError newError) {
    sequence = newSequence;
    isDuplicate = duplicate;
    error = newError;
    rest = duplicate ? DUPLICATE : null;
    whole = null;
    return this;
  }

  /** The message gets a sequence. */
  public Answer stored(long newSequence) {
    return set(newSequence, false, null);
  }

  /** The message gets a sequence and says a number. */
  Answer counted(long newSequence, String value) {
    set(newSequence, false, null);
    rest = (",\"val\":\"" + value + "\"}").getBytes(US_ASCII);
    return this;
  }

  /** The message was published before. */
  Answer duplicate(long former) {
    return set(former, true, null);
  }

  /** The publisher is told something, once a message is in effect; 0 for at once. */
  Answer saying(byte[] body, long behind) {
    set(behind, false, null);
    whole = body;
    return this;
  }

  /** A batch is stored whose last message gets a sequence. */
  Answer committed(long last, String batch, long count) {
    set(last, false, null);
    rest = (',' + end(batch, count)).getBytes(UTF_8);
    return this;
  }

  /** A batch ends with a message that was published before. */
  Answer duplicate(long former, String batch, long count) {
    set(former, true, null);
    rest = (",\"duplicate\": true," + end(batch, count)).getBytes(UTF_8);
    return this;
  }

  private static String end(String batch, long count) {
    return "\"batch\":" + new JsonOut().value(batch).text() + ",\"count\":" + count + '}';
  }

  /** The message is rejected. */
  public Answer rejected(ApiError because) {
    return set(0, false, because);
  }

  /** True if a sequence is all there is to say. */
  boolean isPlain() {
    return error == null && rest == null && whole == null;
  }

  /** True if the message was published before. */
  boolean isDuplicate() {
    return isDuplicate;
  }

  /** Why the message is rejected, null if it is not. */
  public ApiError error() {
    return error;
  }

  /** What the acknowledgements of a stream begin with, up to the sequence. */
  public static byte[] start(String stream, String domain) {
    JsonOut out = new JsonOut().beginObject().name("stream").value(stream);
    byte[] whole = out.optional("domain", domain).name("seq").value(0).endObject().bytes();
    return Arrays.copyOf(whole, whole.length - "0}".length());
  }

  /** The answer as JSON. */
  byte[] body(PublishTarget stream) {
    if (whole != null) {
      return whole;
    }
    if (error == null) {
      byte[] start = stream.acknowledgement();
      byte[] body = Arrays.copyOf(start, start.length + 20 + rest.length);
      int end = putNumber(body, start.length, sequence);
      System.arraycopy(rest, 0, body, end, rest.length);
      return Arrays.copyOf(body, end + rest.length);
    }
    JsonOut out = write(error, new JsonOut().beginObject().name("error"));
    out.name("stream").value(stream.name()).name("seq").value(0);
    return out.endObject().bytes();
  }

  /** Writes an error as an object. */
  static JsonOut write(ApiError error, JsonOut out) {
    out.beginObject().name("code").value(error.code()).name("err_code").value(error.errCode());
    return out.name("description").value(error.description()).endObject();
  }

  /** Writes a number in decimal digits; gives the offset behind it. */
  public static int putNumber(byte[] into, int offset, long number) {
    int end = offset + 1;
    for (long rest = number / 10; rest > 0; rest /= 10) {
      end++;
    }
    long rest = number;
    for (int at = end - 1; at >= offset; at--) {
      into[at] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
    return end;
  }
}
