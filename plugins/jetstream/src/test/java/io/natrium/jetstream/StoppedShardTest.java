package io.natrium.jetstream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.journal.FileJournals;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An error in the store stops its shard, which answers who waits and holds up no other shard. */
class StoppedShardTest {

  private volatile String failingCall = "";

  private final class Disk implements ServerPlugin, JournalProvider {

    @Override
    public void declare(Declaration declaration) {
      declaration.provides(JournalProvider.class);
    }

    @Override
    public void start(PluginContext context) {
      context.publish(JournalProvider.class, this);
    }

    @Override
    public String kind() {
      return "broken";
    }

    @Override
    public Journal open(Path folder, long segmentSize) throws IOException {
      Journal files = new FileJournals().open(folder, segmentSize);
      return (Journal)
          Proxy.newProxyInstance(
              Journal.class.getClassLoader(),
              new Class<?>[] {Journal.class},
              (proxy, method, arguments) -> {
                if (method.getName().equals(failingCall)) {
                  throw new OutOfMemoryError("as the test wants");
                }
                return method.invoke(files, arguments);
              });
    }
  }

  @ParameterizedTest
  @CsvSource({
    "append, S",
    "force, S",
    "append, $JS.API.STREAM.PURGE.S",
    "force, $JS.API.STREAM.DELETE.T"
  })
  void shouldAnswerAndRecoverAtTheNextStart(String call, String request, @TempDir Path directory) {
    try (StoreServer server = new StoreServer(directory).with("broken", new Disk())) {
      server.start("journal: broken, file_shards: 1");
      server.api("STREAM.CREATE.S", "{'name':'S'}");
      server.api("STREAM.CREATE.T", "{'name':'T'}");
      server.ask("S", "kept");

      failingCall = call;
      assertTrue(server.ask(request, "").has("error"));
      String offline = server.api("STREAM.INFO.S", "").object("error").text("description");
      assertTrue(offline.startsWith("stream is offline: cannot"), offline);
      server.api("STREAM.CREATE.M", "{'name':'M','storage':'memory'}");
      assertEquals(1, server.ask("M", "").number("seq"));

      failingCall = "";
      assertEquals("kept", server.start("journal: broken").payload("S", 1));
    }
  }
}
