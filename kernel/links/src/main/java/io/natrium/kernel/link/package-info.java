/**
 * Links to other servers: the interest of their clients among the subscriptions here, the messages
 * they bring, and what they learn of the interest here. The protocols are those of plugins.
 */
package io.natrium.kernel.link;
