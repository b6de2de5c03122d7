package io.natrium.jetstream.migration;

import io.natrium.jetstream.archive.Leftovers;
import io.natrium.jetstream.archive.Manifest;
import io.natrium.jetstream.migration.ArchiveContents.Found;
import io.natrium.jetstream.time.WallClock;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Removes the objects that have no owner from an archive. Blocks; belongs to one thread. */
@NullMarked
record ArchivePrune(ArchiveContents contents, boolean isDryRun, PrintStream out) {

  /**
   * Gives up the streams with some ids, or else removes what is unowned; false if something is left
   * out.
   */
  boolean run(List<String> ids, Duration delay) throws IOException {
    abandon(ids, delay);
    return !ids.isEmpty() || removeUnowned();
  }

  private boolean removeUnowned() {
    boolean isComplete = contents.unreadable().isEmpty();
    long count = 0;
    for (Leftovers some : contents.leftovers()) {
      if (isDryRun || some.remove(contents.folder(some.prefix())).join()) {
        some.unowned().forEach(name -> out.println(verb() + some.describe(name)));
        count += some.unowned().size();
      } else {
        out.println("STOPPED " + some.prefix() + ": its owner has changed");
        isComplete = false;
      }
    }
    contents.unreadable().forEach(problem -> out.println("UNREADABLE " + problem));
    out.println(verb() + count + " objects");
    return isComplete;
  }

  private String verb() {
    return isDryRun ? "would remove " : "removed ";
  }

  /**
   * Marks streams as deleted whose servers are lost. A server that still has one finds itself a
   * copy, and can take it back.
   *
   * @param delay after which their objects are unowned
   */
  private void abandon(List<String> ids, Duration delay) throws IOException {
    List<Found> chosen = new ArrayList<>();
    for (String id : ids) {
      chosen.add(
          contents
              .withId(id)
              .orElseThrow(
                  () -> new IOException("the archive has no readable stream with the id " + id)));
    }
    for (Found stream : chosen) {
      Manifest last = contents.takingOver(stream).deletedAt(WallClock.nanos(), delay);
      if (!isDryRun && !contents.publish(last)) {
        throw new IOException("a server has just taken " + stream.title() + " over");
      }
      out.println(
          (isDryRun ? "would mark " : "marked ")
              + stream.title()
              + " as deleted; prune removes its objects from "
              + ArchiveContents.time(last.unused().due())
              + " on");
    }
  }
}
