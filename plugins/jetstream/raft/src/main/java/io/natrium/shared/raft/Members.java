package io.natrium.shared.raft;

import io.natrium.shared.log.Packed;
import java.util.ArrayList;
import java.util.List;

/**
 * The members of a group, by peer id.
 *
 * @param all voters and learners
 */
record Members(List<String> all, List<String> voters) {

  static final int MOST = 1024;

  static Members of(List<String> voters) {
    return new Members(List.copyOf(voters), List.copyOf(voters));
  }

  static Members read(Packed from) {
    List<String> all = new ArrayList<>();
    List<String> voters = new ArrayList<>();
    for (int left = from.getCount(MOST); left > 0; left--) {
      String peer = from.getText();
      all.add(peer);
      if (from.getFlag()) {
        voters.add(peer);
      }
    }
    return new Members(List.copyOf(all), List.copyOf(voters));
  }

  void write(Packed to) {
    to.put(all.size());
    for (String peer : all) {
      to.putText(peer);
      to.putFlag(voters.contains(peer));
    }
  }

  boolean hasSameVoters(Members other) {
    return voters.size() == other.voters.size() && voters.containsAll(other.voters);
  }

  int majority() {
    return voters.size() / 2 + 1;
  }
}
