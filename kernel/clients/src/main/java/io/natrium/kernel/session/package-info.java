/** Sessions of network clients, each owned by the loop of its channel, and of internal clients. */
package io.natrium.kernel.session;
