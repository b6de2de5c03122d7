package io.natrium.spi.link;

import io.natrium.spi.Stable;
import java.util.Objects;

/**
 * What a plugin says of a link when it opens it.
 *
 * @param heads writes the beginnings of the frames that the other server gets
 * @param writes what happens when the other server reads too slowly
 */
@Stable
public record LinkSpec(LinkRole role, LinkHeads heads, WriteRule writes) {

  public LinkSpec {
    Objects.requireNonNull(role, "role");
    Objects.requireNonNull(heads, "heads");
    Objects.requireNonNull(writes, "writes");
  }
}
