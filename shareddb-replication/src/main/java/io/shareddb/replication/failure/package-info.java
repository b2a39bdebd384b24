/** Descriptions of exceptions for users. */
@NullMarked
package io.shareddb.replication.failure;

import org.jspecify.annotations.NullMarked;
