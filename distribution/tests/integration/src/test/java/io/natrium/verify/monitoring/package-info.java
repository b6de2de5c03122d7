/** Monitoring over HTTP, as a client sees it. */
package io.natrium.verify.monitoring;
