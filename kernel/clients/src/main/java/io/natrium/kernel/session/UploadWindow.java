package io.natrium.kernel.session;

import static io.natrium.kernel.subject.WellKnownSubjects.OBJECT_CHUNKS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.subject.Origin;
import io.natrium.spi.Registration;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.subject.Subjects;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flow control for a client that uploads objects: it is paused while too many bytes of its chunks
 * have no PubAck.
 *
 * <p>Clients keep thousands of chunks in flight, and give up at the first refusal. The stream may
 * be behind a link that cannot wait, and this server may have no JetStream, so only the kernel of
 * the client's own server can slow it down. PubAcks come in order, so it watches the reply subjects
 * of just a few chunks in each window. Owned by the client's loop.
 */
final class UploadWindow {

  private static final Logger LOG = LoggerFactory.getLogger(UploadWindow.class);
  private static final long MIN_WINDOW = 512 << 10;
  private static final int PROBES_PER_WINDOW = 4;

  /** After so long, a chunk is taken to get no answer. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private final Session session;
  private final OverdraftBudget budget;
  private final ArrayDeque<Probe> probes = new ArrayDeque<>(PROBES_PER_WINDOW);

  // Bytes of all chunks so far, up to the last probe, and up to the last one that has an answer.
  private long sent;
  private long probed;
  private long answered;

  private Runnable resume = () -> {};

  /** Subscribes to the answer to one chunk. An observer would not see one from another server. */
  private final class Probe implements MessageSink {
    private final long position = sent;
    private final Registration timer = session.schedule(PATIENCE, () -> answered(position));
    private final InternalClient client =
        new InternalSession(
            session.environment(), session.account(), null, any -> Origin.SENDER, false, false);

    @Override
    public void onMessage(Message answer) {
      try {
        session.channel().loop().execute(() -> answered(position));
      } catch (RejectedExecutionException gone) {
        LOG.trace("The loop of a client ended", gone);
      }
    }
  }

  UploadWindow(Session session) {
    this.session = session;
    budget = session.environment().overdrafts();
  }

  /** Whether a message is a chunk of an object, and asks for a PubAck. */
  static boolean isChunk(Message message) {
    return message.replyLength() > 0
        && message.buffer()[message.subjectOffset()] == '$'
        && Subjects.matches(
            OBJECT_CHUNKS, message.buffer(), message.subjectOffset(), message.subjectLength())
        && Subjects.isValidLiteral(message.buffer(), message.replyOffset(), message.replyLength());
  }

  /** Counts a chunk before it is routed. */
  void add(Message chunk) {
    sent += chunk.subjectLength() + chunk.replyLength() + chunk.payloadLength();
    if (sent - probed >= window() / PROBES_PER_WINDOW
        && session.authorization().maySubscribe(chunk.reply().getBytes(UTF_8), null)) {
      probed = sent;
      budget.addUploads(probes.isEmpty() ? 1 : 0);
      Probe probe = new Probe();
      probes.add(probe);
      probe.client.subscribe(chunk.reply(), null, probe);
    }
    Runnable paused = isFull() ? session.pausable().pauseFor(this) : null;
    if (paused != null) {
      resume = paused;
    }
  }

  private long window() {
    return Math.max(MIN_WINDOW, budget.uploadShare());
  }

  private boolean isFull() {
    return !probes.isEmpty() && sent - answered >= window();
  }

  private void answered(long position) {
    while (!probes.isEmpty() && probes.element().position <= position) {
      Probe probe = probes.remove();
      probe.timer.close();
      probe.client.close();
      answered = probe.position;
      budget.addUploads(probes.isEmpty() ? -1 : 0);
    }
    if (!isFull()) {
      resume.run();
      resume = () -> {};
    }
  }
}
