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

  /** The same for a reload, at which a key file that is in use may have lost its last key. */
  void checkFilesAfter(OidcOptions former) throws IOException {
    for (Issuer issuer : issuers) {
      KeySource keys = issuer.keys();
      if (keys.kind() == KeySource.Kind.FILE
          && former.issuers.stream().anyMatch(known -> known.keys().isAt(keys))) {
        new KeyFetch(keys).run();
      } else {
        new KeyFetch(keys).checkFiles();
      }
    }
  }
}
