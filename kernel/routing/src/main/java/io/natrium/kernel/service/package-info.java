/** Requests and replies across accounts, on the publisher's thread; the conductor binds imports. */
package io.natrium.kernel.service;
