package io.natrium.mqtt.account;

import io.natrium.spi.account.UserSpec;
import io.natrium.spi.auth.Permissions;
import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.subject.Subjects;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the users of the configuration who may no longer publish on a subject after a reload
 * (RLD-14). Users from tokens or a callout are never among them. Immutable.
 */
final class RevokedPublishers {
  private final Set<String> former;
  private final Map<String, UserSpec> current = new HashMap<>();

  RevokedPublishers(List<UserSpec> before, List<UserSpec> after) {
    former = before.stream().map(UserSpec::id).collect(Collectors.toSet());
    after.forEach(user -> current.put(user.id(), user));
  }

  boolean contains(String user, String subject) {
    UserSpec now = current.get(user);
    if (now == null) {
      return former.contains(user);
    }
    return now.permissions()
        .flatMap(Permissions::publish)
        .filter(rules -> denies(rules, subject))
        .isPresent();
  }

  private static boolean denies(SubjectRules rules, String subject) {
    Predicate<List<String>> covering =
        patterns -> patterns.stream().anyMatch(each -> Subjects.covers(each, subject));
    return covering.test(rules.deny()) || rules.allow().filter(covering.negate()).isPresent();
  }
}
