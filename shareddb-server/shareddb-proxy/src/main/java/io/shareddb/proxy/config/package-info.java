/** Settings and counters of the MySQL endpoint. */
@NullMarked
package io.shareddb.proxy.config;

import org.jspecify.annotations.NullMarked;
