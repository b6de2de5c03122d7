package io.natrium.shared.link;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class CertificateNamesTest {

  @Test
  void shouldBeForNobodyWhereNoUserIsConfigured() {
    CertificateNames names = new CertificateNames(List.of("b.example.com", ""), List.of());
    assertTrue(names.includesUser("b.example.com"));
    assertFalse(names.includesUser("a.example.com"));
    assertFalse(names.includesUser(""), "the subject of a certificate may be empty");
  }
}
