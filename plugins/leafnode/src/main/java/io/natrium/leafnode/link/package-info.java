/** What a leaf node connection does on both sides, and which subjects may cross it. */
package io.natrium.leafnode.link;
