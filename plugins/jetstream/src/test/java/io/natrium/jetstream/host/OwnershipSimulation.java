package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedServer.STREAM;
import static io.natrium.jetstream.host.SimulatedWorld.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.archive.Leftovers;
import io.natrium.jetstream.archive.Listing;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.ChunkObject;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.cold.Standing;
import io.natrium.jetstream.host.Coverage.Event;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.shared.log.tool.StoreBackup;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * One seeded run in which copies of a stream share a bucket, and come, go and take over in any
 * order.
 */
final class OwnershipSimulation {
  private static final int STEPS = 40;
  private static final int MAX_SITES = 5;
  private static final long GRACE = SimulatedBucket.DELETE_AFTER.toNanos();
  private static final String TYPO = "typo/";

  /** A deletion that has passed its check of the owner arrives within so many ns. */
  private static final long IN_FLIGHT = SECOND / 4;

  enum Step {
    PUBLISH,
    PURGE,
    ERASE,
    CRASH,
    START,
    COPY_BY_HAND,
    BACKUP,
    RESTORE,
    TAKE_OVER,
    RENAME,
    MISTYPE,
    OUTAGE,
    DELETE
  }

  /** The steps that were taken. */
  final Set<Step> steps = EnumSet.noneOf(Step.class);

  int unowned;

  private final SimulatedWorld world;
  private final SimulatedBucket bucket;
  private final Random random;
  private final List<ArchiveSite> sites = new ArrayList<>();
  private final boolean mayErase;

  /** By prefix: who has written the newest manifest, and since when that site has. */
  private final Map<String, ArchiveSite> owners = new HashMap<>();

  private final Map<String, Long> ownedSince = new HashMap<>();

  /** When each chunk was last in the newest manifest of a stream that was not deleted. */
  private final Map<String, Long> neededAt = new HashMap<>();

  private int published;

  OwnershipSimulation(SimulatedWorld world) {
    this.world = world;
    bucket = world.bucket;
    random = world.random;
    mayErase = random.nextBoolean();
    bucket.conditions = world.any(List.of(SimulatedBucket.Conditions.values()));
    bucket.witness = this::check;
  }

  void run() throws IOException {
    world.note("conditions are " + bucket.conditions);
    ArchiveSite first = add(new SimulatedStore(world));
    first.start();
    assertTrue(
        first.succeeds(first.server.streams.create(ArchiveSite.config(SimulatedBucket.ARCHIVE))));
    publish(first);
    world.await("an upload", () -> first.catalog().orElseThrow().bytes() > 0);
    for (int left = STEPS; left > 0; left--) {
      take(
          random.nextInt(3) == 0 ? Step.PUBLISH : world.any(List.of(Step.values())),
          world.any(sites));
      world.pass(random.nextLong(world.any(List.of(SECOND / 20, SECOND, 3 * SECOND, 2 * GRACE))));
    }
    checkAtEnd();
  }

  private ArchiveSite add(SimulatedStore store) {
    ArchiveSite site = new ArchiveSite(world, "site" + sites.size(), store);
    sites.add(site);
    return site;
  }

  private void take(Step wanted, ArchiveSite site) throws IOException {
    Step step = site.isUp() ? wanted : Step.START;
    boolean addsSite = step == Step.COPY_BY_HAND || step == Step.BACKUP || step == Step.RESTORE;
    if (addsSite && sites.size() == MAX_SITES
        || step == Step.ERASE && !mayErase
        || step == Step.DELETE && random.nextBoolean()
        || site.messages().isEmpty()
            && step != Step.START
            && step != Step.RESTORE
            && step != Step.CRASH) {
      return;
    }
    world.note(site.name + " " + step + " as " + site.standing());
    steps.add(step);
    switch (step) {
      case PUBLISH -> publish(site);
      case PURGE ->
          site.succeeds(
              site.server.streams.purge(
                  STREAM, new AccountStreams.Purge("", anySequence(site), 0)));
      case ERASE ->
          site.succeeds(site.server.streams.deleteMessage(STREAM, anySequence(site), true));
      case CRASH -> site.server.crash();
      case START -> site.start();
      case COPY_BY_HAND -> add(site.store.copy()).readOnly = site.readOnly;
      case BACKUP -> backUp(site);
      case RESTORE ->
          bucket.folders().keySet().stream()
              .flatMap(prefix -> bucket.manifest(prefix).stream())
              .findFirst()
              .ifPresent(last -> add(new SimulatedStore(world)).restore(last));
      case TAKE_OVER -> {
        site.store.archives.replaceAll((name, prefix) -> "");
        site.takeOver();
      }
      case RENAME -> rename(site);
      case MISTYPE -> mistype(site);
      case OUTAGE -> {
        bucket.unreliability = world.any(List.of(30, 100));
        world.after(random.nextLong(2 * GRACE), () -> bucket.unreliability = 0);
      }
      case DELETE -> site.succeeds(site.server.streams.delete(STREAM));
    }
  }

  private long anySequence(ArchiveSite site) {
    return 1 + random.nextLong(1 + site.messages().orElseThrow().lastSequence());
  }

  private void publish(ArchiveSite site) {
    for (int left = 1 + random.nextInt(random.nextBoolean() ? 3 : 40); left > 0; left--) {
      world.sendTo(
          site.server,
          Message.of(
              "s.x", null, null, ("<" + ++published + ">" + "x".repeat(2000)).getBytes(UTF_8)));
    }
  }

