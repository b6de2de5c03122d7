package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.OrphanConfig;
import io.natrium.jetstream.host.ReplicaHost;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.shared.raft.MemberState;
import io.natrium.spi.json.JsonOut;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Writes {@code replication} in {@code /varz}, from which the alerts come. Thread: any. */
@NullMarked
record ReplicationJson(
    Node node, ReplicaHost host, ReplicaScrub scrub, UncleanElections elections, LossWaits waits) {
  private static final int MAX_LISTED = 100;

  void write(JsonOut out) {
    List<MemberState> states =
        Stream.concat(
                node.meta().group().stream(),
                node.replicas().all().stream().flatMap(replica -> replica.group().stream()))
            .map(group -> group.status().state())
            .toList();
    long orphans =
        host.accounts().stream()
            .flatMap(account -> host.streams(account).configs().stream())
            .filter(config -> OrphanConfig.divergence(config).isPresent())
            .count();
    out.beginObject().name("diverged").value(Collections.frequency(states, MemberState.DIVERGED));
    out.name("failed").value(Collections.frequency(states, MemberState.FAILED));
    List<StreamId> blocked = waits.announced();
    out.name("blocked").value(blocked.size());
    out.name("waiting").tree(blocked.stream().limit(MAX_LISTED).map(waits::fields).toList());
    out.name("diverged_orphans").value(orphans);
    out.name("disputed").value(scrub.disputes()).name("comparisons").value(scrub.passes());
    elections.writeTimes(out);
    out.endObject();
  }
}
