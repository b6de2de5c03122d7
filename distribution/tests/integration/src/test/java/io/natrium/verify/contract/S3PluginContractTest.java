package io.natrium.verify.contract;

import io.natrium.junit.contract.ConfigCase;
import io.natrium.junit.contract.PluginContractTest;
import io.natrium.junit.contract.PluginJar;
import io.natrium.s3.S3Plugin;
import io.natrium.shared.http.WebClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class S3PluginContractTest extends PluginContractTest {
  private static String archive(String block) {
    return "plugins { store-s3 { archives { cold { accounts: \"*\"\n " + block + " } } } }";
  }

  @Override
  protected Path jar() throws IOException {
    return PluginJar.of("store-s3", S3Plugin.class)
        .libraryOf(WebClient.class)
        .libraries("aws-lightweight-client-java")
        .write(folder(), "store-s3.jar");
  }

  @Override
  protected String configuration() {
    return archive("directory: archive");
  }

  @Override
  protected List<ConfigCase> configurations() {
    String keys = ", access_key: a, secret_key: b";
    return List.of(
        ConfigCase.refused(
            archive("endpoint: \"http://user:secret@127.0.0.1:1\", bucket: orders" + keys),
            "2:2: endpoint is a URL without a user or query, such as \"https://s3.example.com:9000\""),
        ConfigCase.refused(
            archive("bucket: \"a/b\", endpoint: \"http://127.0.0.1:1\"" + keys),
            "2:2: bucket is 3 to 63 lower-case letters, digits, dots, hyphens and underscores"),
        ConfigCase.refused(
            archive("chunk_size: 1, directory: a"), "2:2: chunk_size is from 16KB to 128MB"),
        ConfigCase.refused(
            archive("delete_after: \"-1s\", directory: a"),
            "2:2: delete_after is a duration from \"0s\" to a year, such as \"24h\""),
        ConfigCase.refused(
            archive("bucket: orders, directory: a"), "2:2: unknown field \"bucket\""));
  }
}
