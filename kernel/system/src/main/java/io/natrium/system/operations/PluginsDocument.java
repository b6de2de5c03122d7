package io.natrium.system.operations;

import io.natrium.shared.system.PluginControl;
import io.natrium.spi.json.JsonOut;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Which plugins there are and how they do ({@code PLUGINZ}). Thread: any. */
public record PluginsDocument(PluginControl host) {

  /** Writes it with the reports, which are therefore no newer than the states of the plugins. */
  public void write(List<WatchReport> watched, JsonOut out) {
    writeFields(out.beginObject());
    out.name("watched").beginArray();
    watched.forEach(report -> report.write(out));
    out.endArray().endObject();
  }

  void write(JsonOut out) {
    writeFields(out.beginObject());
    out.endObject();
  }

  private void writeFields(JsonOut out) {
    out.name("plugins").beginArray();
    host.plugins().stream()
        .sorted(Comparator.comparing(PluginControl.Status::id))
        .forEach(plugin -> write(plugin, host.checksum(plugin.id()), out));
    out.endArray().name("refused").beginArray();
    host.refused().forEach(refusal -> write(refusal, out));
    out.endArray().name("missing_authenticators").values(new AuthenticatorHealth(host).gone());
    out.name("uncollected").value(host.uncollected());
    out.name("refused_messages").value(host.refusedMessages());
  }

  private void write(PluginControl.Status plugin, Optional<String> checksum, JsonOut out) {
    out.beginObject().name("id").value(plugin.id());
    out.name("version").value(plugin.version());
    out.name("source").value(plugin.source());
    checksum.ifPresent(sum -> out.name("sha256").value(sum));
    out.name("state").value(plugin.state());
    out.optional("reason", plugin.reason());
    out.name("calls").value(plugin.calls());
    out.name("errors").value(plugin.errors());
    out.name("time").value(plugin.timeSpent().toNanos());
    out.name("p99").value(plugin.p99().toNanos());
    out.name("longest").value(plugin.longest().toNanos());
    out.name("loop_holds").value(plugin.loopHolds());
    plugin.startedAt().ifPresent(at -> out.name("started").value(at.toString()));
    PluginControl.Cost cost = host.cost(plugin.id());
    out.name("dependents").values(cost.dependents());
    out.name("has_connections").value(cost.hasConnections());
    out.endObject();
  }

  private static void write(PluginControl.Refused refusal, JsonOut out) {
    out.beginObject().name("id").value(refusal.id());
    out.name("source").value(refusal.source());
    out.name("reason").value(refusal.reason()).endObject();
  }
}
