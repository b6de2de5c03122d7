package io.natrium.jetstream.options;

import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.ServerLimits;
import io.natrium.jetstream.declared.DeclarationReader;
import io.natrium.jetstream.declared.DeclaredStream;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.Problems;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that the accounts with declarations can have streams. Thread: whoever reads the
 * configuration.
 */
final class DeclaringAccounts {

  private DeclaringAccounts() {}

  /** Reads the declarations in the blocks {@code jetstream} of some accounts. */
  static List<DeclaredStream> read(
      Map<String, ConfigMap> blocks,
      ConfigMap root,
      ServerLimits server,
      ClusterSettings cluster,
      Problems problems) {
    DeclarationReader reader = new DeclarationReader(server, cluster.isClustered(), problems);
    List<DeclaredStream> all = new ArrayList<>();
    blocks.forEach(
        (account, block) -> {
          // The check of the section reports what is wrong with the limits.
          AccountLimits limits =
              account.equals(Grant.GLOBAL_ACCOUNT)
                  ? AccountLimits.NONE
                  : new AccountLimitsReader(new Problems()).read(block).orElseThrow();
          obstacle(account, root)
              .ifPresentOrElse(
                  why ->
                      problems.error(block.position(), "cannot declare streams or buckets " + why),
                  () -> all.addAll(reader.read(account, limits, block)));
        });
    return List.copyOf(all);
  }

  private static Optional<String> obstacle(String account, ConfigMap root) {
    if (root.findLast(
            "operator",
            "operators",
            "root",
            "roots",
            "root_operator",
            "root_operators",
            "trusted",
            "trusted_keys")
        .isPresent()) {
      return Optional.of("in operator mode; create them through the API");
    }
    String system =
        ConfigFields.of(root, new Problems()).text("system_account", "system").orElse("$SYS");
    if (account.equals(system)) {
      return Optional.of("in the system account");
    }
    return account.equals(Grant.GLOBAL_ACCOUNT)
            && accounts(root).anyMatch(name -> !name.equals(system))
        ? Optional.of(
            "for the default account if there are others; move them to \"jetstream\" of an account")
        : Optional.empty();
  }

  private static Stream<String> accounts(ConfigMap root) {
    return root.block("accounts")
        .map(
            map ->
                map.entries().stream()
                    .filter(entry -> !entry.usedAsVariable())
                    .map(ConfigMap.Entry::key))
        .orElseGet(
            () ->
                ConfigFields.of(root, new Problems()).texts("accounts").orElse(List.of()).stream());
  }
}
