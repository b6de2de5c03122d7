package io.natrium.shared.log;

/** The types of the records that only checkpoints have. */
final class CheckpointTypes {

  /** A segment; stream: its number, sequence: its place in the order, time: its size. */
  static final int SEGMENT = 64;

  /** The end of a copy; sequence: how many records it has. */
  static final int END = 65;

  /** An erasure; stream: number of its segment, sequence: offset, time: 1 if that is compacted. */
  static final int ERASURE = 66;

  /** A chunk file; stream: its number, time: its size, payload: its flags and chunks. */
  static final int CHUNK_FILE = 67;

  private CheckpointTypes() {}

  /** True for records that stand in checkpoints only. */
  static boolean contains(int type) {
    return type == SEGMENT || type == END || type == ERASURE || type == CHUNK_FILE;
  }
}
