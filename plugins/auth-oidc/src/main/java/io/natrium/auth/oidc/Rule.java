package io.natrium.auth.oidc;

import static io.natrium.auth.oidc.RefusedException.shown;

import io.natrium.auth.oidc.Template.Use;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.auth.ConnectionType;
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
import java.util.Set;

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
    Optional<Permissions> permissions,
    Set<ConnectionType> connectionTypes) {

  boolean matches(Claims claims) throws RefusedException {
    for (Map.Entry<String, List<String>> wanted : match.entrySet()) {
      List<String> values = claims.matchable(wanted.getKey());
      if (Collections.disjoint(values, wanted.getValue())) {
        return false;
      }
    }
    return true;
  }

  Grant grant(Claims claims, ConnectionType type, Accounts accounts, Instant expires)
      throws RefusedException {
    if (!connectionTypes.contains(type)) {
      throw new RefusedException("its rule does not allow the connection type " + type);
    }
    String name = account.only(claims, Use.ACCOUNT);
    if (account.hasClaims() && name.equals(accounts.system())) {
      throw new RefusedException("a claim may not choose the system account " + shown(name));
    }
    Optional<Permissions> granted =
        permissions.isPresent()
            ? Optional.of(fill(permissions.get(), claims))
            : accounts.spec(name).flatMap(AccountSpec::defaultPermissions);
    return new Grant(
        name, user.only(claims, Use.USER), granted, UserLimits.NONE, Optional.of(expires));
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
            allow.isEmpty() ? allow : Optional.of(fill(allow.get(), claims, Use.ALLOW)),
            fill(written.get().deny(), claims, Use.DENY)));
  }

  private static List<String> fill(List<String> templates, Claims claims, Use use)
      throws RefusedException {
    List<String> subjects = new ArrayList<>();
    for (String template : templates) {
      subjects.addAll(new Template(template).expand(claims, use));
      if (subjects.size() > templates.size() + Template.MAX_SUBJECTS) {
        throw new RefusedException("its lists make over " + Template.MAX_SUBJECTS + " subjects");
      }
    }
    return subjects;
  }
}
