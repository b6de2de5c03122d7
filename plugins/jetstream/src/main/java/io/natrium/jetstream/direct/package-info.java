/** Direct gets, which read messages without the JetStream API. */
package io.natrium.jetstream.direct;
