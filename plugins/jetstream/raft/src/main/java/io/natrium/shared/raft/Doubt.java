package io.natrium.shared.raft;

import io.natrium.shared.log.Packed;
import org.jspecify.annotations.NullMarked;

/**
 * Why a member may lack entries or votes that it has confirmed. The order is part of the file
 * format.
 */
@NullMarked
enum Doubt {
  NONE(""),
  EMPTY("its store has nothing of the group yet"),
  DAMAGED("damage has taken records from its store"),
  RESTORED("its store was restored from a backup"),
  OLD("its store is older than what this server has confirmed");

  private static final Doubt[] ALL = values();

  final String text;

  Doubt(String text) {
    this.text = text;
  }

  static Doubt read(Packed from) {
    return ALL[from.getCount(ALL.length - 1)];
  }
}
