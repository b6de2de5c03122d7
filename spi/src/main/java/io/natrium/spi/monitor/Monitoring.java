package io.natrium.spi.monitor;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Registration;
import io.natrium.spi.Stable;
import io.natrium.spi.json.JsonOut;
import java.util.Collection;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The documents about the server, by name. Thread: any.
 *
 * <p>A name that Natrium or one of its own plugins uses is not taken: its document or field gives
 * way, and its health check counts beside the new one.
 */
@Stable
@DoNotImplement
public interface Monitoring {

  /**
   * Adds a document.
   *
   * @throws IllegalStateException if another plugin has registered the name
   */
  Registration register(MonitorEndpoint endpoint);

  /**
   * Describes a part of the server in the document about the server as a whole, {@code VARZ}.
   *
   * @param field name of the field, such as {@code websocket}; behind {@code statsz.} that of a
   *     field of {@code STATSZ}; behind {@code ipqueuesz.} that of a queue, whose value is an
   *     object with {@code pending} and {@code in_progress}
   * @param value writes its value, or nothing to leave the field out; called for each document, as
   *     {@link MonitorEndpoint#answer}
   * @throws IllegalStateException if the field is described already
   */
  Registration describe(String field, Consumer<JsonOut> value);

  /**
   * Describes a part of each account in the document about one, {@code ACCOUNTZ}.
   *
   * @param field name of the field, such as {@code jetstream_enabled}
   * @param value writes its value for the account of a name, as in {@link #describe}
   * @throws IllegalStateException if the field is described already
   */
  Registration describeAccounts(String field, BiConsumer<String, JsonOut> value);

  /**
   * Lets a part of the server count for its health, {@code HEALTHZ}.
   *
   * @param part its name, which the document shows beside the problem
   * @throws IllegalStateException if the part is registered already
   */
  Registration health(String part, HealthCheck check);

  /** The document of a name in upper case, such as {@code VARZ}. */
  Optional<MonitorEndpoint> byName(String name);

  /** All documents at this moment. */
  Collection<MonitorEndpoint> endpoints();
}
