package io.natrium.jetstream.options;

import io.natrium.jetstream.config.BatchLimits;
import io.natrium.jetstream.config.ServerLimits;
import io.natrium.jetstream.declared.DeclaredStream;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.encryption.StoreCipher;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.store.JournalProvider;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Reads the block {@code jetstream}. Thread: whoever reads the configuration. */
public final class JetStreamSection implements ConfigSection<JetStreamOptions> {

  private static final String CHRONICLE_PLUGIN = "store-chronicle";

  private static final String REFUSED = "config reload not supported for ";
  private static final int LEAST_IO = 4;
  private static final int MOST_IO = 8192;

  private final Consumer<JetStreamOptions> changed;

  /**
   * Makes the section.
   *
   * @param changed is given the options that a reload puts into force; must not block
   */
  public JetStreamSection(Consumer<JetStreamOptions> changed) {
    this.changed = changed;
  }

  @Override
  public String name() {
    return "jetstream";
  }

  @Override
  public Set<String> keys() {
    return Set.of("jetstream");
  }

  @Override
  public JetStreamOptions defaults() {
    return JetStreamOptions.DISABLED;
  }

  @Override
  public JetStreamOptions read(ConfigFields fields, Problems problems) {

    Optional<ConfigValue> value = fields.value("jetstream");
    if (value.isEmpty()) {
      return defaults();
    }
    if (value.get() instanceof ConfigMap block) {
      return read(ConfigFields.of(block, problems), fields.root());
    }
    return AccountLimitsReader.isEnabled(value.get(), problems)
        ? read(ConfigFields.of(ConfigMap.empty(), problems), fields.root())
        : JetStreamOptions.DISABLED;
  }

  private static JetStreamOptions read(ConfigFields fields, ConfigMap root) {

    checkConcurrentIo(fields);

    ServerLimits limits = limits(fields);
    ClusterSettings cluster = ClusterSettings.read(fields, root);
    JetStreamOptions standard = JetStreamOptions.ENABLED;
    JetStreamOptions options =
        new JetStreamOptions(
            fields.bool("enable", "enabled").orElse(true),
            fields.text("store", "store_dir", "storedir").orElse(""),
            foreignStore(fields),
            fields.text("journal").orElse(""),
            fileShards(fields),
            syncInterval(fields),
            fields.durationOrSeconds("scrub_interval").orElse(standard.scrubInterval()),
            encryption(fields),
            tarBackups(fields),
            domain(fields),
            fields.bool("strict").orElse(true),
            fields.bool("waits_for_in_config").orElse(false),
            limit(fields, "request_queue_limit", standard.requestQueueLimit()),
            limit(fields, "info_queue_limit", standard.infoQueueLimit()),
            limit(fields, "max_buffered_msgs", 0),
            fields.size("max_buffered_size").orElse(0),
            limits,
            cluster,
            declared(fields, root, limits, cluster));
    fields.finish();
    return options;
  }

  /** Loads no class unless something is declared. */
  private static List<DeclaredStream> declared(
      ConfigFields fields, ConfigMap root, ServerLimits limits, ClusterSettings cluster) {
    Map<String, ConfigMap> blocks = declaringAccounts(root);
    if (declares(fields)) {
      blocks.put(Grant.GLOBAL_ACCOUNT, fields.map());
    }
    return blocks.isEmpty()
        ? List.of()
        : DeclaringAccounts.read(blocks, root, limits, cluster, fields.problems());
  }

  private static boolean declares(ConfigFields fields) {
    return fields.has("streams", "kv_buckets", "object_buckets")
        && Stream.of(
                fields.list("streams"), fields.list("kv_buckets"), fields.list("object_buckets"))
            .flatMap(Optional::stream)
            .anyMatch(list -> !list.values().isEmpty());
  }

