package io.natrium.spi.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;

class UrlTest {
  @Test
  void findsTheHostOfAContainer() {
    Url url = Url.parse("HTTP://a:p%40ss+@ocsp_responder:8888/x@y?q=1#part");
    assertEquals(new Url("http", "a:p%40ss+", "ocsp_responder", 8888, "/x@y", "q=1"), url);
    assertEquals("a:p@ss+", url.decodedCredentials());
    assertEquals("http://ocsp_responder:8888/x@y?q=1", url.toString());
  }

  @Test
  void takesWhatIsLeftOut() {
    assertEquals(new Url("", "", "::1", 4222, "", ""), Url.parse("[::1]:4222"));
    assertEquals(443, Url.parse("https://host:").portOr(1));
    assertEquals(7422, Url.parse("host").portOr(7422));
    assertEquals("http://[::1]/a/b", Url.parse("http://[::1]").below("a/").below("b").toString());
  }

  @Test
  void escapesWhatAUriCannotHold() {
    assertEquals(
        "http://h/a%20b%7C%2F%25%C3%A4", Url.parse("http://h/a b|%2F%ä").toUri().toString());
  }

  @Test
  void refusesWhatIsNoUrlWithoutRepeatingIt() {
    for (String text :
        List.of(
            "",
            "http://",
            "http:///x",
            "://",
            "http://secret@a b",
            "a:65536",
            "a:b",
            "http://::1")) {
      Exception refused = assertThrows(IllegalArgumentException.class, () -> Url.parse(text), text);
      assertFalse(refused.getMessage().contains("secret"));
    }
  }
}
