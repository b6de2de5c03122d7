package io.natrium.tools.migrate.check;

import io.natrium.shared.jetstream.ApiError;
import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.api.Workers;
import io.natrium.tools.migrate.copy.Migration;
import io.natrium.tools.migrate.state.Configs;
import java.util.List;
import java.util.Map;

/**
 * The streams that a standby site has created from the same declarations as the origin, and that
 * have never had a message. They give way to their copies. Owner: the main thread.
 */
public final class Placeholders {
  private Placeholders() {}

  /** Deletes those of an account, and says whether it had any. */
  public static boolean remove(Inventory account) {
    List<Candidate> blocked =
        account.candidates().stream()
            .filter(each -> each.atTarget().filter(it -> it.copyOf().isEmpty()).isPresent())
            .toList();
    // Anything else suggests that the target is in use, as when --from and --to are mixed up.
    if (blocked.isEmpty() || !blocked.stream().allMatch(Placeholders::mayYield)) {
      return false;
    }
    Workers.each(blocked, each -> remove(account.migration(), each));
    return true;
  }

  private static boolean mayYield(Candidate stream) {
    StreamInfo other = stream.atTarget().orElseThrow();
    return other.isUntouched()
        && !other.created().equals(stream.origin().created())
        && stream.origin().copyOf().isEmpty();
  }

  /** Takes the subjects away first, so that no publish is acknowledged and then deleted. */
  private static void remove(Migration migration, Candidate candidate) {
    StreamInfo stream = candidate.atTarget().orElseThrow();
    JetStream target = migration.target();
    JsonObject config = stream.config();
    boolean takesPublishes = Configs.takesPublishes(config);
    if (takesPublishes) {
      target.update(Configs.fenced(config, migration.ledger().run(), config.objects("sources")));
    }
    if (target.stream(stream.name()).isUntouched()) {
      target.request("STREAM.DELETE." + stream.name(), Map.of(), ApiError.STREAM_NOT_FOUND);
      long had = config.number("num_replicas");
      long gets = candidate.standby().number("num_replicas");
      String fewer = gets < had ? ", with only %d of its %d replicas".formatted(gets, had) : "";
      migration
          .report()
          .say(stream.name(), "the target's unused stream gives way to the copy" + fewer);
    } else if (takesPublishes) {
      target.update(config);
    }
  }
}
