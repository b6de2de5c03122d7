/** Configuration files, judged as nats-server judges them. */
package io.natrium.verify.config;
