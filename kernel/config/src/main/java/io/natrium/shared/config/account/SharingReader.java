package io.natrium.shared.config.account;

import io.natrium.kernel.account.ImportCheck;
import io.natrium.spi.account.AccountExport;
import io.natrium.spi.account.AccountExport.Access;
import io.natrium.spi.account.AccountExport.Latency;
import io.natrium.spi.account.AccountExport.ResponseType;
import io.natrium.spi.account.AccountImport;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.subject.AccountHash;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.subject.TransformException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Reads {@code exports} and {@code imports}. Thread: whoever reads the configuration. */
record SharingReader(Problems problems, String account) {

  private static final int ALL = 100;

  List<AccountExport> exports(ConfigMap.Entry entry) {
    List<AccountExport> exports = new ArrayList<>();
    forEachMap(entry, "Export", map -> export(map).ifPresent(exports::add));
    return exports;
  }

  List<AccountImport> imports(ConfigMap.Entry entry) {
    List<AccountImport> imports = new ArrayList<>();
    forEachMap(
        entry,
        "Import",
        map -> oneImport(map).ifPresent(imported -> addImport(imports, imported, map)));
    return imports;
  }

  private void forEachMap(ConfigMap.Entry entry, String kind, Consumer<ConfigMap> reader) {
    if (!(entry.value() instanceof ConfigList list)) {
      problems.error(
          entry.keyPosition(), kind + "s should be an array, got " + entry.value().kind());
      return;
    }
    for (ConfigValue value : list.values()) {
      if (value instanceof ConfigMap map) {
        reader.accept(map);
      } else {
        problems.error(
            value.position(), kind + " Items should be a map with type entry, got " + value.kind());
      }
    }
  }

  private Optional<AccountExport> export(ConfigMap map) {
    ConfigFields fields = ConfigFields.of(map, problems);
    Optional<String> stream = fields.text("stream");
    Optional<String> service = fields.text("service");
    Optional<String> response = fields.text("response", "response_type");
    Optional<Duration> threshold = threshold(fields);
    Optional<ConfigMap.Entry> latency = fields.entry("latency");
    boolean allowTrace = fields.bool("allow_trace").orElse(false);
    Optional<Set<String>> accounts = fields.allowList("accounts").map(LinkedHashSet::new);
    int position = fields.smallInteger("account_token_position").orElse(0);
    fields.finish();
    Access access = new Access(accounts, position, false);
    if (stream.isPresent() && service.isPresent()) {
      problems.error(
          map.position(), "Detected service \"" + service.get() + "\" but already saw a stream");
      return Optional.empty();
    }
    Position at = map.position();
    if (stream.isPresent()) {
      refuseOnStream(fields, "response", "response", "response_type");
      refuseOnStream(
          fields,
          "response",
          "threshold",
          "response_threshold",
          "response_max_time",
          "response_time");
      refuseOnStream(fields, "latency", "latency");
      refuseOnStream(fields, "allow_trace", "allow_trace");
      String exported = withHashes(at, "stream export", stream.get());
      return Optional.of(new AccountExport.Stream(exported, access));
    }
    return service.map(
        subject ->
            new AccountExport.Service(
                withHashes(at, "service export", subject),
                access,
                responseType(fields, response),
                threshold
                    .filter(time -> !time.isZero())
                    .orElse(AccountExport.Service.DEFAULT_THRESHOLD),
                latency.flatMap(this::latency),
                allowTrace));
  }

  private String withHashes(Position at, String what, String subject) {
    return withHashes(at, what + " \"" + subject + '"', subject, null);
  }

  /** Fills in the hashes of accounts; the exporter is null for an export. */
  private String withHashes(Position at, String what, String subject, String exporter) {
    try {
      return AccountHash.fill(subject, account, exporter);
    } catch (TransformException wrong) {
      problems.error(at, "Error adding " + what + ": " + wrong.getMessage());
      return subject;
    }
  }

  private void refuseOnStream(ConfigFields fields, String directive, String... names) {
    if (fields.has(names)) {
      problems.error(
          fields.positionOf(names), "Detected " + directive + " directive on non-service");
    }
  }

  private Optional<Duration> threshold(ConfigFields fields) {
    String[] names = {"threshold", "response_threshold", "response_max_time", "response_time"};
    Optional<String> text = fields.text(names);
    if (text.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(GoDuration.parse(text.get()));
    } catch (IllegalArgumentException wrong) {
      problems.error(
          fields.positionOf(names),
          "Expected response threshold to be a parseable time duration, got \"" + text.get() + '"');
      return Optional.empty();
    }
  }

  private ResponseType responseType(ConfigFields fields, Optional<String> written) {
    return switch (written.orElse("single").toLowerCase(Locale.ROOT)) {
      case "single", "singleton" -> ResponseType.SINGLETON;
      case "stream" -> ResponseType.STREAM;
      case "chunk", "chunked" -> ResponseType.CHUNKED;
      default -> {
        problems.error(
            fields.positionOf("response", "response_type"),
            "Unknown response type: \"" + written.get() + '"');
        yield ResponseType.SINGLETON;
      }
    };
  }

