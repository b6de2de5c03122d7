package io.natrium.auth.jwt;

import io.natrium.shared.http.Authorities;
import io.natrium.shared.http.ProxyOption;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.config.Url;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@code resolver}. Thread: whoever reads the configuration. */
record ResolverReader(Problems problems, Optional<TlsOptions> tls) {

  private static final Pattern URL =
      Pattern.compile("(?i)\\s*URL\\(\\s*\"?([^\\s\"]*)\"?\\s*\\)\\s*");
  private static final long CACHED = 1000;

  ResolverOptions read(ConfigMap.Entry entry) {
    if (entry.value() instanceof ConfigText text) {
      return named(text.value(), text.position());
    }
    if (entry.value() instanceof ConfigMap map) {
      return block(map);
    }
    problems.error(
        entry.keyPosition(), "error parsing operator resolver, wrong type " + entry.value().kind());
    return new ResolverOptions.None();
  }

  private ResolverOptions named(String text, Position position) {
    String name = text.strip().toUpperCase(Locale.ROOT);
    if (name.equals("MEM") || name.equals("MEMORY")) {
      return new ResolverOptions.Memory();
    }
    Matcher url = URL.matcher(text);
    if (url.matches()) {
      return url(url.group(1), position);
    }
    return unknown(position);
  }

  private ResolverOptions unknown(Position position) {
    problems.error(
        position,
        "error parsing account resolver, should be MEM or  URL(\"url\") or a map containing dir and"
            + " type state=[FULL|CACHE])");
    return new ResolverOptions.None();
  }

  /** The resolver at an address. */
  ResolverOptions url(String text, Position position) {
    return url(text, position, Optional.empty(), ProxyOption.jvm());
  }

  private ResolverOptions url(
      String text, Position position, Optional<Authorities> authorities, ProxyOption proxy) {
    try {
      Url base = Url.parse(text).below("");
      if (base.isHttp()) {
        return new ResolverOptions.Url(
            base.toUri(), base.decodedCredentials(), tls, authorities, proxy);
      }
    } catch (IllegalArgumentException malformed) {
      problems.error(position, "error parsing account resolver url [\"" + text + "\"]");
      return new ResolverOptions.None();
    }
    problems.error(
        position, "account resolver url [\"" + text + "\"] needs http or https, and a host");
    return new ResolverOptions.None();
  }

  private ResolverOptions block(ConfigMap map) {
    ConfigFields fields = ConfigFields.of(map, problems);
    String type = fields.text("type").orElse("").toUpperCase(Locale.ROOT);
    if (type.equals("URL")) {
      return urlBlock(fields);
    }
    String directory = fields.text("dir").orElse("");
    boolean allowDelete = fields.bool("allow_delete").orElse(false);
    Optional<Boolean> hardDelete = fields.bool("hard_delete");
    long limit = fields.integer("limit").orElse(0);
    Optional<Duration> lifetime = fields.duration("ttl");
    Optional<Duration> interval = fields.duration("interval");
    Duration timeout = fields.duration("timeout").orElse(ResolverOptions.FETCH_TIMEOUT);
    fields.finish();
    if (type.equals("MEM") || type.equals("MEMORY")) {
      return new ResolverOptions.Memory();
    }
    boolean full = type.equals("FULL");
    if (!full && !type.equals("CACHE")) {
      return unknown(map.position());
    }
    refuse(fields, !full && interval.isPresent(), "interval", "CACHE does not accept sync");
    refuse(fields, !full && allowDelete, "allow_delete", "CACHE does not accept allow_delete");
    refuse(
        fields,
        !full && hardDelete.isPresent(),
        "hard_delete",
        "CACHE does not accept hard_delete");
    refuse(fields, full && lifetime.isPresent(), "ttl", "FULL does not accept ttl");
    refuse(
        fields,
        full && hardDelete.isPresent() && !allowDelete,
        "hard_delete",
        "hard_delete has no effect without delete");
    refuse(
        fields, timeout.isNegative() || timeout.isZero(), "timeout", "Fetch timeout is too small");
    checkDirectory(directory, map.position());
    return new ResolverOptions.Directory(
        Path.of(directory),
        limit > 0 || full ? limit : CACHED,
        full,
        allowDelete || !full,
        hardDelete.orElse(!full),
        lifetime.orElse(Duration.ZERO),
        interval.filter(time -> !time.isZero()).orElse(Duration.ofMinutes(1)),
        timeout);
  }

  private ResolverOptions urlBlock(ConfigFields fields) {
    Optional<String> address = fields.text("url");
    Optional<Authorities> authorities = Authorities.read(fields, "ca_file");
    ProxyOption proxy = ProxyOption.read(fields, "proxy").orElseGet(ProxyOption::jvm);
    fields.finish();
    boolean trustsOtherwise =
        tls.filter(block -> block.insecure() || !block.caFile().isEmpty()).isPresent();
    refuse(
        fields,
        authorities.isPresent() && trustsOtherwise,
        "ca_file",
        "ca_file conflicts with ca_file or insecure in resolver_tls");
    refuse(fields, address.isEmpty(), "type", "a resolver of type URL needs url");
    return address
        .map(text -> url(text, fields.positionOf("url"), authorities, proxy))
        .orElseGet(ResolverOptions.None::new);
  }

  private static void refuse(ConfigFields fields, boolean wrong, String name, String text) {
    if (wrong) {
      fields.error(name, text);
    }
  }

  private void checkDirectory(String directory, Position position) {
    if (directory.isEmpty()) {
      problems.error(position, "dir has no value and needs to point to a directory");
    } else if (Files.exists(Path.of(directory))
        && !(Files.isDirectory(Path.of(directory)) && Files.isWritable(Path.of(directory)))) {
      problems.error(position, "dir needs to point to an accessible directory");
    }
  }
}
