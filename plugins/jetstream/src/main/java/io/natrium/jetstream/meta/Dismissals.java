package io.natrium.jetstream.meta;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * The replicas on this server that the cluster has deleted or taken away from it. The cluster
 * forgets a tombstone once it is obeyed, so only this tells a replica on an old copy of the disk
 * from one that the cluster has never had. Each server derives its own from the changes that it
 * sees. The lock of {@link MetaState} guards it.
 */
final class Dismissals {
  private final Set<Tombstone> dismissed = new LinkedHashSet<>();
  private String self = "";
  private BiPredicate<StreamId, Long> isHere = (id, created) -> false;

  void watch(String peer, BiPredicate<StreamId, Long> hasReplica) {
    self = peer;
    isHere = hasReplica;
  }

  boolean has(StreamId id, long created) {
    return dismissed.contains(new Tombstone(self, id, created));
  }

  /** An assignment is replaced by the next one, or is deleted. True if that dismisses a replica. */
  boolean replaced(Assignment former, Optional<Assignment> next) {
    boolean stays =
        next.filter(stream -> stream.created() == former.created())
            .filter(stream -> stream.peers().contains(self) || !former.peers().contains(self))
            .isPresent();
    return !stays
        && isHere.test(former.id(), former.created())
        && dismissed.add(new Tombstone(self, former.id(), former.created()));
  }

  void assigned(Assignment stream) {
    if (stream.peers().contains(self)) {
      dismissed.remove(new Tombstone(self, stream.id(), stream.created()));
    }
  }

  /** Forgets the replicas that are gone. */
  void prune() {
    dismissed.removeIf(each -> !isHere.test(each.stream(), each.created()));
  }

  void write(JsonOut snapshot) {
    snapshot.name("dismissed").tree(dismissed.stream().map(each -> each.fields(0)).toList());
  }

  /** Takes those of this server from a snapshot, which another server may have made. */
  void read(JsonObject snapshot) {
    snapshot.objects("dismissed").stream()
        .map(Tombstone::read)
        .filter(each -> each.peer().equals(self))
        .forEach(dismissed::add);
  }
}
