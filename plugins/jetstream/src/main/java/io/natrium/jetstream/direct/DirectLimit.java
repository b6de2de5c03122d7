package io.natrium.jetstream.direct;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.Reads;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.shared.log.Record;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the sender of a direct get may read. Immutable.
 *
 * @param reads null for everything
 */
@NullMarked
record DirectLimit(@Nullable Reads reads) {

  static DirectLimit of(Message request) {
    return new DirectLimit(ReadLimit.in(HeaderBlock.of(request)).map(Reads::new).orElse(null));
  }

  /** The status that refuses a request as a whole; empty if it may go on. */
  String refusal(DirectRequest request, StreamConfig stream) {
    try {
      if (reads != null) {
        reads.require(request.subjectsRead(), stream);
      }
      return "";
    } catch (ApiException refusal) {
      return Reads.status(refusal);
    }
  }

  boolean withholds(Record message) {
    return reads != null && !reads.allows(message.message().subject());
  }
}
