/** A Spring Boot application that publishes orders to NATS. */
package com.example.orders;
