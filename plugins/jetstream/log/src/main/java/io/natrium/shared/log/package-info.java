/**
 * The contract between JetStream and its storage engine: records, and the log that holds them. The
 * subpackages implement it in layers.
 */
package io.natrium.shared.log;
