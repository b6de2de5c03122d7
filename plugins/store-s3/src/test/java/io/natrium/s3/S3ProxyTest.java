package io.natrium.s3;

import static io.natrium.s3.Stores.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import io.natrium.junit.ReservedPorts;
import io.natrium.junit.contract.ArchiveStoreContract;
import io.natrium.spi.store.ArchiveStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract against S3Proxy, which checks signatures. It runs in a process of its own. */
class S3ProxyTest extends ArchiveStoreContract {
  private static final Stores STORES = new Stores();
  private static Process proxy;
  private static String endpoint;

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    endpoint = "http://127.0.0.1:" + ReservedPorts.next();
    Path properties =
        Files.writeString(
            folder.resolve("s3proxy.conf"),
            """
            s3proxy.endpoint=%s
            s3proxy.authorization=aws-v4
            s3proxy.identity=tester
            s3proxy.credential=secret
            jclouds.provider=transient
            jclouds.identity=unused
            jclouds.credential=unused
            """
                .formatted(endpoint));
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Path log = folder.resolve("log");
    proxy =
        new ProcessBuilder(
                java,
                "-XX:TieredStopAtLevel=1",
                "-jar",
                "target/s3proxy.jar",
                "--properties",
                properties.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    while (!Files.readString(log).contains("Started Server@")) {
      assertTrue(proxy.isAlive(), Files.readString(log));
      Thread.sleep(20);
    }
    Client.s3()
        .region("us-east-1")
        .accessKey("tester")
        .secretKey("secret")
        .build()
        .url(endpoint + "/bucket")
        .method(HttpMethod.PUT)
        .execute();
  }

  @AfterAll
  static void stop() throws InterruptedException {
    STORES.close();
    proxy.destroyForcibly().waitFor();
  }

  private static ArchiveStore open(String bucket, String secret) throws IOException {
    return STORES.open(
        "endpoint=" + endpoint,
        "bucket=" + bucket,
        "prefix=nats/east",
        "access_key=tester",
        "secret_key=" + secret);
  }

  @Override
  protected ArchiveStore store() throws IOException {
    return open("bucket", "secret");
  }

  @Override
  protected ArchiveStore absentStore() throws IOException {
    return open("absent", "secret");
  }

  @Override
  protected boolean serverEnforcesConditions() {
    return false;
  }

  @Test
  void signsInAnyLocale() throws Exception {
    Locale before = Locale.getDefault();
    try {
      for (String tag : List.of("th-TH", "ar-EG-u-nu-arab", "tr-TR", "ja-JP-u-ca-japanese")) {
        Locale.setDefault(Locale.forLanguageTag(tag));
        ArchiveStore store = store();
        String name = "LOCALE-I/" + tag;
        assertTrue(
            await(store.conditionalWrites().orElseThrow().replace(name, Optional.empty(), "abc")));
        assertEquals(2, await(store.get(name, 1, 2)).orElseThrow().length);
        assertEquals(
            List.of(new ArchiveStore.Item(name, 3)),
            await(store.list("LOCALE-I/", "nats/east/A")).items());
        await(store.delete(name));
      }
    } finally {
      Locale.setDefault(before);
    }
  }

  @Test
  void failsWithAWrongKeyAndDoesNotNameIt() throws Exception {
    CompletableFuture<?> get = open("bucket", "wrong").get("a", 0, 1).toCompletableFuture();
    assertEquals(
        "status 403 SignatureDoesNotMatch",
        assertThrows(ExecutionException.class, get::get).getCause().getMessage());
  }
}
