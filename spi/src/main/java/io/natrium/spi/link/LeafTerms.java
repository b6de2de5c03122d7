package io.natrium.spi.link;

import io.natrium.spi.Stable;
import java.util.Objects;

/**
 * What the handshake of a leaf node connection has settled. Immutable.
 *
 * @param role {@link LinkRole#LEAF} or {@link LinkRole#HUB}
 * @param cluster the cluster of the other server, empty for none; neither its interest nor its
 *     messages return there
 * @param identity stands for a server without a cluster, and stays the same when it connects again;
 *     not empty
 * @param isolated true if it gets neither interest nor messages of other leaf node connections
 * @param solicited true if this server has opened the connection; otherwise the other server has
 *     chosen its role itself
 * @param headers true if it takes messages with headers
 * @param checksStreamSubjects true if its user needs the permission to publish to the subject that
 *     a message of a stream shows
 */
@Stable
public record LeafTerms(
    LinkRole role,
    String cluster,
    String identity,
    boolean isolated,
    boolean solicited,
    boolean headers,
    boolean checksStreamSubjects) {

  public LeafTerms {
    Objects.requireNonNull(cluster, "cluster");

    if ((role != LinkRole.LEAF && role != LinkRole.HUB) || identity.isEmpty()) {
      throw new IllegalArgumentException("a leaf node connection needs its role and an identity");
    }
  }
}
