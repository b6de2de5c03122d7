/** From a publish to its receivers. Everything here has one owner: a loop or an internal client. */
package io.natrium.kernel.route;
