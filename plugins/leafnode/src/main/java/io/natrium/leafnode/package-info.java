/**
 * Leaf nodes: a server joins one account of another server, its hub, with the credentials of a
 * user. The plugin takes both sides, and speaks the protocol of nats-server.
 */
package io.natrium.leafnode;
