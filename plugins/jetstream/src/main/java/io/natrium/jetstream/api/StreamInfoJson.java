package io.natrium.jetstream.api;

import io.natrium.jetstream.cluster.GroupJson;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.MetadataKeys;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.config.StreamSource;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.index.SubjectPage;
import io.natrium.jetstream.messages.SourceInfo;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.time.WallClock;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.plugin.ServerIdentity;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Writes streams as the API shows them. Immutable; any thread. */
final class StreamInfoJson {

  /**
   * What is told of the messages of a stream on request.
   *
   * @param subjects how many messages each has
   * @param deleted sequences that are gone
   */
  record Details(SubjectPage subjects, long[] deleted) {

    static final Details NONE = new Details(SubjectPage.EMPTY, new long[0]);
  }

  private final ServerIdentity server;
  private final String domain;

  private final Optional<GroupJson> groups;
  private final String account;

  /** Makes the writer; {@code groups} is empty without a cluster. */
  StreamInfoJson(ServerIdentity server, String domain, Optional<GroupJson> groups) {
    this(server, domain, groups, "");
  }

  private StreamInfoJson(
      ServerIdentity server, String domain, Optional<GroupJson> groups, String account) {
    this.server = server;
    this.domain = domain;
    this.groups = groups;
    this.account = account;
  }

  /** The writer for the streams of an account, which it needs to find their groups. */
  StreamInfoJson in(String name) {
    return new StreamInfoJson(server, domain, groups, name);
  }

  /** The time of a message, with the API's word for none. */
  static String time(long nanos) {
    return (nanos == 0 ? JsonFields.NO_TIME : Instant.ofEpochSecond(0, nanos)).toString();
  }

  /** Writes the fields of a stream after a change. */
  void write(StreamInfo info, JsonOut out) {
    config(info, true, out);
    state(info.state(), Details.NONE, out);
    if (groups.isPresent()) {
      clusterOfState(info, out.optional("domain", domain));
    }
    copied(info, out);
    end(out);
  }

  /** Writes the fields of a stream for who asks about it. */
  void write(StreamInfo info, Details details, JsonOut out) {
    config(info, true, out);
    state(info.state(), details, out);
    out.optional("domain", domain);
    clusterOfState(info, out);
    copied(info, out);
    end(out);
  }

  /** Writes the fields of a stream as this replica sees it, with the leader that it follows. */
  void writeForMonitoring(StreamInfo info, JsonOut out) {
    config(info, true, out);
    state(info.state(), Details.NONE, out);
    cluster(info, out.optional("domain", domain));
    copied(info, out);
    end(out);
  }

  /** Writes what is wrong with the stream, if the request has the header that asks for it. */
  void symptoms(ApiCall call, StreamInfo info, JsonOut out) {
    if ("true".equals(call.request().header("Natrium-Symptoms"))) {
      Symptoms.of(call.streamId(), Optional.of(info), groups).write(out);
    }
  }

  /** Clients take an info that names a leader for current, so only the leader's own state does. */
  private void clusterOfState(StreamInfo info, JsonOut out) {
    groups.ifPresentOrElse(
        json -> json.cluster(new StreamId(account, info.config().name()), info, out),
        () -> cluster(info, out));
  }

  /** Writes who leads a stream as far as this server knows, and who else has it. */
  void cluster(StreamInfo info, JsonOut out) {
    groups.ifPresentOrElse(
        json -> json.cluster(new StreamId(account, info.config().name()), out),
        () -> out.name("cluster").beginObject().name("leader").value(server.name()).endObject());
  }

  /** In a cluster, writes where else the client of a request can read the stream. */
  void alternates(ApiCall call, JsonOut out) {
    groups.ifPresent(
        json -> json.alternates(call.streamId(), call.request().client().text("cluster"), out));
  }

  /** Writes a stream as an element of a list. */
  void writeElement(StreamInfo info, JsonOut out) {
    out.beginObject();
    config(info, false, out);
    state(info.state(), Details.NONE, out);
    out.optional("domain", domain);
    copied(info, out);
    end(out);
    out.endObject();
  }

  /** Writes how the stream copies others. */
  static void copied(StreamInfo info, JsonOut out) {
    if (info.config().mirror().isPresent()) {
      info.copied().forEach(mirror -> copied(mirror, 0, out.name("mirror")));
    } else if (!info.copied().isEmpty()) {
      out.name("sources").beginArray();
      info.copied().forEach(source -> copied(source, source.sequence(), out));
      out.endArray();
    }
  }

  private static void copied(SourceInfo info, long sequence, JsonOut out) {
    StreamSource source = info.source();
    out.beginObject().name("name").value(source.name());
    StreamConfigJson.external(source, out);
    out.name("lag").value(info.lag()).optional("seq", sequence);
    out.name("active").value(info.active());
    info.error()
        .ifPresent(
            error -> {
              out.name("error").beginObject().name("code").value(error.code());
              out.name("err_code").value(error.errCode());
              out.name("description").value(error.description()).endObject();
            });
    out.optional("filter_subject", source.filterSubject());
    StreamConfigJson.transforms(source, out);
    out.endObject();
  }

  private static void end(JsonOut out) {
    out.name("ts").value(WallClock.instant().toString());
  }

  private void config(StreamInfo info, boolean versions, JsonOut out) {
    StreamConfig config = info.config();
    if (versions) {
      Map<String, String> metadata = Versions.shown(config.metadata(), server.version());
      config = config.toBuilder().metadata(metadata).build();
    }
    StreamConfigJson.write(config, out.name("config"));
    out.name("created").value(info.created().toString());
    out.optional("warnings", MetadataKeys.warnings(config));
    info.erasure().write(out);
  }

  /** Writes the messages of a stream. */
  static void state(StreamInfo.State state, Details details, JsonOut out) {
    out.name("state").beginObject();
    out.name("messages").value(state.messages());
    out.name("bytes").value(state.bytes());
    out.name("first_seq").value(state.firstSeq());
    out.name("first_ts").value(time(state.firstTime()));
    out.name("last_seq").value(state.lastSeq());
    out.name("last_ts").value(time(state.lastTime()));
    out.optional("num_subjects", state.subjects());
    if (details.subjects().size() > 0) {
      out.name("subjects").beginObject();
      details.subjects().forEach((subject, count) -> out.name(subject).value(count));
      out.endObject();
    }
    out.optional("num_deleted", state.deleted());
    if (details.deleted().length > 0) {
      out.name("deleted").beginArray();
      for (long sequence : details.deleted()) {
        out.value(sequence);
      }
      out.endArray();
    }
    if (!state.lost().isEmpty()) {
      out.name("lost").beginObject().name("msgs").beginArray();
      for (long sequence : state.lost()) {
        out.value(sequence);
      }
      out.endArray().name("bytes").value(0).endObject(); // their sizes are lost with them
    }
    out.name("consumer_count").value(state.consumers());
    state.archive().ifPresent(archive -> archive.write(out));
    out.endObject();
  }
}
