package io.natrium.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jwt.AccountClaims;
import io.natrium.shared.jwt.ActivationClaims;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.Ed25519Check;
import io.natrium.shared.jwt.ExportClaim;
import io.natrium.shared.jwt.ImportClaim;
import io.natrium.shared.trust.SigningRules;
import io.natrium.spi.subject.AccountHash;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.subject.TransformException;
import io.natrium.spi.wire.Quoted;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Tells which imports an account may have now. Whether the exporter has them at all, and whether
 * they form a cycle, is checked by the kernel.
 *
 * @param exporters gives the claims of an account, null while they are not known
 * @param refusals told of each activation token whose signer may not sign it
 */
record ImportRights(
    Function<String, AccountClaims> exporters, SigningRules rules, Consumer<String> refusals) {

  /** The imports that need no activation token, or have a sound one. */
  List<ImportClaim> allowed(AccountClaims importer, Instant now) {
    List<ImportClaim> allowed = new ArrayList<>();
    for (ImportClaim one : importer.imports()) {
      AccountClaims exporter = exporters.apply(one.account());
      if (exporter != null && isAllowed(importer, one, exporter, now)) {
        allowed.add(one);
      }
    }
    return allowed;
  }

  private boolean isAllowed(
      AccountClaims importer, ImportClaim one, AccountClaims exporter, Instant now) {
    Optional<ExportClaim> export;
    try {
      export = export(exporter, one, importer.claims().subject());
    } catch (TransformException wrong) {
      refusals.accept(
          "Account %s does not import %s: %s"
              .formatted(ClaimAudit.named(importer), Quoted.of(one.subject()), wrong.getMessage()));
      return false;
    }
    if (export.isEmpty() || !export.get().tokenRequired()) {
      return export.isPresent();
    }
    Optional<ActivationClaims> token = activation(one);
    return token.isPresent()
        && holds(token.get(), importer, one, exporter, now)
        && !export.get().revocations().cover(token.get().claims());
  }

  /** The export of the same subjects, or the first that has them among others. */
  private static Optional<ExportClaim> export(
      AccountClaims exporter, ImportClaim one, String importer) throws TransformException {
    String wanted = AccountHash.fill(one.remote(), importer, one.account());
    Optional<ExportClaim> covering = Optional.empty();
    for (ExportClaim each : exporter.exports()) {
      if (each.service() == one.service()) {
        String offered = AccountHash.fill(each.subject(), one.account());
        if (offered.equals(wanted)) {
          return Optional.of(each);
        }
        if (covering.isEmpty() && covers(offered, wanted)) {
          covering = Optional.of(each);
        }
      }
    }
    return covering;
  }

  private static boolean covers(String wide, String narrow) {
    return Subjects.covers(wide.getBytes(UTF_8), narrow.getBytes(UTF_8));
  }

  /** The activation token of an import, if it has one that its issuer signed. */
  static Optional<ActivationClaims> activation(ImportClaim one) {
    if (one.token().isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(ActivationClaims.read(one.token(), Ed25519Check::isGood));
    } catch (BadTokenException bad) {
      return Optional.empty();
    }
  }

  private boolean holds(
      ActivationClaims token,
      AccountClaims importer,
      ImportClaim one,
      AccountClaims exporter,
      Instant now) {
    try {
      rules.checkActivation(exporter, token);
    } catch (BadTokenException refused) {
      refusals.accept(
          "Account %s does not import %s from %s: the activation token signed by %s is refused: %s"
              .formatted(
                  ClaimAudit.named(importer),
                  Quoted.of(one.subject()),
                  ClaimAudit.named(exporter),
                  token.claims().issuer(),
                  refused.getMessage()));
      return false;
    }
    return token.claims().subject().equals(importer.claims().subject())
        && token.service() == one.service()
        && covers(token.subject(), one.remote())
        && token.claims().problems(now).isEmpty()
        && !token.claims().hasEnded(now);
  }
}
