package io.natrium.spi.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.Test;

class CredentialsTest {
  private static final String JWT = "eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJhIn0.s3cr3t";

  @Test
  void hidesATokenInPlaceOfAName() {
    for (Credentials shown :
        List.of(
            new Credentials(JWT, "", "", "", "", ""),
            new Credentials("Bearer " + JWT + "\n", "x", "x", "", "", ""),
            new Credentials("", "", "", "", JWT, ""),
            new Credentials("s3cr3t", "", "s3cr3t", "", "", ""))) {
      assertEquals("[REDACTED]", shown.shownAs());
      assertFalse((shown.described() + shown).contains("s3cr3t"));
    }
  }

  @Test
  void showsNamesThatResembleAToken() {
    for (String name : List.of("eve.a.b", "homework-assignments-01.example.com", "eyJ.x.y")) {
      assertEquals(name, new Credentials(name, name, name, "", "", "").shownAs());
    }
  }
}
