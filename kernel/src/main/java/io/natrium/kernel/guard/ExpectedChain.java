package io.natrium.kernel.guard;

import io.natrium.kernel.auth.LoginChain;
import io.natrium.kernel.auth.LoginChain.Entry;
import io.natrium.kernel.auth.LoginChain.State;
import io.natrium.kernel.plugin.lifecycle.InstalledPlugin;
import io.natrium.spi.account.UserCheck;
import io.natrium.spi.config.ConfigSection;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Predicate;

/**
 * Foretells the authenticators for {@code -t}, from the plugins' declarations and class files. It
 * constructs none, because that may open a database. Thread: the one that tests.
 */
record ExpectedChain(AuthenticatorInspection inspection) {

  List<Entry> of(
      List<InstalledPlugin> plugins, Predicate<ConfigSection<?>> configured, boolean hasUsers) {
    List<Entry> entries = new ArrayList<>();
    for (InstalledPlugin plugin : plugins) {
      if (plugin
          .declaration()
          .filter(made -> made.provided().contains(UserCheck.class))
          .isPresent()) {
        entries.add(
            new Entry(
                plugin.id(), OptionalInt.of(LoginChain.USUAL_ORDER), true, State.of(hasUsers), ""));
      } else if (plugin.wouldStart(configured)) {
        add(plugin, new DeclaredAuthentication(plugin).isPending(configured), entries);
      }
    }
    entries.sort(Entry.inOrder());
    return entries;
  }

  private void add(InstalledPlugin plugin, boolean isDeclared, List<Entry> entries) {
    if (!isDeclared && plugin.unit().isOfNatrium()) {
      return;
    }
    List<AuthenticatorClass> classes = inspection.authenticatorsOf(plugin.unit()).classes();
    List<AuthenticatorClass> extensions =
        classes.stream().filter(one -> plugin.unit().extensions().contains(one.name())).toList();
    for (AuthenticatorClass one : extensions) {
      entries.add(
          new Entry(
              plugin.id(),
              one.order(),
              false,
              one.required().map(State::of).orElse(State.UNKNOWN),
              ""));
    }
    if (extensions.isEmpty() && (isDeclared || !classes.isEmpty())) {
      List<OptionalInt> orders =
          classes.stream().map(AuthenticatorClass::order).distinct().toList();
      State state =
          inspection.authenticatorsOf(plugin.unit()).areOptional()
              ? State.OPTIONAL
              : isDeclared ? State.REQUIRED : State.UNKNOWN;
      entries.add(
          new Entry(
              plugin.id(),
              orders.size() == 1 ? orders.get(0) : OptionalInt.empty(),
              false,
              state,
              ""));
    }
  }
}
