package io.natrium.jetstream.consumer.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ConsumerConfig;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of a consumer's configuration without its names and subjects, so that consumers which
 * differ only in those share one. Filling it in takes a fraction of the time of writing the JSON.
 * Immutable.
 */
public final class ConfigTemplate {

  /** JSON has no bytes below a space, so each of them can stand for one text. */
  private static final int MAX_TEXTS = ' ';

  private static final int MAX_SHARED_BYTES = 512;

  /** The latest templates of one stream, by their hashes. Owned by the stream's thread. */
  public static final class Recent {
    private final @Nullable ConfigTemplate[] slots = new ConfigTemplate[16];
  }

  private final byte[] bytes;

  private ConfigTemplate(byte[] bytes) {
    this.bytes = bytes;
  }

  /**
   * Makes the template of a configuration from its JSON, which has no white space between tokens.
   */
  public static ConfigTemplate of(byte[] json, ConsumerConfig config, Recent recent) {
    byte[][] texts = texts(config);
    byte[] bytes = new byte[json.length];
    int length = 0;
    for (int at = 0; at < json.length; ) {
      int text = at > 0 && json[at - 1] == '"' ? find(texts, json, at) : -1;
      bytes[length++] = text < 0 ? json[at] : (byte) text;
      at += text < 0 ? 1 : texts[text].length;
    }
    return shared(new ConfigTemplate(Arrays.copyOf(bytes, length)), recent);
  }

  private static int find(byte[][] texts, byte[] json, int at) {
    for (int i = 0; i < texts.length; i++) {
      int end = at + texts[i].length;
      if (end > at
          && end < json.length
          && json[end] == '"'
          && Arrays.equals(json, at, end, texts[i], 0, texts[i].length)) {
        return i;
      }
    }
    return -1;
  }

  private static ConfigTemplate shared(ConfigTemplate made, Recent recent) {
    int slot = Arrays.hashCode(made.bytes) & recent.slots.length - 1;
    ConfigTemplate known = recent.slots[slot];
    if (known != null && Arrays.equals(known.bytes, made.bytes)) {
      return known;
    }
    if (made.bytes.length <= MAX_SHARED_BYTES) {
      recent.slots[slot] = made;
    }
    return made;
  }

  private static byte[][] texts(ConsumerConfig config) {
    List<String> filters = config.filters();
    byte[][] texts = new byte[Math.min(MAX_TEXTS, 2 + filters.size())][];
    texts[0] = config.name().getBytes(UTF_8);
    texts[1] = config.deliverSubject().getBytes(UTF_8);
    for (int i = 2; i < texts.length; i++) {
      texts[i] = filters.get(i - 2).getBytes(UTF_8);
    }
    return texts;
  }

  /** The JSON of the configuration that it was made for. */
  public byte[] fill(ConsumerConfig config) {
    byte[][] texts = texts(config);
    int length = bytes.length;
    for (byte each : bytes) {
      length += isMark(each) ? texts[each].length - 1 : 0;
    }
    byte[] json = new byte[length];
    int at = 0;
    for (byte each : bytes) {
      if (isMark(each)) {
        System.arraycopy(texts[each], 0, json, at, texts[each].length);
        at += texts[each].length;
      } else {
        json[at++] = each;
      }
    }
    return json;
  }

  private static boolean isMark(byte value) {
    return value >= 0 && value < MAX_TEXTS;
  }
}
