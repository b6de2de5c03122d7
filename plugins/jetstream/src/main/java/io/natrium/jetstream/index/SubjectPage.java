package io.natrium.jetstream.index;

import java.util.function.ObjLongConsumer;

/**
 * A page of the subjects of a stream, in the order of their bytes. A subject becomes a string only
 * while it is written, so listing a large stream takes four bytes for each.
 *
 * @param total how many subjects match
 * @param offset how many of them come before the page
 * @param limit how many a page has. It is the same for every offset, because clients multiply by it
 * @param listing sorted as far as the page goes
 */
public record SubjectPage(int total, int offset, int limit, SubjectListing listing) {

  /** No subject. */
  public static final SubjectPage EMPTY = new SubjectPage(0, 0, 0, new SubjectListing(0, 0));

  /** Bytes of a subject in JSON beside its text: quotes, colon, count and comma. */
  private static final int FRAMING = 8;

  /**
   * Makes a page. It sorts the listing, so it should not run on the shard.
   *
   * @param maxBytes how long the page may be in JSON
   */
  public static SubjectPage of(SubjectListing listing, int offset, int maxCount, long maxBytes) {
    int total = listing.size();
    if (total == 0) {
      return EMPTY;
    }
    int limit = limit(listing, maxCount, maxBytes);
    int from = Math.min(offset, total);
    listing.sort(from, from + Math.min(limit, total - from));
    return new SubjectPage(total, from, limit, listing);
  }

  /** How many subjects the page has. */
  public int size() {
    return Math.min(limit, total - offset);
  }

  /** Passes the subjects of the page, with the number of their messages. */
  public void forEach(ObjLongConsumer<String> each) {
    for (int at = offset; at < offset + size(); at++) {
      each.accept(listing.subject(at), listing.count(at));
    }
  }

  private static int limit(SubjectListing listing, int maxCount, long maxBytes) {
    long all = 0;
    int longest = 0;
    for (int at = 0; at < listing.size(); at++) {
      int length = listing.length(at) + FRAMING;
      all += length;
      longest = Math.max(longest, length);
    }
    return all <= maxBytes ? maxCount : (int) Math.max(1, Math.min(maxCount, maxBytes / longest));
  }
}
