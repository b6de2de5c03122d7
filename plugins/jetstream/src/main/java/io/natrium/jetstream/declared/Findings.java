package io.natrium.jetstream.declared;

import io.natrium.jetstream.config.JsonFields;
import io.natrium.spi.json.JsonOut;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What was last seen of each declared stream and consumer, for monitoring. Thread: any. */
final class Findings {

  private static final int MAX_LISTED = 20;

  enum State {
    /** The API has not answered for it yet. */
    UNCHECKED,
    MISSING,
    DIFFERENT,
    AS_DECLARED
  }

  record Finding(State state, String reason) {
    static final Finding UNCHECKED = new Finding(State.UNCHECKED, "");
    static final Finding AS_DECLARED = new Finding(State.AS_DECLARED, "");
  }

  private final List<Asset> assets;
  private final Map<Asset.Name, Finding> all = new HashMap<>();

  Findings(List<Asset> assets) {
    this.assets = assets;
  }

  synchronized Finding of(Asset.Name name) {
    return all.getOrDefault(name, Finding.UNCHECKED);
  }

  synchronized void note(Asset asset, Finding finding) {
    all.put(asset.name(), finding);
  }

  /** Writes the counts, and the first assets that are not as declared. */
  synchronized void describe(JsonOut out) {
    out.beginObject().name("total").value(assets.size());
    for (State state : List.of(State.MISSING, State.DIFFERENT, State.UNCHECKED)) {
      out.name(JsonFields.text(state))
          .value(assets.stream().filter(each -> of(each.name()).state() == state).count());
    }
    out.name("problems").beginArray();
    assets.stream()
        .filter(each -> !of(each.name()).reason().isEmpty())
        .limit(MAX_LISTED)
        .forEach(each -> describe(each, of(each.name()), out));
    out.endArray().endObject();
  }

  private static void describe(Asset asset, Finding finding, JsonOut out) {
    out.beginObject().name("kind").value(JsonFields.text(asset.kind()));
    out.name("account").value(asset.account()).name("name").value(asset.path());
    out.name("state").value(JsonFields.text(finding.state()));
    out.name("reason").value(finding.reason()).endObject();
  }
}
