package io.natrium.shared.system;

import io.natrium.spi.json.JsonOut;
import java.util.function.Consumer;

/** The trace of one message through this server. Owned by one thread at a time. */
public interface CompletedTrace {

  /** The account in which the document is published. */
  String account();

  /** The subject on which it is published. */
  String destination();

  /** The message's header {@code Accept-Encoding}, empty for none. */
  String acceptEncoding();

  /** Writes the document; {@code server} writes the field of that name. */
  void write(JsonOut out, Consumer<JsonOut> server);
}
