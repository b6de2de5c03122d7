package io.natrium.jetstream.time;

import java.util.function.LongSupplier;

/** The time that a test says, with a wall clock that it can step. */
public final class TestTime implements ShardTime {
  private final LongSupplier now;
  private final long firstOffset;
  public long offset;

  public TestTime(LongSupplier now) {
    this(now, 0);
  }

  public TestTime(LongSupplier now, long offset) {
    this.now = now;
    this.offset = offset;
    firstOffset = offset;
  }

  @Override
  public long now() {
    return now.getAsLong();
  }

  @Override
  public long date() {
    return now() + offset;
  }

  @Override
  public long offset() {
    return offset;
  }

  @Override
  public long firstOffset() {
    return firstOffset;
  }
}
