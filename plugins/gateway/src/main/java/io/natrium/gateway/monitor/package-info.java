/** What monitoring shows of the gateways. */
package io.natrium.gateway.monitor;
