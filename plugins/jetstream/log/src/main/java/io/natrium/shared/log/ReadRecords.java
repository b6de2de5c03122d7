package io.natrium.shared.log;

import java.util.ArrayList;
import java.util.List;

/**
 * The records that reads have pointed at stored messages in one round. Each stream has several
 * flyweights, and each would keep a block alive that its log has given up. Belongs to one thread.
 */
public final class ReadRecords {
  /** A reader that makes a record for each message keeps none of them, so they need no release. */
  private static final int MOST = 4096;

  private final List<Record> records = new ArrayList<>();

  /** Notes a record that is about to be read into. */
  public void add(Record record) {
    if (!record.isNoted && records.size() < MOST) {
      record.isNoted = true;
      records.add(record);
    }
  }

  /** Ends the life of their messages. */
  public void release() {
    for (int i = 0; i < records.size(); i++) {
      Record record = records.get(i);
      record.isNoted = false;
      record.release();
    }
    records.clear();
  }
}
