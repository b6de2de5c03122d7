/** A Spring Boot application that keeps orders in a key/value bucket. */
package com.example.orders;
