/** Who gets in, across configurations, plugins and listeners. */
package io.natrium.verify.logins;
