package io.natrium.quotas;

import io.natrium.quotas.StreamLists.Usage;
import io.natrium.spi.session.Message;
import java.util.List;

/** What a message is to a restore or to {@code natrium migrate}. Thread: any. */
enum Recovery {
  /** An ordinary publish or request. */
  NONE,
  /** A part of a backup or of a copy. No rate applies, and it counts once it is stored. */
  HISTORY,
  /** The request that opens a restored stream. */
  END_OF_RESTORE,
  /** A record of the command's progress, for its ledger. */
  RECORD;

  /** So many bytes of the ledger are free, and so many of its records in a second. */
  static final int ALLOWANCE = 4 << 20;

  private static final String LEDGER = "NATRIUM_MIGRATION";
  private static final List<String> LEDGER_SUBJECTS = List.of("_NATRIUM.MIGRATION.*");
  private static final SubjectSet RECORDS = new SubjectSet(LEDGER_SUBJECTS);
  private static final SubjectSet CHUNKS = new SubjectSet(List.of("$JS.SNAPSHOT.RESTORE.*.*"));
  private static final SubjectSet COPIES =
      new SubjectSet(List.of("$JS.API.STANDBY.*.*", "$JS.*.API.STANDBY.*.*"));

  /** All of these are requests. Does not allocate. */
  static Recovery of(Message message) {
    if (message.replyLength() == 0) {
      return NONE;
    }
    if (CHUNKS.matches(message)) {
      return message.payloadLength() == 0 ? END_OF_RESTORE : HISTORY;
    }
    if (COPIES.matches(message)) {
      return HISTORY;
    }
    return RECORDS.matches(message) ? RECORD : NONE;
  }

  /** No other stream of the account can then take a record. */
  static boolean isLedger(Usage stream) {
    return stream.name().equals(LEDGER) && stream.subjects().equals(LEDGER_SUBJECTS);
  }
}
