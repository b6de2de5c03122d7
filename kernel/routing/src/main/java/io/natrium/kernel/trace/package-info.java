/**
 * Message traces: the request in the headers, the events and the document. Owned by the publisher's
 * loop, then by the thread that publishes the document. Known by all packages, knows none.
 */
package io.natrium.kernel.trace;
