/**
 * Value types for capability flags, status flags and collations. Each known flag documents its meaning for this codec.
 */
@NullMarked
package io.shareddb.protocol.capability;

import org.jspecify.annotations.NullMarked;
