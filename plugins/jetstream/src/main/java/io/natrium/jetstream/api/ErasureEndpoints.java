package io.natrium.jetstream.api;

import io.natrium.jetstream.cluster.JetStreamCluster;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.messages.ErasureMark;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.ErasurePlan;
import io.natrium.jetstream.stream.ErasureStatus;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.subject.Subjects;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests of {@code natrium erase}. The one with the filters changes nothing, and gives a
 * ticket. A purge request with that ticket carries the erasure out, so the permission to purge
 * guards it wherever the client is connected. Thread: any.
 */
@NullMarked
final class ErasureEndpoints {
  /** The only request with subjects that are to be erased. */
  static final String PREPARE = "STREAM.ERASE.PREPARE";

  /** The requests that a stream refuses while one of its servers cannot erase. */
  static final Set<String> NEED_SUPPORT = Set.of(PREPARE, "STANDBY.ERASE");

  private static final Logger LOG = LoggerFactory.getLogger(ErasureEndpoints.class);
  private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");

  /** A purge that removes nothing, as a server must that does not know erasures. */
  private static final AccountStreams.Purge NO_PURGE = new AccountStreams.Purge("", 1, 0);

  private static final int MAX_FILTERS = 256;
  private static final int MAX_FILTER_CHARS = 16 << 10;

  /** The heap of all tickets. The oldest go first, and their requesters prepare again. */
  private static final long MAX_TICKET_BYTES = 1 << 20;

  private static final int OBJECT_BYTES = 64;

  private record Ticket(StreamId stream, ErasurePlan plan, String id) {
    long bytes() {
      return 4L * OBJECT_BYTES
          + plan.filters().stream().mapToLong(each -> OBJECT_BYTES + 2L * each.length()).sum();
    }
  }

  private final String server;
  private final Optional<JetStreamCluster> cluster;

  // Guarded by this.
  private final SequencedMap<String, Ticket> tickets = new LinkedHashMap<>();
  private long ticketBytes;

  ErasureEndpoints(String server, Optional<JetStreamCluster> cluster) {
    this.server = server;
    this.cluster = cluster;
  }

  List<Endpoint> all() {
    return List.of(
        Endpoint.request("STREAM.ERASE.PREPARE", 1, "stream_erase_prepare", this::prepare),
        Endpoint.info("STREAM.ERASE.STATUS", 1, "stream_erase_status", this::status),
        Endpoint.request("STANDBY.ERASE", 1, "standby_erase", ErasureEndpoints::eraseCopy));
  }

  /** No error repeats a filter, because errors are published as advisories. */
  private CompletionStage<Consumer<JsonOut>> prepare(ApiCall call) {
    record Request(List<String> filters, String id) {}
    Request request = call.read(fields -> new Request(fields.texts("filters"), fields.text("id")));
    List<String> filters = request.filters();
    requireId(request.id());
    ErrorCode.STREAM_PURGE_FAILED.when(
        filters.isEmpty() || !filters.stream().allMatch(Subjects::isValid),
        "an erasure needs filters that are valid subjects");
    ErrorCode.STREAM_PURGE_FAILED.when(
        filters.size() > MAX_FILTERS
            || filters.stream().mapToLong(String::length).sum() > MAX_FILTER_CHARS,
        "an erasure takes at most " + MAX_FILTERS + " filters with 16 KiB in all");
    StreamEndpoints.config(call);
    Optional<ReadLimit> limit = ReadLimit.in(call.request().headers());
    return call.served()
        .streams()
        .planErasure(call.stream(), filters)
        .thenApply(
            plan -> {
              String ticket = issue(new Ticket(call.streamId(), plan, request.id()));
              return out -> {
                out.name("ticket").value(ticket);
                if (limit.isEmpty() || mayRead(limit.get(), plan.filters())) {
                  out.name("messages").value(plan.messages());
                }
              };
            });
  }

