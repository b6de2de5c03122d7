package io.natrium.mqtt.session;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SessionOwnerTest {

  private static SessionOwner ofToken(String key, String name) {
    return new SessionOwner(key, name, false, false);
  }

  @Test
  void shouldYieldToANewKeyOfTheSameNameOnly() {
    assertTrue(ofToken("UOLD", "pump").yieldsTo(ofToken("UNEW", "pump"), user -> false));
    assertFalse(ofToken("UOLD", "pump").yieldsTo(ofToken("UNEW", "valve"), user -> false));
    assertFalse(ofToken("UOLD", "").yieldsTo(ofToken("UNEW", ""), user -> false));
  }

  @Test
  void shouldKnowItsNameUnderAnotherSigningKey() {
    assertTrue(ofToken("UOLD", "AOLD pump 1").hasNameOf(ofToken("UNEW", "ANEW pump 1")));
    assertFalse(ofToken("UOLD", "AOLD pump 1").hasNameOf(ofToken("UNEW", "AOLD valve 1")));
    assertFalse(ofToken("UOLD", "").hasNameOf(ofToken("UNEW", "")));
  }

  @Test
  void shouldKeepTheOwnerThatAnEarlierReleaseHasStored() {
    SessionOwner bob = new SessionOwner("bob", "", true, false);
    assertFalse(SessionOwner.named("ann").yieldsTo(bob, "bob"::equals));
    assertTrue(SessionOwner.named("").yieldsTo(bob, "bob"::equals));
  }
}
