package io.natrium.jetstream.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.AccountLimits;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.encryption.StoreCipher;
import io.natrium.spi.config.ConfigBoolean;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigInteger;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigText;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JetStreamSectionTest {

  private final List<JetStreamOptions> changes = new ArrayList<>();
  private final JetStreamSection section = new JetStreamSection(changes::add);
  private final Problems problems = new Problems();

  private static ConfigMap map(Object... keysAndValues) {
    ConfigMap.Builder map = ConfigMap.builder(Position.none());
    for (int i = 0; i < keysAndValues.length; i += 2) {
      map.put((String) keysAndValues[i], Position.none(), value(keysAndValues[i + 1]));
    }
    return map.build();
  }

  private static ConfigValue value(Object value) {
    if (value instanceof ConfigValue given) {
      return given;
    }
    if (value instanceof Boolean flag) {
      return new ConfigBoolean(flag, Position.none());
    }
    return value instanceof String text
        ? new ConfigText(text, Position.none())
        : new ConfigInteger((int) value, Position.none());
  }

  private JetStreamOptions read(Object value) {
    return section.read(ConfigFields.of(map("jetstream", value), problems), problems);
  }

  @Test
  void shouldReadASwitchOrABlock() {
    assertEquals(JetStreamOptions.ENABLED, read(true));
    assertEquals(JetStreamOptions.ENABLED, read("enabled"));
    assertEquals(JetStreamOptions.DISABLED, read("disabled"));
    JetStreamOptions options =
        read(
            map(
                "store_dir",
                "/data",
                "sync_interval",
                "5s",
                "max_mem",
                "1G",
                "limits",
                map("max_ack_pending", 7, "batch", map("max_msgs", 5, "timeout", "3s"))));
    assertTrue(options.enabled());
    assertEquals("/data", options.storeDir());
    assertEquals(Duration.ofSeconds(5), options.syncInterval());
    assertEquals(1L << 30, options.limits().maxMemory());
    assertEquals(7, options.limits().maxAckPending());
    assertEquals(5, options.limits().batches().atomicMessages());
    assertEquals(50, options.limits().batches().atomicOfStream());
    assertEquals(3_000_000_000L, options.limits().batches().timeoutNanos());
    assertFalse(read(map("enabled", false)).enabled());
    assertFalse(problems.hasErrors());
  }

  @Test
  void shouldNotWriteInTheClearWhatIsToBeEncrypted() {
    JetStreamOptions options =
        read(map("key", "secret", "prev_key", "old", "cipher", "ChaChaPoly"));
    assertEquals(new Encryption("secret", "old", StoreCipher.CHACHA), options.encryption());
    assertFalse(options.toString().contains("secret"));
    read(map("cipher", "rot13", "tpm", "yes"));
    assertTrue(problems.toString().contains("Unknown cipher type"));
    assertTrue(problems.toString().contains("TPM functionality is not supported"));
  }

  @Test
  void shouldRefuseALimitOfConcurrentIoThatTheStoreCannotKeep() {
    read(map("max_concurrent_io", 4));
    assertFalse(problems.hasErrors());
    read(map("max_concurrent_io", 2));
    assertTrue(problems.toString().contains("between 4 and 8192, got 2"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"ACK", "FC", "SNAPSHOT", "EVENT", "site.one", "site one", "*", "a>"})
  void shouldRefuseADomainThatIsNoTokenOfItsOwn(String domain) {
    assertEquals("ack", read(map("domain", "ack")).domain());
    assertFalse(problems.hasErrors());
    read(map("domain", domain));
    assertTrue(problems.toString().contains("invalid domain name"));
  }

  @Test
  void shouldReadWhatAnAccountMayUse() {
    AccountLimitsReader reader = new AccountLimitsReader(problems);
    assertEquals(Optional.of(AccountLimits.NONE), reader.read(value("enabled")));
    assertEquals(Optional.empty(), reader.read(value(false)));
    assertEquals(
        Optional.of(new AccountLimits(5, -1, 3, -1, -1, -1, -1, true)),
        reader.read(map("max_mem", 5, "streams", 3, "max_bytes_required", true)));
    assertFalse(problems.hasErrors());
    reader.read(value("on"));
    assertTrue(problems.hasErrors());
  }

  @Test
  void shouldLetLimitsGrowAndNothingShrink() {
    JetStreamOptions small = read(map("max_mem", 5));
    JetStreamOptions large = read(map("max_mem", 6));
    ReloadPlan.Apply plan = assertInstanceOf(ReloadPlan.Apply.class, section.plan(small, large));
    plan.commit().run();
    assertEquals(List.of(large), changes);
    assertEquals(
        "config reload not supported for decreasing jetstream max memory and store",
        refusal(large, small));
    assertEquals(
        "config reload not supported for jetstream dynamic max memory and store",
        refusal(JetStreamOptions.ENABLED, small));
    assertEquals(
        "config reload not supported for jetstream storage directory",
        refusal(small, read(map("store_dir", "/other", "max_mem", 5))));
    assertInstanceOf(
        ReloadPlan.Apply.class, section.plan(large, JetStreamOptions.DISABLED), "switched off");
  }

  @Test
  void shouldShowDurationsAsTheyAreWrittenWhenItRefusesAReload() {
    assertEquals(
        "config reload not supported for SyncInterval: old=0s, new=5s",
        refusal(JetStreamOptions.ENABLED, read(map("sync_interval", "5s"))));
  }

  @Test
  void shouldTakeOneToEightFileShardsAtTheStartOnly() {
    JetStreamOptions eight = read(map("file_shards", 8));
    assertEquals(8, eight.fileShards());
    assertEquals(
        "config reload not supported for file_shards: old=unset, new=8",
        refusal(JetStreamOptions.ENABLED, eight));
    assertInstanceOf(
        ReloadPlan.Apply.class,
        section.plan(JetStreamOptions.ENABLED, read(map("file_shards", 1))));
    assertFalse(problems.hasErrors());
    for (int wrong : new int[] {-1, 0, 9}) {
      read(map("file_shards", wrong));
      assertTrue(problems.toString().contains("file_shards must be from 1 to 8, got " + wrong));
    }
  }

  private String refusal(JetStreamOptions from, JetStreamOptions to) {
    return assertInstanceOf(ReloadPlan.Reject.class, section.plan(from, to)).reason();
  }
}
