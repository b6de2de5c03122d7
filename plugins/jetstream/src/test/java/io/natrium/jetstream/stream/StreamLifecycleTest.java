package io.natrium.jetstream.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.stream.StreamLifecycle.Access;
import io.natrium.jetstream.stream.StreamLifecycle.State;
import io.natrium.spi.session.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The states of a stream, and which of them can follow each other. */
class StreamLifecycleTest {

  private final StreamConfig config =
      StreamConfig.builder().name("S").subjects(List.of("s")).build();
  private final StreamLifecycle stream = new StreamLifecycle(config.closed(), "");

  @Test
  void shouldHideARestoreAlsoWhileItIsDeleted() {
    assertTrue(stream.existsFor(Access.SERVER));
    assertFalse(stream.existsFor(Access.CLIENT));
    stream.beginDeletion();
    assertFalse(stream.existsFor(Access.CLIENT));
    assertFalse(stream.takesRecords());
  }

  @Test
  void shouldGoBackToWhatItsConfigurationSaysWhenADeletionFails() {
    stream.beginDeletion();
    stream.configured(config, "");
    assertEquals(State.DELETING, stream.state());
    stream.deletionFailed();
    assertEquals(State.OPEN, stream.state());
    stream.offline("newer");
    assertEquals(10194, stream.refusal().errCode());
  }

  @Test
  void shouldRefuseImpossibleTransitions() {
    assertThrows(IllegalStateException.class, stream::deletionFailed);
    stream.beginDeletion();
    assertThrows(IllegalStateException.class, stream::beginDeletion);
    stream.deleted();
    assertThrows(IllegalStateException.class, stream::deletionFailed);
    assertThrows(IllegalStateException.class, () -> stream.configured(config, ""));
  }

  @Test
  void shouldGiveNoSequenceToACopyBehindADeletion() {
    StreamFixture it = new StreamFixture(each -> each);
    Stream doomed = it.stream;
    Message copy = Message.of("s.a", null, null, new byte[1]);
    doomed.changes().delete(0, it.now);
    assertEquals(CopyingStream.Copied.WAIT, doomed.copying().mirror(copy, 5, it.now, it.now));
    doomed.copying().skipTo(9);
    it.log.store();
    assertEquals(CopyingStream.Copied.REFUSED, doomed.copying().source(copy, it.now));
    assertEquals(0, doomed.lastGiven());
  }
}
