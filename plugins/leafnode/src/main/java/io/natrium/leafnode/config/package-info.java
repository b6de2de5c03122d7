/** The block {@code leafnodes} and {@code default_js_domain}: reading, checks, reload rules. */
package io.natrium.leafnode.config;
