package io.natrium.auth.jwt;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenTextTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        " eyJ0.e-J_1.c2ln \r\n",
        "-----BEGIN NATS OPERATOR JWT-----\neyJ0.e-J_1.c2ln\n------END NATS OPERATOR JWT------",
        "  -----BEGIN NATS OPERATOR JWT----- \r\n  eyJ0.e-J_1.c2ln\t\r\n  ------END NATS OPERATOR JWT------ \r\n"
      })
  void findsTheToken(String text) {
    assertEquals("eyJ0.e-J_1.c2ln", TokenText.of(text));
  }
}
