package io.natrium.auth.oidc;

import java.io.IOException;
import java.util.List;

/** The block {@code plugins.auth-oidc}. Immutable. */
record OidcOptions(List<Issuer> issuers) {

  /** Reads the files that the options name, so that a wrong one shows before the first login. */
  void checkFiles() throws IOException {
    for (Issuer issuer : issuers) {
      new KeyFetch(issuer.keys()).checkFiles();
    }
  }
}
