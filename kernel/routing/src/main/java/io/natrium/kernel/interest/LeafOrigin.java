package io.natrium.kernel.interest;

/**
 * The leaf node, or the hub, that interest and messages come from. Immutable.
 *
 * @param cluster name of its cluster, empty for none
 * @param key equal for all connections whose interest must not go to each other
 */
public record LeafOrigin(String cluster, String key) {

  /** Leaf nodes of which nothing more is known. */
  public static final LeafOrigin UNKNOWN = of("", "");

  /**
   * The origin of one connection.
   *
   * @param identity stands for a server without a cluster, also when it connects again
   */
  public static LeafOrigin of(String cluster, String identity) {
    // The name of a cluster has no blank.
    return new LeafOrigin(cluster, cluster.isEmpty() ? ' ' + identity : cluster);
  }

  /** True if a key is the name of a cluster, or empty. */
  public static boolean isCluster(String key) {
    return !key.startsWith(" ");
  }
}
