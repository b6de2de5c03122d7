/**
 * The connections to other clusters, and how servers find them. Each server opens one connection to
 * each other cluster. Messages flow from the server that opened a connection; interest flows back.
 */
package io.natrium.gateway.link;
