/** Goals of Maven for the authors of plugins. */
package io.natrium.maven;
