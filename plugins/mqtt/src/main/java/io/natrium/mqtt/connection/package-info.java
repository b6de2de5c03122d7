/** One connection from CONNECT to its end. Owned by the loop of the connection. */
package io.natrium.mqtt.connection;
