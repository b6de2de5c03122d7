package io.natrium.s3;

import io.natrium.spi.config.ConfigBoolean;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problem;
import io.natrium.spi.config.Problems;
import io.natrium.spi.store.ArchiveOpener;
import io.natrium.spi.store.ArchiveStore;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Collectors;

/** Opens a bucket or a directory by the keys that its block in the configuration would have. */
public final class CommandOpener implements ArchiveOpener {
  /** Makes the opener. */
  public CommandOpener() {}

  @Override
  public Optional<ArchiveStore> open(Map<String, String> options, ScheduledExecutorService workers)
      throws IOException {
    if (!options.containsKey("bucket") && !options.containsKey("directory")) {
      return Optional.empty();
    }
    Position none = Position.none();
    ConfigMap.Builder block = ConfigMap.builder(none);
    options.forEach(
        (key, value) ->
            block.put(
                key,
                none,
                key.equals("path_style") && value.matches("true|false")
                    ? new ConfigBoolean(value.equals("true"), none)
                    : new ConfigText(value, none)));
    Problems problems = new Problems();
    ConfigFields fields = ConfigFields.of(block.build(), problems);
    Place place = Place.read(fields, System.getenv());
    fields.finish();
    if (problems.hasErrors()) {
      throw new IOException(
          problems.errors().stream().map(Problem::text).collect(Collectors.joining("; ")));
    }
    return Optional.of(
        place.prepare().apply(new Requests(workers, workers, workers, Requests.BASE_LIMIT)));
  }
}
