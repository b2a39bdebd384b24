/** The proxy that presents a cluster as one MongoDB server. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mongodb;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
