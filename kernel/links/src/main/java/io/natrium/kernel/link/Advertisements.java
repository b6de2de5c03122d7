package io.natrium.kernel.link;

import io.natrium.spi.Registration;
import io.natrium.spi.link.Advertisement;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** What plugins say of the server's place among others, as one. Thread: any. */
public final class Advertisements {

  private record Entry(Advertisement content) {

    @Override
    public boolean equals(Object other) {
      return this == other; // two plugins may say the same
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(this);
    }
  }

  private final List<Entry> entries = new CopyOnWriteArrayList<>();
  private final Runnable changed;
  private volatile Advertisement current = merge();

  /**
   * Makes an empty one.
   *
   * @param changed called after each change; must not block
   */
  public Advertisements(Runnable changed) {
    this.changed = changed;
  }

  /** Everything together; of names the first. */
  public Advertisement current() {
    return current;
  }

  Registration add(Advertisement content) {
    Entry entry = new Entry(content);
    entries.add(entry);
    renew();
    return () -> {
      if (entries.remove(entry)) {
        renew();
      }
    };
  }

  private void renew() {
    synchronized (entries) {
      current = merge();
    }
    changed.run();
  }

  private Advertisement merge() {
    return new Advertisement(
        first(Advertisement::cluster),
        first(Advertisement::domain),
        entries.stream().anyMatch(entry -> entry.content().jetStream()),
        all(Advertisement::connectUrls),
        all(Advertisement::websocketUrls));
  }

  private String first(Function<Advertisement, String> name) {
    return entries.stream()
        .map(entry -> name.apply(entry.content()))
        .filter(text -> !text.isEmpty())
        .findFirst()
        .orElse("");
  }

  private List<String> all(Function<Advertisement, List<String>> urls) {
    Set<String> all = new LinkedHashSet<>();
    entries.forEach(entry -> all.addAll(urls.apply(entry.content())));
    return List.copyOf(all);
  }
}
