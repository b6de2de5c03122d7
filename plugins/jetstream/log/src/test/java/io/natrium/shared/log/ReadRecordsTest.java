package io.natrium.shared.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.session.Message;
import org.junit.jupiter.api.Test;

class ReadRecordsTest {

  @Test
  void shouldLetGoOfTheMessagesOfEachRound() {
    ReadRecords read = new ReadRecords();
    Record record = new Record();
    for (int round = 1; round <= 2; round++) {
      read.add(record);
      record.set(RecordType.MESSAGE, 1, round, 0).with(Message.of("a", null, null, new byte[100]));
      read.release();
      assertEquals(0, record.message().buffer().length);
      assertEquals(round, record.sequence());
    }
  }
}
