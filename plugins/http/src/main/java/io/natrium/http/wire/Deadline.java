package io.natrium.http.wire;

import io.natrium.spi.Registration;
import io.natrium.spi.transport.IoLoop;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A timeout that is cheap to put off, as each request does. Owner: its loop. */
public final class Deadline {
  private final IoLoop loop;
  private final Runnable expired;
  private @Nullable Registration timer;
  private long timerDue;
  private long due;

  public Deadline(IoLoop loop, Runnable expired) {
    this.loop = loop;
    this.expired = expired;
  }

  public void set(Duration fromNow) {
    due = System.nanoTime() + fromNow.toNanos();
    if (timer == null || due - timerDue < 0) {
      cancel();
      arm();
    }
  }

  private void arm() {
    timerDue = due;
    timer = loop.schedule(this::check, Math.max(0, due - System.nanoTime()), TimeUnit.NANOSECONDS);
  }

  private void check() {
    timer = null;
    if (due == timerDue) {
      expired.run();
    } else {
      arm();
    }
  }

  public void cancel() {
    if (timer != null) {
      timer.close();
      timer = null;
    }
  }
}
