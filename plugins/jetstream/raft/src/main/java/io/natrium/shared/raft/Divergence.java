package io.natrium.shared.raft;

import org.jspecify.annotations.NullMarked;

/**
 * This server's member of a group has applied something that the others have not.
 *
 * @param group name of the group
 * @param account of the stream, empty for the meta group
 * @param stream name of the stream, empty for the meta group
 * @param reason the evidence, for an operator
 */
@NullMarked
public record Divergence(String group, String account, String stream, String reason) {}
