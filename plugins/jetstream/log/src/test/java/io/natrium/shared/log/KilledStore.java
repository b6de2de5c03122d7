package io.natrium.shared.log;

import io.natrium.shared.log.engine.JournalLog;
import io.natrium.spi.store.JournalProvider;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

/**
 * A process that fills a store until it is killed. It writes the last sequence that was applied to
 * standard output. Arguments: directory, class of the provider.
 */
final class KilledStore {

  static final int LIMIT = 2000;

  private KilledStore() {}

  public static void main(String[] args) throws Exception {
    JournalProvider provider =
        (JournalProvider) Class.forName(args[1]).getConstructor().newInstance();
    ScheduledExecutorService workers = Executors.newScheduledThreadPool(2);
    OwnerThread owner = new OwnerThread();
    ModelStreams streams = new ModelStreams();
    streams.log =
        new JournalLog(
            Path.of(args[0]), provider, new JournalLog.Settings(256 << 10, 0), owner, workers);
    streams.log.recover(streams);
    streams.verify();
    if (streams.streams.isEmpty()) {
      streams.create(1, LIMIT);
      streams.log.commit();
      owner.runUntil(() -> streams.applied == 1);
    }
    ModelStreams.Stream stream = streams.streams.get(1L);
    while (true) {
      for (int i = 0; i < 20; i++) {
        streams.publish(1);
      }
      streams.log.commit();
      long last = stream.last;
      owner.runUntil(() -> stream.last > last);
      System.out.println(stream.last);
    }
  }
}