  /** The blocks {@code jetstream} with declarations, by account. */
  private static Map<String, ConfigMap> declaringAccounts(ConfigMap root) {
    Map<String, ConfigMap> blocks = new LinkedHashMap<>();
    for (ConfigMap.Entry account : root.block("accounts").orElse(ConfigMap.empty()).entries()) {
      if (!account.usedAsVariable() && account.value() instanceof ConfigMap map) {
        ConfigMap own = map.block("jetstream").orElse(null);
        if (own != null && declares(ConfigFields.of(own, new Problems()))) {
          blocks.put(account.key(), own);
        }
      }
    }
    return blocks;
  }

  /** The domain becomes the second token of {@code $JS.<domain>.API.>} (CONF-34). */
  private static String domain(ConfigFields fields) {
    String domain = fields.text("domain").orElse("");
    if (!domain.isEmpty() && !domain.matches("[^\\s.*>]+")) {
      fields.error("domain", "invalid domain name: may not contain ., * or >, or white space");
    } else if (Set.of("ACK", "FC", "SNAPSHOT", "EVENT").contains(domain)) {
      fields.error("domain", "invalid domain name: " + Quoted.of(domain) + " is reserved");
    }
    return domain;
  }

  /** Three threads use the files of the store, so it keeps every limit that is valid (STO-11). */
  private static void checkConcurrentIo(ConfigFields fields) {
    String key = "max_concurrent_io";
    long limit = fields.integer(key).orElse(LEAST_IO);
    if (limit < LEAST_IO || limit > MOST_IO) {
      fields.error(
          key,
          "Expected an absolute size for \"%s\" between %d and %d, got %d"
              .formatted(key, LEAST_IO, MOST_IO, limit));
    }
  }

  private static int fileShards(ConfigFields fields) {
    String key = "file_shards";
    if (!fields.has(key)) {
      return 0;
    }
    long count = fields.integer(key).orElse(1);
    if (count < 1 || count > JetStreamOptions.MAX_FILE_SHARDS) {
      fields.error(
          key,
          "%s must be from 1 to %d, got %d"
              .formatted(key, JetStreamOptions.MAX_FILE_SHARDS, count));
      return 0;
    }
    return (int) count;
  }

  private static ForeignStorePolicy foreignStore(ConfigFields fields) {
    return switch (ConfigMap.fold(fields.text("nats_server_store").orElse("refuse"))) {
      case "refuse" -> ForeignStorePolicy.REFUSE;
      case "ignore" -> ForeignStorePolicy.IGNORE;
      case "import" -> ForeignStorePolicy.IMPORT;
      default -> {
        fields.error("nats_server_store", "nats_server_store is refuse, ignore or import");
        yield ForeignStorePolicy.REFUSE;
      }
    };
  }

  private static boolean tarBackups(ConfigFields fields) {
    String format = fields.text("backup_format").orElse("archive");
    if (!format.equals("archive") && !format.equals("tar")) {
      fields.error("backup_format", "use archive, or tar for nats-server 2.14 and older");
    }
    return format.equals("tar");
  }

  private static Encryption encryption(ConfigFields fields) {
    if (fields.has("tpm")) {
      fields.skip("tpm");
      fields.error("tpm", "TPM functionality is not supported on this platform; set key instead");
    }
    String cipher = fields.text("cipher").orElse("aes");
    return new Encryption(
        fields.text("key", "ek", "encryption_key").orElse(""),
        fields.text("prev_key", "prev_ek", "prev_encryption_key").orElse(""),
        switch (ConfigMap.fold(cipher)) {
          case "aes" -> StoreCipher.AES;
          case "chacha", "chachapoly" -> StoreCipher.CHACHA;
          default -> {
            fields.error(
                "cipher", "Unknown cipher type: " + Quoted.of(cipher) + "; use aes or chacha");
            yield StoreCipher.AES;
          }
        });
  }

  private static int limit(ConfigFields fields, String key, int standard) {
    int limit = fields.count(key).orElse(0);
    return limit <= 0 ? standard : limit;
  }