  /** A count would tell a requester which subjects exist. */
  private static boolean mayRead(ReadLimit limit, List<String> filters) {
    ReadLimit denials = limit.denyOnlyPart().orElse(limit);
    return filters.stream().allMatch(filter -> limit.covers(filter) && denials.covers(filter));
  }

  private static void requireId(String id) {
    ErrorCode.STREAM_PURGE_FAILED.when(
        !ID.matcher(id).matches(), "the id of an erasure must be 32 hexadecimal digits");
  }

  private synchronized String issue(Ticket ticket) {
    ticketBytes += ticket.bytes();
    while (ticketBytes > MAX_TICKET_BYTES && !tickets.isEmpty()) {
      ticketBytes -= tickets.pollFirstEntry().getValue().bytes();
    }
    String name = UUID.randomUUID().toString();
    tickets.put(name, ticket);
    return name;
  }

  private synchronized Ticket redeem(String name, StreamId stream) {
    Ticket ticket = tickets.get(name);
    if (ticket == null || !ticket.stream().equals(stream)) {
      throw ErrorCode.STREAM_PURGE_FAILED.exception("unknown erasure ticket; prepare it again");
    }
    tickets.remove(name);
    ticketBytes -= ticket.bytes();
    return ticket;
  }

  /** Answers a purge request that names a ticket. */
  CompletionStage<Consumer<JsonOut>> confirm(
      ApiCall call, AccountStreams.Purge purge, String ticketName) {
    ErrorCode.BAD_REQUEST.when(!purge.equals(NO_PURGE));
    StreamEndpoints.config(call).requirePurgeable();
    cluster.ifPresent(all -> all.erasures().requireSupport(call.streamId()));
    Ticket ticket = redeem(ticketName, call.streamId());
    return call.served()
        .streams()
        .erase(call.stream(), ticket.plan(), ticket.id())
        .thenApply(
            purged -> {
              LOG.info(
                  "Erasure {} has removed {} messages of stream '{} > {}'",
                  ticket.id(),
                  purged,
                  call.account().name(),
                  call.stream());
              return out -> {
                out.name("success").value(true).name("purged").value(purged);
                out.name("erasure_id").value(ticket.id());
              };
            });
  }

  private static CompletionStage<Consumer<JsonOut>> eraseCopy(ApiCall call) {
    record Request(String origin, ErasureMark mark) {}
    Request request =
        call.read(
            fields ->
                new Request(
                    fields.text("origin"),
                    new ErasureMark(fields.integer("number"), fields.text("id"))));
    requireId(request.mark().id());
    return call.served()
        .streams()
        .eraseCopy(call.stream(), request.origin(), request.mark())
        .thenApply(marked -> out -> out.name("success").value(true));
  }

  private CompletionStage<Consumer<JsonOut>> status(ApiCall call) {
    call.requireNoBody();
    StreamEndpoints.config(call);
    return call.served()
        .streams()
        .erasureStatus(call.stream())
        .thenCompose(
            own ->
                cluster
                    .map(all -> all.erasures().survey(call.streamId()))
                    .orElseGet(
                        () -> CompletableFuture.completedStage(Map.of(server, Optional.of(own))))
                    .thenApply(replicas -> out -> write(own.last(), replicas, out)));
  }

  private static void write(
      ErasureMark last, Map<String, Optional<ErasureStatus>> replicas, JsonOut out) {
    last.write(out);
    out.name("replicas").beginArray();
    replicas.forEach(
        (name, status) -> {
          out.beginObject().name("name").value(name);
          out.name("state").value(status.map(it -> state(it, last)).orElse("offline"));
          out.optional(
              "damaged_files", status.filter(ErasureStatus::keepsDamagedFiles).isPresent());
          out.endObject();
        });
    out.endArray();
  }

  private static String state(ErasureStatus replica, ErasureMark ofLeader) {
    if (!replica.last().equals(ofLeader) && replica.last().number() <= ofLeader.number()) {
      return "behind";
    } else if (replica.isDone()) {
      return "done";
    }
    return replica.awaitsArchive() ? "awaits_archive" : "erasing";
  }
}
