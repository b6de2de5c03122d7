package io.natrium.kernel.server.accounts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.kernel.NatsServer;
import io.natrium.spi.session.InternalClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@Tag("slow")
class ReloadedImportTest {
  private static final String ACCOUNTS =
      "accounts { A { exports: [{service: s}] }, B { imports: [{service: {account: A, subject: s}}] }, OTHER%d {} }";

  @Test
  void takesEachRequestAcrossOnceDuringReloads(@TempDir Path folder) throws Exception {
    Path config = Files.writeString(folder.resolve("server.conf"), ACCOUNTS.formatted(0));
    try (NatsServer server =
        NatsServer.builder().configFile(config).withoutListener().build().start()) {
      AtomicLong received = new AtomicLong();
      server.client("A").subscribe("s", null, request -> received.incrementAndGet());
      InternalClient requester = server.client("B");
      AtomicBoolean isDone = new AtomicBoolean();
      CompletableFuture<Long> sent =
          CompletableFuture.supplyAsync(
              () -> {
                long count = 0;
                for (; !isDone.get(); count++) {
                  requester.publish("s", new byte[0]);
                }
                return count;
              });
      try {
        for (int i = 1; i <= 100; i++) {
          Files.writeString(config, ACCOUNTS.formatted(i));
          server.reload();
        }
      } finally {
        isDone.set(true);
      }
      assertEquals(sent.get(), received.get());
    }
  }
}
