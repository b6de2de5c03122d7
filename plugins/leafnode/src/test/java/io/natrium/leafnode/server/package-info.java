/** Leaf nodes: the protocol beside recordings of nats-server, and servers connected as leaves. */
package io.natrium.leafnode.server;
