package io.natrium.chronicle;

import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads {@code plugins.store-chronicle}; {@code onChange} takes the queues of a reload. */
@NullMarked
record QueuesSection(Consumer<List<QueueOptions>> onChange)
    implements ConfigSection<List<QueueOptions>> {
  /** Each has a thread. */
  private static final int MAX_QUEUES = 256;

  private static final Pattern STREAM = Pattern.compile("[^.*>/\\\\\\s\\p{Cntrl}]{1,255}");

  @Override
  public String name() {
    return "store-chronicle";
  }

  @Override
  public Set<String> keys() {
    return Set.of("plugins.store-chronicle");
  }

  @Override
  public List<QueueOptions> defaults() {
    return List.of();
  }

  @Override
  public List<QueueOptions> read(ConfigFields fields, Problems problems) {
    List<QueueOptions> queues = new ArrayList<>();
    Set<Path> directories = new HashSet<>();
    for (ConfigValue value : fields.list("queues").map(ConfigList::values).orElse(List.of())) {
      if (value instanceof ConfigMap block) {
        QueueOptions queue = queue(ConfigFields.of(block, problems), fields.root());
        queues.add(queue);
        if (!directories.add(queue.directory())) {
          problems.error(value.position(), "each queue needs a dir of its own");
        }
      } else {
        problems.error(value.position(), "a queue is a block with stream, dir and max_size");
      }
    }
    if (queues.size() > MAX_QUEUES) {
      fields.error("queues", "there may be at most " + MAX_QUEUES + " queues");
    }
    return List.copyOf(queues);
  }

  private static QueueOptions queue(ConfigFields fields, ConfigMap root) {
    // An operator's accounts are not in the configuration.
    boolean hasOperator =
        root.findLast("operator", "operators", "root", "roots", "root_operator", "root_operators")
            .isPresent();
    String account =
        (hasOperator ? fields.text("account") : fields.account("account")).orElse("$G");
    String stream = fields.text("stream").orElse("");
    if (!STREAM.matcher(stream).matches()) {
      fields.error("stream", "a queue needs stream, the name of one stream");
    }
    long maxSize = fields.size("max_size").orElse(0);
    if (maxSize < QueueOptions.MIN_SIZE) {
      fields.error("max_size", "a queue needs a max_size of at least 64MB");
    }
    boolean allowsUnsafe = fields.bool(QueueOptions.ALLOW_UNSAFE).orElse(false);
    QueueOptions queue =
        new QueueOptions(account, stream, directory(fields), maxSize, allowsUnsafe);
    fields.finish();
    return queue;
  }

  private static Path directory(ConfigFields fields) {
    String name = fields.text("dir").orElse("");
    if (name.isBlank()) {
      fields.error("dir", "a queue needs dir, the directory for its files");
    }
    try {
      return Path.of(name).toAbsolutePath().normalize();
    } catch (InvalidPathException e) {
      fields.error("dir", "dir is not a path: " + e.getReason());
      return Path.of("");
    }
  }

  @Override
  public ReloadPlan plan(List<QueueOptions> from, List<QueueOptions> to) {
    return from.equals(to) ? ReloadPlan.unchanged() : ReloadPlan.apply(() -> onChange.accept(to));
  }
}