  private static Duration syncInterval(ConfigFields fields) {
    String[] keys = {"sync", "sync_interval"};
    boolean always =
        fields
            .value(keys)
            .filter(value -> value instanceof ConfigText text && isAlways(text.value()))
            .isPresent();
    return always ? Duration.ZERO : fields.durationOrSeconds(keys).orElse(Duration.ZERO);
  }

  private static boolean isAlways(String text) {
    return ConfigMap.fold(text).equals("always");
  }

  private static ServerLimits limits(ConfigFields fields) {
    long memory = fields.size("max_memory_store", "max_mem_store", "max_mem").orElse(-1);
    long storage = fields.size("max_file_store", "max_file").orElse(-1);
    Optional<ConfigFields> block = fields.fields("limits");
    ServerLimits standard = ServerLimits.DEFAULT;
    if (block.isEmpty()) {
      return new ServerLimits(
          memory, storage, Duration.ZERO, 0, 0, standard.defaultMaxConsumers(), standard.batches());
    }
    ConfigFields limits = block.get();
    limits.skip("max_ha_assets"); // ClusterSettings reads it
    int consumers = limits.count("default_max_consumers").orElse(0);
    ServerLimits read =
        new ServerLimits(
            memory,
            storage,
            limits.duration("duplicate_window").orElse(Duration.ZERO),
            limits.count("max_ack_pending").orElse(0),
            limits.count("max_request_batch").orElse(0),
            consumers == 0 ? standard.defaultMaxConsumers() : consumers,
            limits.fields("batch").map(JetStreamSection::batches).orElse(standard.batches()));
    limits.finish();
    return read;
  }

  private static BatchLimits batches(ConfigFields fields) {
    BatchLimits read =
        new BatchLimits(
            fields.count("max_inflight_per_stream").orElse(0),
            fields.count("max_inflight_total").orElse(0),
            fields.count("max_msgs").orElse(0),
            fields.duration("timeout").orElse(Duration.ZERO));
    fields.finish();
    return read;
  }

  @Override
  public void check(JetStreamOptions own, ConfigView all, Problems problems) {
    if (!own.storeDir().isEmpty() && (all.has("store_dir") || all.has("storedir"))) {
      problems.error(
          all.root().find("jetstream").orElseThrow().keyPosition(),
          "Duplicate 'store_dir' configuration");
    }
    own.cluster()
        .problem(all.root())
        .filter(text -> own.enabled())
        .ifPresent(
            text -> problems.error(all.root().find("jetstream").orElseThrow().keyPosition(), text));
    if (!own.enabled()) {
      for (ConfigMap declaring : declaringAccounts(all.root()).values()) {
        problems.advice(
            declaring.position(),
            "declared streams and buckets need \"jetstream\" to be enabled at the top level");
      }
    }
    AccountLimitsReader reader = new AccountLimitsReader(problems);
    if (all.root().find("accounts").map(ConfigMap.Entry::value).orElse(null)
        instanceof ConfigMap accounts) {
      for (ConfigMap.Entry account : accounts.entries()) {
        if (account.value() instanceof ConfigMap block) {
          block.find("jetstream").map(ConfigMap.Entry::value).ifPresent(reader::read);
        }
      }
    }
  }

  /** A plugin names its kind of journal only once it has started, so only ours are known here. */
  @Override
  public void test(JetStreamOptions own, ConfigView all, Problems problems) {
    if (own.enabled()) {
      SaferDefaults.report(own, all.root(), problems);
    }
    Set<String> plugins = all.providers(JournalProvider.class);
    String kind = own.journal();
    if (!own.enabled()
        || kind.isEmpty()
        || kind.equals("file")
        || kind.equals("chronicle") && plugins.contains(CHRONICLE_PLUGIN)) {
      return;
    }
    Position position = all.root().find("jetstream").orElseThrow().keyPosition();
    if (plugins.stream().allMatch(CHRONICLE_PLUGIN::equals)) {
      String known = plugins.isEmpty() ? "file" : "file or chronicle";
      problems.error(
          position,
          "no plugin offers the journal "
              + Quoted.of(kind)
              + "; install one, or set journal to "
              + known);
    } else {
      problems.advice(
          position, "only a start can tell whether a plugin offers the journal " + Quoted.of(kind));
    }
  }

