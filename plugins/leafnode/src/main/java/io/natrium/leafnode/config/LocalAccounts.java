package io.natrium.leafnode.config;

import io.natrium.spi.auth.Grant;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.nkey.PublicNkey;

/**
 * Reads the names of accounts, and has them checked. Immutable.
 *
 * @param byKey true in operator mode, where a public key names an account that may come later
 */
record LocalAccounts(boolean byKey) {

  static LocalAccounts of(ConfigMap root) {
    return new LocalAccounts(
        root.findLast(
                "operator",
                "operators",
                "root",
                "roots",
                "root_operator",
                "root_operators",
                "trusted",
                "trusted_keys")
            .isPresent());
  }

  /** The account that a field names, or the default account. */
  String read(ConfigFields fields, String... names) {
    String name = fields.text(names).filter(text -> !text.isEmpty()).orElse(Grant.GLOBAL_ACCOUNT);
    if (byKey
        && !name.equals(Grant.GLOBAL_ACCOUNT)
        && !PublicNkey.isValid(name, PublicNkey.Kind.ACCOUNT)) {
      fields
          .problems()
          .error(
              fields.positionOf(names),
              PublicNkey.postQuantumProblem(name)
                  .orElse("operator mode and non account nkeys are incompatible"));
    }
    boolean isBuiltIn = name.equals(Grant.GLOBAL_ACCOUNT) || name.equals("$SYS");
    return byKey || isBuiltIn ? name : fields.account(names).orElseThrow();
  }
}
