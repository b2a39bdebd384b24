/** Tests of real drivers and their pools during maintenance and crashes. */
@NullMarked
package io.shareddb.server.drivers;

import org.jspecify.annotations.NullMarked;
