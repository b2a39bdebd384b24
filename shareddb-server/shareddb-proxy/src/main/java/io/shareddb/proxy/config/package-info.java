/** The settings of a proxy, which are independent of the wire protocol. */
@NullMarked
package io.shareddb.proxy.config;

import org.jspecify.annotations.NullMarked;
