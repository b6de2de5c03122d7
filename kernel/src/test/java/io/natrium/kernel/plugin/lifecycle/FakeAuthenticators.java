package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.auth.AuthenticatorSlots;
import io.natrium.kernel.auth.OwnedAuthenticator;
import io.natrium.spi.Registration;
import io.natrium.spi.auth.Authenticator;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Slots of authenticators that ask nobody and note what becomes of them. */
final class FakeAuthenticators implements AuthenticatorSlots {

  final List<Authenticator> slot = new CopyOnWriteArrayList<>();
  final List<String> slots = new CopyOnWriteArrayList<>();
  private final Set<String> absent = ConcurrentHashMap.newKeySet();

  @Override
  public Registration register(Authenticator authenticator) {
    String owner = ((OwnedAuthenticator) authenticator).owner();
    slot.add(authenticator);
    absent.remove(owner);
    slots.add("taken by " + owner);
    return () -> {
      slot.remove(authenticator);
      if (authenticator.required()) {
        absent.add(owner);
        slots.add("left by " + owner);
      }
    };
  }

  @Override
  public Set<String> requiredOwners() {
    return absent();
  }

  @Override
  public Set<String> absent() {
    return Set.copyOf(absent);
  }

  @Override
  public Map<String, Duration> absences() {
    return absent.stream().collect(Collectors.toMap(owner -> owner, owner -> Duration.ZERO));
  }

  @Override
  public void expect(String owner) {
    absent.add(owner);
    slots.add("kept for " + owner);
  }

  @Override
  public void hold(String owner) {
    slots.add("held for " + owner);
  }

  @Override
  public void release(String owner) {
    slots.add("released of " + owner);
  }

  @Override
  public void unloaded(List<String> plugins) {}

  @Override
  public void shut(String owner) {
    slots.add("shut without " + owner);
  }

  @Override
  public void replaceable(String owner) {
    slots.add("anyone's after " + owner);
  }

  @Override
  public void free(String owner) {
    absent.remove(owner);
    slots.add("freed of " + owner);
  }
}
