package io.natrium.leafnode.solicit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.leafnode.config.RemoteOptions;
import io.natrium.spi.json.JsonOut;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UserKeyTest {

  /** The seed is that of 32 zero bytes. */
  private static final String CREDENTIALS =
      """
      -----BEGIN NATS USER JWT-----
      eyJ0.eyJ1.c2ln
      ------END NATS USER JWT------

      -----BEGIN USER NKEY SEED-----
      SUAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAEQ
      ------END USER NKEY SEED------
      """;

  @ParameterizedTest
  @CsvSource({"UTF-8,\\r\\n", "UTF-16LE,\\r\\n", "UTF-16BE,\\n", "UTF-8,\\r"})
  void readsCredentialsWithAByteOrderMark(String charset, String lineEnd, @TempDir Path folder)
      throws Exception {
    String saved = '\uFEFF' + CREDENTIALS.replace("\n", lineEnd.translateEscapes());
    Path file = Files.writeString(folder.resolve("user.creds"), saved, Charset.forName(charset));
    RemoteOptions.Name remote = new RemoteOptions.Name(List.of(), "", file.toString(), "");
    JsonOut connect = new JsonOut().beginObject();
    UserKey.of(remote, Assertions::fail).orElseThrow().prove("nonce", connect);
    assertTrue(connect.endObject().text().contains("\"jwt\":\"eyJ0.eyJ1.c2ln\""));
  }
}
