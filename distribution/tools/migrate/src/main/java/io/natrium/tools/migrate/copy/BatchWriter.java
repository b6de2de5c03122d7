package io.natrium.tools.migrate.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jetstream.ApiError;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.client.Inbox;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.client.UnavailableException;
import io.natrium.tools.migrate.read.OriginReader;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.zip.CRC32C;

/** Sends messages to a copy, with several batches in flight. Owner: one thread. */
final class BatchWriter implements AutoCloseable {
  private static final int MAX_BYTES = 256 << 10;
  private static final int MAX_MESSAGES = 1024;
  private static final int MAX_BYTES_IN_FLIGHT = 2 << 20;
  private static final Duration ANSWER_TIME = Duration.ofSeconds(5);

  /** Room for the headers that servers add on the way. */
  private static final int SLACK = 256;

  private static final int PART_HEADER = 1 + Integer.BYTES;
  private static final int ENTRY_HEADER = 2 * Long.BYTES + 3 * Integer.BYTES;
  private static final byte WHOLE = 0;
  private static final byte FIRST_PART = 1;
  private static final byte LAST_PART = 2;
  private static final byte MIDDLE_PART = 3;

  /** A larger atomic batch is sent as it is read. Four long reads may run at once. */
  private static final long MAX_HELD_BYTES = Runtime.getRuntime().maxMemory() / 16;

  private final JetStream target;
  private final String stream;
  private final String subject;
  private final byte[] origin;
  private final Inbox inbox;
  private final int maxPart;
  private final List<StoredMessage> batch = new ArrayList<>();

  /** The messages of an atomic batch whose commit has not been read. */
  private final List<StoredMessage> held = new ArrayList<>();

  private long heldBytes;
  private final Queue<Integer> inFlight = new ArrayDeque<>();
  private long bytesInFlight;
  private int bytes;
  private long sent;
  private long lastTime;

  BatchWriter(JetStream target, StreamInfo copy) {
    this.target = target;
    stream = copy.name();
    subject = target.subject("STANDBY.APPEND." + copy.name());
    origin = copy.copyOf().getBytes(UTF_8);
    sent = copy.last();
    inbox = target.client().inbox();
    // Those headers may list the deny rules of the user.
    maxPart = inbox.maxPayload() - Math.max(SLACK, inbox.maxPayload() / 16);
  }

  /** Sends all that a reader has, waits until the copy has it, and returns how many messages. */
  long transfer(OriginReader reader, PeakRate rate) {
    long count = 0;
    for (StoredMessage next = reader.next(); next != null; next = reader.next()) {
      rate.observe(next.sequence(), next.time());
      addOrHold(next);
      count++;
    }
    release();
    finish(reader.last());
    return count;
  }

  /** The time of the last message that was added, in ns since 1970; 0 if there is none. */
  long lastTime() {
    return lastTime;
  }

  private void addOrHold(StoredMessage message) {
    String id = message.batch();
    if (!held.isEmpty() && !held.get(0).batch().equals(id)) {
      release(); // the origin has removed its commit
    }
    if (id.isEmpty()) {
      add(message, Math.min(MAX_BYTES, maxPart));
      return;
    }
    held.add(message);
    heldBytes += ENTRY_HEADER + message.size();
    if (!message.continuesBatch() || heldBytes > MAX_HELD_BYTES) {
      release();
    }
  }

  /** The target stores a request at once, so an atomic batch gets a single one if it fits. */
  private void release() {
    makeRoom(held.size(), heldBytes, Math.min(MAX_BYTES, maxPart));
    held.forEach(each -> add(each, maxPart));
    held.clear();
    heldBytes = 0;
  }

  private void makeRoom(int count, long size, int maxBytes) {
    if (count > 0
        && !batch.isEmpty()
        && (batch.size() + count > MAX_MESSAGES || bytes + size > maxBytes)) {
      flush(batch.get(batch.size() - 1).sequence());
    }
  }

  private void add(StoredMessage message, int maxBytes) {
    int size = ENTRY_HEADER + message.size();
    makeRoom(1, size, maxBytes);
    batch.add(message);
    lastTime = message.time();
    bytes += size;
  }

  /** Waits until the copy has all that was added, and has reached a sequence. */
  void finish(long last) {
    flush(last);
    awaitInFlight(0);
  }

  private void flush(long last) {
    ByteBuffer out = ByteBuffer.allocate(PART_HEADER + 1 + origin.length + 2 * Long.BYTES + bytes);
    out.position(PART_HEADER).put((byte) origin.length).put(origin).putLong(sent).putLong(last);
    for (StoredMessage each : batch) {
      out.putLong(each.sequence()).putLong(each.time()).putInt(each.subject().length);
      out.putInt(each.headerLength()).putInt(each.content().length - each.headerLength());
      out.put(each.subject()).put(each.content());
    }
    CRC32C crc = new CRC32C();
    crc.update(out.flip().slice(PART_HEADER, out.limit() - PART_HEADER));
    int step = maxPart - PART_HEADER;
    for (int from = PART_HEADER; from < out.limit(); from += step) {
      int length = Math.min(step, out.limit() - from);
      boolean isLast = from + length == out.limit();
      awaitInFlight(MAX_BYTES_IN_FLIGHT);
      if (from == PART_HEADER) {
        send(isLast ? WHOLE : FIRST_PART, crc, out.slice(0, PART_HEADER + length));
      } else {
        ByteBuffer part = ByteBuffer.allocate(PART_HEADER + length);
        send(isLast ? LAST_PART : MIDDLE_PART, crc, part.put(PART_HEADER, out, from, length));
      }
    }
    batch.clear();
    bytes = 0;
    sent = last;
  }

  private void send(byte kind, CRC32C crc, ByteBuffer part) {
    inFlight.add(part.limit());
    bytesInFlight += part.limit();
    inbox.send(subject, 0, "", part.put(0, kind).putInt(1, (int) crc.getValue()));
  }

  private void awaitInFlight(long max) {
    while (bytesInFlight > max) {
      try {
        target.answer(subject, inbox.take(ANSWER_TIME, reply -> reply.isOfStream(stream, "")));
      } catch (RejectedException e) {
        e.expect(ApiError.WRONG_LAST_SEQUENCE); // an earlier batch was lost
        throw new UnavailableException(e.reason());
      }
      bytesInFlight -= inFlight.remove();
    }
  }

  @Override
  public void close() {
    inbox.close();
  }
}
