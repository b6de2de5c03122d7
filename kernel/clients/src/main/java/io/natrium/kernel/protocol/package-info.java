/** The NATS client protocol: parser, verbs, CONNECT and INFO. Registered like those of plugins. */
package io.natrium.kernel.protocol;
