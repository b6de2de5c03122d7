package trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.natrium.junit.NatsServerTest;
import io.natrium.junit.ServerUnderTest;
import io.natrium.kernel.NatsServer;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;

/** Has both kinds of server, so it also shows the warning about that. */
@ExtendWith(OutputCaptureExtension.class)
@SpringBootTest(classes = ShopTest.Shop.class, properties = "nats.url=${natrium.server.url}")
@NatsServerTest(lifecycle = NatsServerTest.Lifecycle.PER_METHOD, jetstream = true)
class ShopTest {

  private static final List<ServerUnderTest> SEEN = new ArrayList<>();

  @SpringBootApplication
  static class Shop {
    @Bean
    Connection nats(@Value("${nats.url}") String url) throws IOException, InterruptedException {
      return Nats.connect(
          Options.builder().server(url).connectionTimeout(Duration.ofSeconds(30)).build());
    }
  }

  @Autowired private NatsServer embedded;
  @Autowired private HealthIndicator natriumHealthIndicator;

  @RepeatedTest(2)
  void connectsTheApplication(ServerUnderTest own, CapturedOutput log) {
    assertThat(log.toString().contains("two unrelated NATS servers")).isEqualTo(SEEN.isEmpty());
    SEEN.add(own);
    assertThat(embedded.connections()).isEqualTo(1);
    assertThat(natriumHealthIndicator.health().getStatus()).isEqualTo(Status.UP);
  }

  @AfterAll
  static void hasStoppedTheServerOfEachTest() {
    assertThat(SEEN).hasSize(2).doesNotHaveDuplicates().noneMatch(ServerUnderTest::isRunning);
  }
}
