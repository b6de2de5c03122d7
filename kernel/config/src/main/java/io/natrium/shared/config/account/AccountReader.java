package io.natrium.shared.config.account;

import io.natrium.spi.account.AccountExport;
import io.natrium.spi.account.AccountImport;
import io.natrium.spi.account.AccountLimits;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.PermissionsReader;
import io.natrium.spi.account.SubjectMapping;
import io.natrium.spi.account.TraceDestination;
import io.natrium.spi.account.UserReader;
import io.natrium.spi.account.UserSpec;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.Problems;
import io.natrium.spi.nkey.PublicNkey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads {@code accounts}. Thread: the one that reads the configuration. */
final class AccountReader {

  private final Problems problems;
  private final Map<String, AccountSpec> accounts = new LinkedHashMap<>();
  private final List<UserSpec> users = new ArrayList<>();

  AccountReader(Problems problems) {
    this.problems = problems;
  }

  List<UserSpec> users() {
    return users;
  }

  /** The accounts read so far; the caller may add others. */
  Map<String, AccountSpec> accounts() {
    return accounts;
  }

  void readAll(ConfigMap.Entry entry) {
    if (entry.value() instanceof ConfigList names) {
      names.values().forEach(this::readName);
    } else if (entry.value() instanceof ConfigMap blocks) {
      blocks.entries().forEach(this::readBlock);
    } else {
      problems.error(
          entry.keyPosition(),
          "expected a map or a list of names for \"accounts\", but got " + entry.value().kind());
    }
  }

  private void readName(ConfigValue value) {
    if (!(value instanceof ConfigText name)) {
      problems.error(value.position(), "expected the name of an account, but got " + value.kind());
    } else if (name.value().equals(Grant.GLOBAL_ACCOUNT)) {
      problems.error(value.position(), '"' + name.value() + "\" is a Reserved Account");
    } else if (accounts.put(name.value(), AccountSpec.named(name.value())) != null) {
      problems.error(value.position(), "Duplicate Account Entry: " + name.value());
    }
  }

  private void readBlock(ConfigMap.Entry block) {
    if (block.usedAsVariable()) {
      return;
    }
    if (!(block.value() instanceof ConfigMap map)) {
      problems.error(block.keyPosition(), "Expected map entries for accounts");
    } else if (block.key().equals(Grant.GLOBAL_ACCOUNT)) {
      problems.error(block.keyPosition(), '"' + block.key() + "\" is a Reserved Account");
    } else {
      accounts.put(block.key(), read(block.key(), map));
    }
  }

  private AccountSpec read(String name, ConfigMap block) {
    ConfigFields fields = ConfigFields.of(block, problems);
    SharingReader sharing = new SharingReader(problems, name);
    String nkey = fields.text("nkey").orElse("");
    if (!nkey.isEmpty() && !PublicNkey.isValid(nkey, PublicNkey.Kind.ACCOUNT)) {
      fields.error(
          "nkey",
          PublicNkey.postQuantumProblem(nkey)
              .orElse("Not a valid public nkey for an account: \"" + nkey + '"'));
    }
    Optional<Permissions> defaults =
        fields.value("default_permissions").flatMap(new PermissionsReader(problems)::read);
    fields
        .value("users")
        .ifPresent(
            list ->
                new UserReader(problems)
                    .read(list, name)
                    .forEach(user -> users.add(user.withDefaults(defaults))));
    List<AccountExport> exports = fields.entry("exports").map(sharing::exports).orElse(List.of());
    List<AccountImport> imports = fields.entry("imports").map(sharing::imports).orElse(List.of());
    List<SubjectMapping> mappings =
        fields
            .block("mappings", "maps")
            .map(new MappingReader(problems, name)::read)
            .orElse(List.of());
    AccountLimits limits = fields.fields("limits").map(this::limits).orElse(AccountLimits.NONE);
    Optional<TraceDestination> trace =
        fields.entry("msg_trace", "trace_dest").flatMap(new TraceReader(problems)::read);
    Optional<ConfigValue> jetStream = fields.value("jetstream");
    fields.finish();
    return new AccountSpec(
        name, nkey, limits, exports, imports, mappings, defaults, trace, jetStream);
  }

  private AccountLimits limits(ConfigFields fields) {
    long connections = fields.integer("max_connections", "max_conn").orElse(-1);
    long subscriptions = fields.integer("max_subscriptions", "max_subs").orElse(-1);
    long payload = fields.integer("max_payload", "max_pay").orElse(-1);
    long leafNodes = fields.integer("max_leafnodes", "max_leafs").orElse(-1);
    fields.finish(field -> "Unknown field " + field + " parsing account limits");
    return new AccountLimits(connections, leafNodes, subscriptions, payload);
  }
}
