/** Gateways join clusters to a supercluster. */
package io.natrium.gateway;
