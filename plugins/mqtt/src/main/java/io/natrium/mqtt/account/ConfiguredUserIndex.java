package io.natrium.mqtt.account;

import io.natrium.spi.account.UserSpec;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the users of the configuration without a search at each login. Thread: any. */
final class ConfiguredUserIndex {

  private record Name(String account, String user) {}

  private List<UserSpec> indexed = List.of();
  private Set<Name> names = Set.of();

  @SuppressWarnings("ReferenceEquality") // the directory gives the same list until a reload
  synchronized boolean contains(List<UserSpec> users, String account, String user) {
    if (users != indexed) {
      indexed = users;
      names =
          users.stream()
              .map(each -> new Name(each.account(), each.id()))
              .collect(Collectors.toSet());
    }
    return names.contains(new Name(account, user));
  }
}
