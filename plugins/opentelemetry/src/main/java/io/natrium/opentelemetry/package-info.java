/** Sends message traces as spans to an OpenTelemetry collector. */
package io.natrium.opentelemetry;
