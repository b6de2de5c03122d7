package io.natrium.opentelemetry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.memory.HeapMeter;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The traces that wait for export. An account may hold three times what is still free, so the
 * busiest is stopped first and the others find room. Thread: any adds, one takes.
 */
final class TraceQueue {

  private static final int TIMES_FREE = 3;

  /** It first occurs in the first event, since the values of headers before that are lists. */
  private static final byte[] ACCOUNT_FIELD = "\"acc\":\"".getBytes(UTF_8);

  private record Entry(String account, byte[] document) {}

  private final HeapMeter meter;
  private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();

  /** By the name of the account, as JSON has it. */
  private final Map<String, Long> bytesByAccount = new ConcurrentHashMap<>();

  TraceQueue(HeapMeter meter) {
    this.meter = meter;
  }

  boolean hasRoom(String account) {
    return bytesByAccount.getOrDefault(account, 0L) < TIMES_FREE * meter.free();
  }

  /** Adds a trace, unless its account has no room. */
  boolean offer(byte[] document) {
    String account = accountOf(document);
    if (!hasRoom(account)) {
      return false;
    }
    count(account, document.length);
    entries.add(new Entry(account, document));
    return true;
  }

  Optional<byte[]> poll() {
    Optional<Entry> next = Optional.ofNullable(entries.poll());
    next.ifPresent(entry -> count(entry.account(), -entry.document().length));
    return next.map(Entry::document);
  }

  long bytes() {
    return meter.used();
  }

  private void count(String account, long change) {
    meter.add(change);
    bytesByAccount.merge(account, change, (held, more) -> held + more == 0 ? null : held + more);
  }

  /** Finds the account without parsing the document, which is too slow for a publisher's thread. */
  private static String accountOf(byte[] document) {
    for (int from = ACCOUNT_FIELD.length; from < document.length; from++) {
      if (document[from - 1] == '"'
          && Arrays.equals(
              document,
              from - ACCOUNT_FIELD.length,
              from,
              ACCOUNT_FIELD,
              0,
              ACCOUNT_FIELD.length)) {
        int to = from;
        while (to < document.length && document[to] != '"') {
          to++;
        }
        return new String(document, from, to - from, UTF_8);
      }
    }
    return "";
  }
}
