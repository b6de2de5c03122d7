package io.natrium.monitoring;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.netty.channel.Channel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Bounds the HTTP connections and the answers that they have not taken. The peer that has done
 * nothing for the longest time makes room, so idle peers and slow readers shut nobody out. Thread:
 * any.
 */
final class HttpPeers {
  private static final int MOST = 256;
  private static final int FEWEST = 16;

  /** What an idle connection takes, with its channel, codecs and TLS. */
  private static final int CONNECTION_BYTES = 8 << 10;

  /** Bytes of the heap for each connection: eight times the largest request. */
  private static final int HEAP_PER_CONNECTION = 1 << 20;

  /** Bytes of the answer that each is being sent; the least recently active first. */
  private final Map<Channel, Integer> answers = new LinkedHashMap<>(16, 0.75f, true);

  /** Characters of all documents that peers have not taken yet. */
  private final int maxHeld;

  private final long most;
  private final HeapMeter meter;

  HttpPeers(MemoryBudget memory, int maxHeld) {
    most = Math.max(FEWEST, Math.min(MOST, memory.total() / HEAP_PER_CONNECTION));
    meter =
        memory.meter(
            "monitoring_peers", HeapMeter.Kind.TRANSIENT, maxHeld + most * CONNECTION_BYTES);
    this.maxHeld = maxHeld;
  }

  /** Notes that a peer has connected, asked, or taken a part of an answer of some bytes. */
  void active(Channel peer, int answerBytes) {
    surplus(peer, answerBytes).forEach(Channel::close);
  }

  private synchronized List<Channel> surplus(Channel peer, int answerBytes) {
    meter.add(costOf(answerBytes) - costOf(answers.put(peer, answerBytes)));
    long held = answers.values().stream().mapToLong(Integer::longValue).sum() - answerBytes;
    List<Channel> surplus = new ArrayList<>();
    for (Map.Entry<Channel, Integer> other : answers.entrySet()) {
      boolean tooMany = answers.size() - surplus.size() > most;
      if (tooMany || (held > maxHeld && other.getValue() > 0)) {
        surplus.add(other.getKey());
        held -= other.getValue();
      }
    }
    surplus.forEach(this::forget);
    return surplus;
  }

  /** Forgets a peer that is closed, or has become a client and counts as one. */
  synchronized void forget(Channel peer) {
    meter.add(-costOf(answers.remove(peer)));
  }

  /** The answer is null for a peer that is not known. */
  private static long costOf(Integer answerBytes) {
    return answerBytes == null ? 0 : (long) CONNECTION_BYTES + answerBytes;
  }
}
