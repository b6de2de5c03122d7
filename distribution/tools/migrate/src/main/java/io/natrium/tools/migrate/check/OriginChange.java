package io.natrium.tools.migrate.check;

import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.copy.Divergence;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.finding.Finding;
import io.natrium.tools.migrate.finding.Findings;
import io.natrium.tools.migrate.flow.StreamRef;
import io.natrium.tools.migrate.state.Phase;
import io.natrium.tools.migrate.state.StreamRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A copy that cannot follow its origin.
 *
 * @param fits whether the target has room to keep it beside the other copies
 */
public record OriginChange(StreamRef stream, StreamInfo copy, Divergence divergence, boolean fits) {
  /** Finds and reports those of an account. It changes nothing. Owner: the main thread. */
  public static List<OriginChange> find(Inventory account, Findings findings) {
    Set<String> present =
        account.candidates().stream().map(Candidate::name).collect(Collectors.toSet());
    List<StreamRecord> followed =
        account.recorded().stream()
            .filter(each -> !each.phase().isDecided())
            .filter(each -> each.phase() != Phase.ASIDE || present.contains(each.stream()))
            .toList();
    List<OriginChange> changes =
        Workers.map(followed, each -> find(account, each)).stream()
            .flatMap(Optional::stream)
            .toList();
    Optional<String> lack = changes.isEmpty() ? Optional.empty() : lackOfRoom(account, changes);
    List<OriginChange> planned = new ArrayList<>();
    for (OriginChange each : changes) {
      OriginChange change =
          new OriginChange(
              each.stream, each.copy, each.divergence, lack.isEmpty() || each.copy.messages() == 0);
      findings.add(account.migration(), change.finding(lack.orElse("")));
      planned.add(change);
    }
    return planned;
  }

  private static Optional<OriginChange> find(Inventory account, StreamRecord record) {
    Migration migration = account.migration();
    StreamRef stream = new StreamRef(migration, record.stream());
    return migration
        .findCopy(record)
        .flatMap(
            copy ->
                Divergence.of(migration, stream.name())
                    .map(found -> inContext(account, found))
                    .map(found -> new OriginChange(stream, copy, found, true)));
  }

  private static Divergence inContext(Inventory account, Divergence found) {
    if (!found.needsName()) {
      return account.isOriginEmpty() || account.isOriginRenewed()
          ? new Divergence(
              Divergence.Kind.EMPTY,
              (account.isOriginEmpty() ? Divergence.EMPTY : Divergence.RENEWED).cause())
          : found;
    }
    return account.isOriginRenewed() && !found.isLoss() ? Divergence.RENEWED : found;
  }

  private static Optional<String> lackOfRoom(Inventory account, List<OriginChange> changes) {
    return LimitCheck.lackOfRoom(
        account.migration(),
        account.candidates().stream().filter(each -> !each.hasForeignFence()).toList(),
        changes.stream()
            .filter(each -> each.divergence.needsName() && each.copy.messages() > 0)
            .map(OriginChange::copy)
            .toList());
  }

  private Finding finding(String lack) {
    String cause =
        divergence.cause() + (fits ? "" : ", and there is no room to set its copy aside: " + lack);
    if (divergence.isLoss()) {
      return Finding.Kind.MISSED.of(
          stream.name(), cause, stream.acceptsLoss() ? "" : Divergence.REMEDY);
    }
    return fits
        ? Finding.Kind.NOTE.of(
            stream.name(),
            cause,
            copy.messages() == 0 ? "its empty copy will be removed" : "its copy will be set aside")
        : Finding.Kind.MISSED.of(stream.name(), cause, "").count(copy.messages());
  }
}
