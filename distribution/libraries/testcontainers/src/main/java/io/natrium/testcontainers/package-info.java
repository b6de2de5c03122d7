/** The image of Natrium as a module of Testcontainers. */
package io.natrium.testcontainers;
