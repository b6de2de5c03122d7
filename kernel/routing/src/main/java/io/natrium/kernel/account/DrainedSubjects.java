package io.natrium.kernel.account;

import io.natrium.kernel.interest.RecentInterest;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * The subjects of the subscriptions that an account has just drained. Other servers go on sending
 * until they learn of that, so they do not tell their clients "no responders". Thread: any; a
 * lookup takes no lock.
 */
public final class DrainedSubjects {

  private static final int MAX_SUBJECTS = 4096;

  private record Drained(byte[] subject, long time) {

    boolean isRecent(long now) {
      return now - time < RecentInterest.NANOS;
    }
  }

  /** The newest first. */
  private final Deque<Drained> all = new ConcurrentLinkedDeque<>();

  private int size;

  public synchronized void add(byte[] subject) {
    long now = System.nanoTime();
    while (size > 0 && (size == MAX_SUBJECTS || !all.getLast().isRecent(now))) {
      all.removeLast();
      size--;
    }
    all.addFirst(new Drained(subject, now));
    size++;
  }

  /** Whether one of them would have got a message. */
  public boolean matches(Message message) {
    Drained newest = all.peekFirst();
    long now = System.nanoTime();
    return newest != null
        && newest.isRecent(now)
        && all.stream()
            .takeWhile(each -> each.isRecent(now))
            .anyMatch(
                each ->
                    Subjects.matches(
                        each.subject(),
                        message.buffer(),
                        message.subjectOffset(),
                        message.subjectLength()));
  }
}
