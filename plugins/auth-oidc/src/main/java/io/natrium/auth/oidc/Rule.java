package io.natrium.auth.oidc;

import static io.natrium.auth.oidc.RefusedException.shown;

import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.auth.UserLimits;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Says as whom tokens with some claims are let in. Immutable.
 *
 * @param match by the path of a claim, the values of which it must have one
 * @param permissions whose subjects are templates; empty for the defaults of the account
 */
record Rule(
    Map<String, List<String>> match,
    Template account,
    Template user,
    Optional<Permissions> permissions) {

  boolean matches(Claims claims) throws RefusedException {
    for (Map.Entry<String, List<String>> wanted : match.entrySet()) {
      List<String> values = claims.values(wanted.getKey()).orElse(List.of());
      if (Collections.disjoint(values, wanted.getValue())) {
        return false;
      }
    }
    return true;
  }

  Grant grant(Claims claims, Accounts accounts, Instant expires) throws RefusedException {
    String name = account.token(claims);
    if (account.hasClaims() && name.equals(accounts.system())) {
      throw new RefusedException("a claim may not choose the system account " + shown(name));
    }
    Optional<Permissions> granted =
        permissions.isPresent()
            ? Optional.of(fill(permissions.get(), claims))
            : accounts.spec(name).flatMap(AccountSpec::defaultPermissions);
    return new Grant(name, user.name(claims), granted, UserLimits.NONE, Optional.of(expires));
  }

  private static Permissions fill(Permissions written, Claims claims) throws RefusedException {
    return new Permissions(
        fill(written.publish(), claims), fill(written.subscribe(), claims), written.responses());
  }

  private static Optional<SubjectRules> fill(Optional<SubjectRules> written, Claims claims)
      throws RefusedException {
    if (written.isEmpty()) {
      return written;
    }
    Optional<List<String>> allow = written.get().allow();
    return Optional.of(
        new SubjectRules(
            allow.isEmpty() ? allow : Optional.of(fill(allow.get(), claims)),
            fill(written.get().deny(), claims)));
  }

  private static List<String> fill(List<String> templates, Claims claims) throws RefusedException {
    List<String> subjects = new ArrayList<>();
    for (String template : templates) {
      subjects.addAll(new Template(template).subjects(claims));
      if (subjects.size() > templates.size() + Template.MAX_SUBJECTS) {
        throw new RefusedException("its lists make over " + Template.MAX_SUBJECTS + " subjects");
      }
    }
    return subjects;
  }
}