  private Optional<Latency> latency(ConfigMap.Entry entry) {
    if (entry.value() instanceof ConfigText subject) {
      return latency(entry, subject.value(), ALL);
    }
    if (!(entry.value() instanceof ConfigMap map)) {
      problems.error(
          entry.keyPosition(),
          "Expected latency entry to be a map/struct or string, got " + entry.value().kind());
      return Optional.empty();
    }
    ConfigFields fields = ConfigFields.of(map, problems);
    Optional<ConfigValue> sampling = fields.value("sampling");
    Optional<String> subject = fields.text("subject");
    fields.finish();
    if (subject.isEmpty()) {
      problems.error(entry.keyPosition(), "Latency subject required, but missing");
      return Optional.empty();
    }
    return latency(entry, subject.get(), sampling.map(this::sampling).orElse(ALL));
  }

  private Optional<Latency> latency(ConfigMap.Entry entry, String subject, int sampling) {
    if (!Subjects.isValid(subject) || ImportCheck.hasWildcard(subject)) {
      problems.error(
          entry.keyPosition(), "Latency subject \"" + subject + "\" is not a valid subject");
      return Optional.empty();
    }
    return Optional.of(new Latency(subject, sampling));
  }

  private int sampling(ConfigValue value) {
    long percentage = ConfigFields.percentage(value).orElse(-1);
    if (value instanceof ConfigText text && ConfigFields.percentage(value).isEmpty()) {
      if (text.value().strip().equalsIgnoreCase("headers")) {
        return 0;
      }
      problems.error(value.position(), "Failed to parse latency sample: \"" + text.value() + '"');
      return ALL;
    }
    if (percentage < 1 || percentage > ALL) {
      problems.error(value.position(), "bad sampling percentage, should be 1-100");
      return ALL;
    }
    return (int) percentage;
  }

  private void addImport(List<AccountImport> imports, AccountImport added, ConfigMap map) {
    if (added instanceof AccountImport.Service service) {
      for (AccountImport other : imports) {
        if (other instanceof AccountImport.Service
            && other.to().equals(service.to())
            && other.account().equals(service.account())) {
          problems.error(
              map.position(),
              "Duplicate service import subject \""
                  + service.to()
                  + "\", previously used in import for account \""
                  + other.account()
                  + "\", subject \""
                  + other.subject()
                  + '"');
          return;
        }
      }
    }
    imports.add(added);
  }

  private Optional<AccountImport> oneImport(ConfigMap map) {
    ConfigFields fields = ConfigFields.of(map, problems);
    Optional<ConfigMap> stream = fields.block("stream");
    Optional<ConfigMap> service = fields.block("service");
    String prefix = fields.text("prefix").orElse("");
    String to = fields.text("to").orElse("");
    boolean share = fields.bool("share").orElse(false);
    boolean allowTrace = fields.bool("allow_trace").orElse(false);
    fields.finish();
    if (stream.isPresent() && service.isPresent()) {
      problems.error(map.position(), "Detected service but already saw a stream");
      return Optional.empty();
    }
    if (stream.isPresent()) {
      return streamImport(fields, stream.get(), prefix, to, allowTrace);
    }
    if (fields.has("allow_trace")) {
      fields.error("allow_trace", "Detected allow_trace directive on a non-stream");
    }
    return service
        .flatMap(this::origin)
        .map(origin -> serviceImport(map.position(), origin, to, share));
  }

  private AccountImport serviceImport(Position at, Origin origin, String to, boolean share) {
    String what = "service import \"" + origin.subject + '"';
    String subject = withHashes(at, what, origin.subject, origin.account);
    String local = to.isEmpty() ? subject : withHashes(at, what, to, origin.account);
    return new AccountImport.Service(origin.account, subject, local, share);
  }

  private Optional<AccountImport> streamImport(
      ConfigFields fields, ConfigMap stream, String prefix, String to, boolean allowTrace) {
    if (!prefix.isEmpty() && !to.isEmpty()) {
      fields.error("to", "Stream import can not have a 'prefix' and a 'to' property");
      return Optional.empty();
    }
    Optional<Origin> origin = origin(stream);
    if (origin.isEmpty()) {
      return Optional.empty();
    }
    String exporter = origin.get().account;
    String what = "stream import \"" + origin.get().subject + '"';
    Position at = stream.position();
    String subject = withHashes(at, what, origin.get().subject, exporter);
    String local = to.isEmpty() ? subject : withHashes(at, what, to, exporter);
    if (!prefix.isEmpty()) {
      if (ImportCheck.hasWildcard(prefix)) {
        fields.error(
            "prefix",
            "Error adding " + what + ": stream import prefix can not contain wildcard tokens");
        return Optional.empty();
      }
      String filled = withHashes(at, what, prefix, exporter);
      local = (filled.endsWith(".") ? filled : filled + '.') + subject;
    }
    return Optional.of(new AccountImport.Stream(exporter, subject, local, allowTrace));
  }

  private record Origin(String account, String subject) {}

  private Optional<Origin> origin(ConfigMap map) {
    ConfigFields fields = ConfigFields.of(map, problems);
    String account = fields.text("account").orElse("");
    String subject = fields.text("subject").orElse("");
    fields.finish();
    if (account.isEmpty() || subject.isEmpty()) {
      problems.error(map.position(), "Expect an account name and a subject");
      return Optional.empty();
    }
    return Optional.of(new Origin(account, subject));
  }
}
