package io.natrium.jetstream.messages;

/**
 * What this server has done with the versions of a bucket as its leader, since it started.
 *
 * @param limit former versions that the bucket keeps of each object
 * @param kept versions that a put, a delete or a restore replaced and that were kept
 * @param removed versions that were removed, by the limit or on request
 * @param restored former versions that became current again
 * @param refused puts that were refused because chunks were missing
 */
public record VersionCounts(int limit, long kept, long removed, long restored, long refused) {}
