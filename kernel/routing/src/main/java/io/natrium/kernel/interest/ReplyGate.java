package io.natrium.kernel.interest;

/** Orders the replies that one subscription gets. The router, which makes it, knows the rest. */
public interface ReplyGate {}