  private void backUp(ArchiveSite site) throws IOException {
    ArchiveSite copy = add(site.store.copy());
    Files.write(copy.store.directory.resolve(StoreBackup.MARKER), new byte[0]);
    Path disposals = copy.store.directory.resolve("disposals");
    if (Files.exists(disposals)) {
      StoreBackup.clear(disposals);
    }
    copy.readOnly = site.catalog().orElseThrow().archive().isEmpty() ? "" : site.prefix();
  }

  private void rename(ArchiveSite site) {
    String name = "cold" + random.nextInt(3);
    if (random.nextBoolean()) {
      site.store.archives.clear();
    }
    site.store.archives.put(name, "");
    assertTrue(site.succeeds(site.server.streams.update(ArchiveSite.config(name))));
  }

  private void mistype(ArchiveSite site) {
    site.store.archives.replaceAll((name, prefix) -> TYPO);
    world.after(
        random.nextLong(2 * GRACE), () -> site.store.archives.replaceAll((name, prefix) -> ""));
  }

  private void check(SimulatedServer by, Event event, String name) {
    ArchiveSite site =
        sites.stream().filter(each -> each.store == by.store).findAny().orElseThrow();
    String prefix = SimulatedBucket.prefixOf(name);
    assertFalse(
        !prefix.isEmpty() && prefix.equals(site.readOnly),
        () -> "the copy " + site.name + " changes " + name);
    assertFalse(
        name.startsWith(TYPO) && owners.containsKey(prefix.substring(TYPO.length())),
        () -> name + " splits a stream");
    if (event == Event.OBJECT_DELETED && name.contains(ChunkObject.NAME_START)) {
      checkDeletion(site, prefix, name);
    } else if (event == Event.OBJECT_UPLOADED
        && name.contains(Lineage.MANIFEST)
        && bucket.names(prefix + Lineage.MANIFEST).stream()
            .allMatch(other -> other.compareTo(name) < 0)) {
      bucket
          .manifest(prefix)
          .filter(former -> !former.isDeleted())
          .ifPresent(
              former ->
                  former
                      .chunks()
                      .forEach(chunk -> neededAt.put(prefix + chunk.object().name(), world.now())));
      if (owners.put(prefix, site) != site) {
        ownedSince.put(prefix, world.now());
      }
    }
  }

  private void checkDeletion(ArchiveSite site, String prefix, String name) {
    ArchiveSite owner = owners.get(prefix);
    if (site != owner && world.now() - ownedSince.get(prefix) < IN_FLIGHT) {
      return;
    }
    assertFalse(
        bucket.isInManifest(name),
        () -> site.name + " deletes " + name + " of the newest manifest");
    assertFalse(
        owner.prefix().equals(prefix)
            && owner.catalog().orElseThrow().has(name.substring(prefix.length())),
        () -> site.name + " deletes " + name + " of " + owner.name);
    assertTrue(
        mayErase || world.now() - neededAt.getOrDefault(name, -GRACE) > GRACE - IN_FLIGHT,
        () -> site.name + " deletes " + name + " early");
  }

  private void checkAtEnd() {
    sites.forEach(ArchiveSite::start);
    world.pass(10 * GRACE);
    for (String prefix : bucket.folders().keySet()) {
      List<ArchiveSite> copies =
          sites.stream().filter(site -> site.prefix().equals(prefix)).toList();
      assertTrue(
          copies.stream().filter(site -> site.standing() == Standing.OWNER).count() <= 1,
          "two owners");
      if (!copies.isEmpty() && bucket.manifest(prefix).isPresent()) {
        goOn(world.any(copies));
      }
    }
    world.eventually(() -> bucket.folders().forEach(this::assertAllListed));
  }

  /** Any copy can become the owner, and then archives all that it has. */
  private void goOn(ArchiveSite site) {
    world.note(site.name + " goes on as " + site.standing());
    assertTrue(site.takeOver(), "the takeover");
    StreamMessages messages = site.messages().orElseThrow();
    Catalog catalog = messages.catalog();
    long lost =
        catalog.chunks().stream()
            .filter(catalog::isDamaged)
            .mapToLong(chunk -> chunk.descriptor().last())
            .max()
            .orElse(0);
    if (lost > 0) {
      assertTrue(
          site.succeeds(
              site.server.streams.purge(STREAM, new AccountStreams.Purge("", lost + 1, 0))));
    }
    publish(site);
    world.pass(3 * GRACE);
    world.eventually(
        () -> assertEquals(messages.bytes(), catalog.bytes(), catalog.status(0).toString()));
    assertEquals(messages.count(), site.server.messages().size());
  }

  /** Each chunk is in use, or {@code store prune} would remove it, and never both. */
  private void assertAllListed(String prefix, Listing objects) {
    Leftovers leftovers =
        bucket
            .manifest(prefix)
            .map(last -> Leftovers.of(last, objects, SimulatedServer.EPOCH + world.now()))
            .orElseGet(() -> Leftovers.withoutManifest(prefix, objects));
    boolean hasOwner = sites.stream().anyMatch(site -> site.prefix().equals(prefix));
    for (String name : objects.chunks()) {
      boolean isUnowned = leftovers.unowned().contains(name);
      if (hasOwner || isUnowned) {
        assertNotEquals(isUnowned, bucket.isInManifest(prefix + name), prefix + name);
      }
      unowned += isUnowned ? 1 : 0;
    }
  }
}