  @Override
  public ReloadPlan plan(JetStreamOptions from, JetStreamOptions to) {
    // A declared stream may have been deleted since the last reload.
    if (to.declared().isEmpty() && from.equals(to)) {
      return ReloadPlan.unchanged();
    }
    return from.enabled() && to.enabled()
        ? refusal(from, to)
            .<ReloadPlan>map(ReloadPlan.Reject::new)
            .orElseGet(() -> ReloadPlan.apply(() -> changed.accept(to)))
        : ReloadPlan.apply(() -> changed.accept(to));
  }

  /** Why a server with JetStream cannot go on with other options. */
  private static Optional<String> refusal(JetStreamOptions from, JetStreamOptions to) {
    if (!from.storeDir().equals(to.storeDir())) {
      return Optional.of(REFUSED + "jetstream storage directory");
    }
    if (!from.encryption().key().equals(to.encryption().key())) {
      return Optional.of(REFUSED + "JetStreamKey; restart with the former key as prev_key");
    }
    return limit(from.limits().maxMemory(), to.limits().maxMemory())
        .or(() -> limit(from.limits().maxStorage(), to.limits().maxStorage()))
        .or(() -> fixed("JetStreamDomain", from.domain(), to.domain()))
        .or(
            () ->
                fixed(
                    "JetStreamExtHint",
                    from.cluster().extendsDomain(),
                    to.cluster().extendsDomain()))
        .or(
            () ->
                fixed(
                    "JetStreamMaxCatchup", from.cluster().maxCatchup(), to.cluster().maxCatchup()))
        .or(() -> fixed("raft_heartbeat", from.cluster().heartbeat(), to.cluster().heartbeat()))
        .or(() -> fileShards(from.fileShards(), to.fileShards()))
        .or(() -> fixed("SyncInterval", from.syncInterval(), to.syncInterval()))
        .or(() -> fixed("scrub_interval", from.scrubInterval(), to.scrubInterval()))
        .or(() -> fixed("JetStreamCipher", from.encryption().cipher(), to.encryption().cipher()))
        .or(() -> fixed("NoJetStreamStrict", !from.strict(), !to.strict()))
        .or(
            () ->
                fixed(
                    "JetStreamRequestQueueLimit", from.requestQueueLimit(), to.requestQueueLimit()))
        .or(() -> fixed("JetStreamInfoQueueLimit", from.infoQueueLimit(), to.infoQueueLimit()))
        .or(() -> fixed("StreamMaxBufferedMsgs", from.maxBufferedMsgs(), to.maxBufferedMsgs()))
        .or(() -> fixed("StreamMaxBufferedSize", from.maxBufferedSize(), to.maxBufferedSize()));
  }

  /** Every store has one shard, so a reload may add or remove {@code file_shards: 1}. */
  private static Optional<String> fileShards(int from, int to) {
    return Math.max(from, to) <= 1
        ? Optional.empty()
        : fixed("file_shards", from == 0 ? "unset" : from, to == 0 ? "unset" : to);
  }

  private static Optional<String> fixed(String option, Object from, Object to) {
    return Objects.equals(from, to)
        ? Optional.empty()
        : Optional.of(REFUSED + option + ": old=" + show(from) + ", new=" + show(to));
  }

  private static Object show(Object value) {
    return value instanceof Duration duration ? GoDuration.format(duration) : value;
  }

  /** A limit may grow. One that depends on the machine stays what it was at the start. */
  private static Optional<String> limit(long from, long to) {
    if (from == to || from >= 0 && to > from) {
      return Optional.empty();
    }
    return Optional.of(
        REFUSED
            + (from < 0
                ? "jetstream dynamic max memory and store"
                : to < 0
                    ? "jetstream max memory and max store"
                    : "decreasing jetstream max memory and store"));
  }
}
