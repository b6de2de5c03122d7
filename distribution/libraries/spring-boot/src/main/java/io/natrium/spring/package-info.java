/**
 * Gives a Spring Boot application a NATS connection with health and metrics, and an embedded server
 * unless the application names another one.
 */
package io.natrium.spring;
