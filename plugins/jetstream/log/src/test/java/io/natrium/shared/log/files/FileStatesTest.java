package io.natrium.shared.log.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.natrium.shared.log.StoreError;
import io.natrium.shared.log.format.Position;
import org.junit.jupiter.api.Test;

/** The steps that would delete or overwrite live messages are refused. */
class FileStatesTest {

  @Test
  void shouldDeleteASegmentOnlyOnceItIsEmptyAndDropped() {
    Segments segments = new Segments();
    Segment segment = segments.create(false, 1, 0);
    long position = Position.of(segment.slot, 64, 100);
    segment.addMessage(position);
    assertThrows(IllegalStateException.class, () -> segment.become(Segment.State.SEALING));
    segment.become(Segment.State.CHECKPOINTED);
    assertThrows(IllegalStateException.class, () -> segments.drop(segment));
    segment.become(Segment.State.SEALING);
    segments.release(position);
    assertThrows(IllegalStateException.class, () -> segments.drop(segment));
    segment.become(Segment.State.CHECKPOINTED);
    assertThrows(IllegalStateException.class, () -> segments.deleted(segment));
    segments.drop(segment);
    segments.deleted(segment);
    assertEquals(Segment.State.DELETED, segment.state());
  }

  @Test
  void shouldAddNothingToASegmentThatARecoveryWouldNotRead() {
    Segment segment = new Segments().create(false, 1, 0);
    segment.become(Segment.State.DROPPED);
    assertThrows(StoreError.class, () -> segment.endAt(100, 1));
    assertThrows(StoreError.class, () -> segment.addMessage(Position.of(segment.slot, 64, 100)));
  }

  @Test
  void shouldKeepAChunkFileThatIsMovingOrLive() {
    ChunkFile file = new ChunkFile(1, 100, ChunkFile.State.MOVING_IN, ChunkFile.Erasing.NO);
    assertThrows(IllegalStateException.class, () -> file.become(ChunkFile.State.DROPPED));
    file.become(ChunkFile.State.SEALED);
    file.liveChunks = 1;
    assertThrows(IllegalStateException.class, () -> file.become(ChunkFile.State.DROPPED));
    assertThrows(IllegalStateException.class, () -> file.become(ChunkFile.State.DELETED));
    assertThrows(IllegalStateException.class, () -> file.become(ChunkFile.Erasing.WIPE));
  }
}
