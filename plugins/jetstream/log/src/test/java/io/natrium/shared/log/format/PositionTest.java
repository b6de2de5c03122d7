package io.natrium.shared.log.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class PositionTest {

  @Test
  void knowsTheLengthToAnEighth() {
    for (int length = RecordFormat.HEADER;
        length <= RecordFormat.MAX_LENGTH;
        length += 1 + length / 99) {
      long position = Position.of(0x7fffff, 0x3_ffff_fffcL, length);
      assertEquals(0x7fffff, Position.slot(position));
      assertEquals(0x3_ffff_fffcL, Position.offset(position));
      assertFalse(Position.isInChunk(position));
      int size = Position.size(position);
      assertTrue(size >= length && size <= length * 1.13 + 4, length + " became " + size);
    }
  }

  @Test
  void tellsASealedMessageFromARecord() {
    long position = Position.inChunk(0x7fffff, 0xffff, 64 << 20);

    assertTrue(position > 0 && Position.isInChunk(position));
    assertEquals(0x7fffff, Position.chunk(position));
    assertEquals(0xffff, Position.ordinal(position));
    assertTrue(Position.size(position) > 64 << 20);
  }
}
