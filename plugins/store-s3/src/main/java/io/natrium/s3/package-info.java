/** Archives for old messages: buckets of S3, and directories. */
@NullMarked
package io.natrium.s3;

import org.jspecify.annotations.NullMarked;
