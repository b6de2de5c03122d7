package io.natrium.shared.link;

import io.natrium.shared.s2.FrameDecoder;
import io.natrium.spi.memory.SpareArrays;

/** Lets a decoder borrow from the server. Thread: any. */
record BorrowedArrays(SpareArrays spares) implements FrameDecoder.Memory {

  @Override
  public byte[] take(int least) {
    return spares.take(least);
  }

  @Override
  public void give(byte[] array) {
    spares.give(array);
  }
}
