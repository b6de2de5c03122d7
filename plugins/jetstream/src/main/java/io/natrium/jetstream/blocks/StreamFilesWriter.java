package io.natrium.jetstream.blocks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ConsumerConfigJson;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Writes the files of a stream. It writes no index, since nats-server makes one from the blocks.
 * Belongs to one thread.
 */
public final class StreamFilesWriter implements MessageTarget {

  private static final int BLOCK = 4 << 20;

  /** nats-server keeps memory for each sequence within a block, also for a missing one. */
  private static final long MOST_SEQUENCES = 1 << 20;

  private final String stream;
  private final FileTarget target;
  private ByteBuffer block = ByteBuffer.allocate(0);
  private HighwayHash hash;
  private int number;
  private long first;
  private long last;

  /** Writes the configuration of a stream. */
  public StreamFilesWriter(StreamConfig config, Instant created, FileTarget target)
      throws IOException {
    this.stream = config.name();
    this.target = target;
    JsonOut json = new JsonOut();
    StreamConfigJson.write(config, json);
    meta("", stream, new JsonOut().beginObject().name("Created").value(created.toString()), json);
  }

  /** Writes a consumer. */
  public void consumer(ConsumerSnapshot consumer) throws IOException {
    String name = consumer.config().name();
    JsonOut json = new JsonOut();
    ConsumerConfigJson.write(consumer.config(), json);
    meta(
        "obs/" + name + '/',
        stream + '/' + name,
        new JsonOut().beginObject().name("Name").value(name),
        json);
    target.file("obs/" + name + "/o.dat", ConsumerFile.write(consumer));
  }

  /** Writes the fields of an open object and those of a configuration as one, with a checksum. */
  private void meta(String folder, String key, JsonOut open, JsonOut config) throws IOException {
    String own = open.endObject().text();
    byte[] content =
        (own.substring(0, own.length() - 1) + ',' + config.text().substring(1)).getBytes(UTF_8);
    long sum = Long.reverseBytes(new HighwayHash(key).add(content, 0, content.length).finish());
    target.file(folder + StreamFiles.META, content);
    target.file(folder + "meta.sum", HexFormat.of().toHexDigits(sum).getBytes(UTF_8));
  }

  @Override
  public void message(long sequence, long time, Message message) throws IOException {
    add(sequence, 0, time, message);
  }

  private void add(long sequence, long flags, long time, Message message) throws IOException {
    int headers = message.headerLength();
    int body = BlockReader.HEAD + message.subjectLength() + (headers > 0 ? Integer.BYTES : 0);
    int length = body + headers + message.payloadLength() + Long.BYTES;
    if (block.remaining() < length || sequence - first > MOST_SEQUENCES) {
      flush();
      block =
          block.capacity() >= length
              ? block.clear()
              : ByteBuffer.allocate(Math.max(BLOCK, length)).order(ByteOrder.LITTLE_ENDIAN);
      hash = BlockReader.hash(stream, ++number);
      first = sequence;
    }
    last = sequence;
    int at = block.position();
    block.putInt(length | (headers > 0 ? BlockReader.HAS_HEADERS : 0));
    block.putLong(sequence | flags).putLong(time).putShort((short) message.subjectLength());
    block.put(message.buffer(), message.subjectOffset(), message.subjectLength());
    if (headers > 0) {
      block.putInt(headers).put(message.buffer(), message.headerOffset(), headers);
    }
    block.put(message.buffer(), message.payloadOffset(), message.payloadLength());
    block.putLong(
        BlockReader.checksum(
            hash, block.array(), at, message.subjectLength(), at + body, block.position()));
  }

  private void flush() throws IOException {
    if (block.position() > 0) {
      target.file("msgs/" + number + ".blk", Arrays.copyOf(block.array(), block.position()));
    }
  }

  /** Writes the last block, which keeps the last sequence also if its message is gone. */
  public void finish(long lastSequence, long lastTime) throws IOException {
    if (lastSequence > last) {
      add(lastSequence, BlockReader.ERASED, lastTime, Message.of("", null, null, new byte[0]));
    }
    flush();
  }
}
