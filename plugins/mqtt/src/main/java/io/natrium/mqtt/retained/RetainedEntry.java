package io.natrium.mqtt.retained;

/**
 * What the index knows of the retained message of one topic. Immutable.
 *
 * @param sequence in the stream
 * @param time when it was stored, in ms since 1970
 * @param expires when it expires, likewise
 * @param user who published it at this server; null if nobody is named or it came by another
 */
record RetainedEntry(long sequence, long time, long expires, String user) {}
