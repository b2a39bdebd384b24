/** The proxy that presents a cluster as one MongoDB server. */
@NullMarked
package io.shareddb.proxy.mongodb;

import org.jspecify.annotations.NullMarked;
