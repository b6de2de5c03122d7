package com.example.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.natrium.junit.ServerUnderTest;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.SslOptions;
import redis.clients.jedis.exceptions.JedisConnectionException;

@Timeout(60)
class TlsTest {

  private static final char[] PASSWORD = "changeit".toCharArray();

  @TempDir Path folder;

  @Test
  void servesTlsAndNoPlainText() throws Exception {
    Path file = createKeyStore();
    KeyStore keys = KeyStore.getInstance(file.toFile(), PASSWORD);
    String config =
        """
        authorization { timeout: 30 }
        plugins { redis-pubsub {
          listen: "127.0.0.1:0"
          tls { cert_file: '%s', key_file: '%s', timeout: 30 }
        } }
        """
            .formatted(
                pem("CERTIFICATE", keys.getCertificate("server").getEncoded()),
                pem("PRIVATE KEY", keys.getKey("server", PASSWORD).getEncoded()));
    SslOptions trust = SslOptions.builder().truststore(file.toFile(), PASSWORD).build();
    var secure = DefaultJedisClientConfig.builder().sslOptions(trust).timeoutMillis(30_000).build();
    try (var server =
        ServerUnderTest.with(config).plugin("redis-pubsub", RedisPlugin::new).start()) {
      URI url = URI.create(server.server().ports().of("redis-pubsub").get(0));
      try (Jedis client = new Jedis(url.getHost(), url.getPort(), secure)) {
        assertEquals("PONG", client.ping());
      }
      assertThrows(
          JedisConnectionException.class,
          () -> {
            try (Jedis plain = new Jedis(url.getHost(), url.getPort(), 30_000)) {
              plain.ping();
            }
          });
    }
  }

  private Path createKeyStore() throws Exception {
    Path file = folder.resolve("keys.p12");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-genkeypair -alias server -keyalg EC -dname CN=server".split(" ")));
    command.addAll(List.of("-ext", "san=ip:127.0.0.1", "-storepass", new String(PASSWORD)));
    command.addAll(List.of("-keystore", file.toString()));
    Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(keytool.getInputStream().readAllBytes());
    assertEquals(0, keytool.waitFor(), output);
    return file;
  }

  private Path pem(String type, byte[] bytes) throws Exception {
    String text = Base64.getMimeEncoder().encodeToString(bytes);
    return Files.writeString(
        folder.resolve(type + ".pem"),
        "-----BEGIN " + type + "-----\n" + text + "\n-----END " + type + "-----\n");
  }
}
