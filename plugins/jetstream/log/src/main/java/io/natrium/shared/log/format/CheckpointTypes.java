package io.natrium.shared.log.format;

/** The types of the records that only checkpoints have. */
public final class CheckpointTypes {

  /** A segment; stream: its number, sequence: its place in the order, time: its size. */
  public static final int SEGMENT = 64;

  /** The end of a copy; sequence: how many records it has. */
  public static final int END = 65;

  /** An erasure; stream: number of its segment, sequence: offset, time: 1 if that is compacted. */
  public static final int ERASURE = 66;

  /** A chunk file; stream: its number, time: its size, payload: its flags and chunks. */
  public static final int CHUNK_FILE = 67;

  /**
   * Outside a checkpoint: zeros between the two copies of a record. Every release skips this type
   * there.
   */
  public static final int SPACER = ERASURE;

  private CheckpointTypes() {}

  /** True for records that stand in checkpoints only. */
  public static boolean contains(int type) {
    return type == SEGMENT || type == END || type == ERASURE || type == CHUNK_FILE;
  }
}
