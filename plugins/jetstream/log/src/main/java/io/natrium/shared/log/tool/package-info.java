/** Checks, repairs, copies and creates stores without a server. */
package io.natrium.shared.log.tool;
