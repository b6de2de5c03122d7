/** JetStream in clusters of embedded servers: the API, placement, and changes of servers. */
package io.natrium.jetstream.server.meta;
