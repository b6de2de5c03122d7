package io.natrium.shared.config.account;

import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.ConfigView;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Names the deny rules of a file that hold for stored messages, unlike in nats-server. Pure. */
@NullMarked
final class StoredDenies {

  static final String KEY = "check_subscribe_denies";

  private StoredDenies() {}

  static void advise(ConfigView all, Problems problems) {
    boolean reachesStreams =
        Stream.of("jetstream", "cluster", "gateway", "leafnodes", "leaf").anyMatch(all::has);
    if (all.has(KEY) || !reachesStreams) {
      return;
    }
    ConfigMap root = all.root();
    Stream.of("authorization", "accounts", "plugins")
        .flatMap(key -> root.find(key).stream())
        .flatMap(entry -> denyRules(entry.value()))
        .distinct()
        .forEach(place -> at(place, "this deny rule also holds", problems));
    root.findLast("operator", "operators", "roots", "root", "root_operator", "root_operators")
        .or(() -> root.block("authorization").flatMap(block -> block.find("auth_callout")))
        .ifPresent(
            issuer ->
                at(issuer.keyPosition(), "the subscribe deny rules in JWTs also hold", problems));
  }

  private static void at(Position place, String what, Problems problems) {
    problems.advice(
        place,
        "Safer than nats-server: %s for messages in streams. Write \"%s: false\" at the top level for nats-server's behavior"
            .formatted(what, KEY));
  }

  /** Where the subscribe permissions within a value deny something. */
  private static Stream<Position> denyRules(ConfigValue value) {
    if (value instanceof ConfigList list) {
      return list.values().stream().flatMap(StoredDenies::denyRules);
    }
    if (!(value instanceof ConfigMap map) || checksAllPermissions(map)) {
      return Stream.empty();
    }
    Stream<Position> own =
        map.block("sub", "subscribe", "export").flatMap(rules -> rules.find("deny")).stream()
            .filter(deny -> !(deny.value() instanceof ConfigList list && list.values().isEmpty()))
            .map(ConfigMap.Entry::keyPosition);
    return Stream.concat(own, map.entries().stream().flatMap(entry -> denyRules(entry.value())));
  }

  private static boolean checksAllPermissions(ConfigMap account) {
    return account
        .block("jetstream")
        .flatMap(block -> ConfigFields.of(block, new Problems()).bool(ReadLimit.OPTION))
        .orElse(false);
  }
}
