package io.natrium.system.operations;

import io.natrium.shared.system.PluginControl.Result;
import io.natrium.spi.json.JsonOut;
import io.natrium.system.monitor.ServerHeader;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The documents of the service, shaped like those of the server's other services: {@code server}
 * and either {@code data} or {@code error}. Thread: any.
 */
final class PluginAnswers {

  static final int BAD_REQUEST = 400;
  static final int REFUSED = 409;
  static final int FAILED = 500;

  private final ServerHeader header;

  PluginAnswers(ServerHeader header) {
    this.header = header;
  }

  byte[] error(int code, @Nullable String description) {
    return answer(
        out ->
            out.name("error")
                .beginObject()
                .name("code")
                .value(code)
                .name("description")
                .value(description)
                .endObject());
  }

  byte[] result(Result result) {
    return switch (result.outcome()) {
      case REFUSED -> error(REFUSED, result.reason());
      case FAILED -> error(FAILED, result.reason());
      case DONE ->
          answer(
              out -> {
                out.name("data").beginObject().name("plugin").value(result.id());
                out.name("stopped").values(result.affected()).endObject();
              });
    };
  }

  byte[] list(PluginsDocument plugins) {
    return answer(out -> plugins.write(out.name("data")));
  }

  private byte[] answer(Consumer<JsonOut> body) {
    JsonOut out = new JsonOut().beginObject();
    header.write(out);
    body.accept(out);
    return out.endObject().bytes();
  }
}
