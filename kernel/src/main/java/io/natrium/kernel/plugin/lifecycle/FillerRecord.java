package io.natrium.kernel.plugin.lifecycle;

/**
 * Takes the place of a plugin's record, see {@link RecordMethods}. It is no nested type, because
 * its class loader has no other class.
 */
record FillerRecord(FillerRecord own, String other) {}
