/** S3 buckets as backup targets, through the AWS SDK. Start at {@link S3Objects}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.s3;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
