package io.natrium.shared.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class FailureTextTest {

  @Test
  void shouldLeaveOutTheNamesThatWrappersAdd() {
    Exception denied = new UncheckedIOException(new AccessDeniedException("/data"));
    assertEquals("/data: permission denied", FailureText.of(new CompletionException(denied)));
    assertEquals(
        "cannot begin: /data: permission denied",
        FailureText.of(new IOException("cannot begin: " + denied, denied)));
    assertEquals(
        "cannot commit: /data: permission denied", new StoreError("commit", denied).getMessage());
  }

  @Test
  void shouldExplainFailuresWithoutAMessage() {
    assertEquals("timeout", FailureText.of(new CompletionException(new TimeoutException())));
    assertEquals("input/output error", FailureText.of(new IOException()));
    assertEquals("internal error", FailureText.of(new StackOverflowError()));
  }

  @Test
  void shouldHideTheTextsOfBugs() {
    assertEquals(
        "internal error",
        FailureText.of(new NullPointerException("Cannot invoke \"String.length()\"")));
    assertEquals(
        "internal error",
        FailureText.of(new IllegalStateException("io.natrium.a.State cannot go on")));
  }

  @Test
  void shouldKeepOtherTextInOneLine() {
    assertEquals(
        "status 400 KMS.DisabledException for orders.java.eu.Paris",
        FailureText.of(
            new IOException("status 400 KMS.DisabledException\r\n for orders.java.eu.Paris")));
  }

  @Test
  void shouldEndWithCausesInACircle() {
    Exception first = new Exception();
    first.initCause(new Exception(first));
    assertEquals("internal error", FailureText.of(first));
  }
}
