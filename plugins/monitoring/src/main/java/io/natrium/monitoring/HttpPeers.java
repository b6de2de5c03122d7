package io.natrium.monitoring;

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

  /** Bytes of the answer that each is being sent; the least recently active first. */
  private final Map<Channel, Integer> answers = new LinkedHashMap<>(16, 0.75f, true);

  /** Characters of all documents that peers have not taken yet. */
  private final int maxHeld;

  HttpPeers(int maxHeld) {
    this.maxHeld = maxHeld;
  }

  /** Notes that a peer has connected, asked, or taken a part of an answer of some bytes. */
  void active(Channel peer, int answerBytes) {
    surplus(peer, answerBytes).forEach(Channel::close);
  }

  private synchronized List<Channel> surplus(Channel peer, int answerBytes) {
    answers.put(peer, answerBytes);
    long held = answers.values().stream().mapToLong(Integer::longValue).sum() - answerBytes;
    List<Channel> surplus = new ArrayList<>();
    for (Map.Entry<Channel, Integer> other : answers.entrySet()) {
      boolean tooMany = answers.size() - surplus.size() > MOST;
      if (tooMany || (held > maxHeld && other.getValue() > 0)) {
        surplus.add(other.getKey());
        held -= other.getValue();
      }
    }
    surplus.forEach(answers::remove);
    return surplus;
  }

  /** Forgets a peer that is closed, or has become a client and counts as one. */
  synchronized void forget(Channel peer) {
    answers.remove(peer);
  }
}
