/** Tests of the rolling restart in each engine family. */
@NullMarked
package io.shareddb.server.restart;

import org.jspecify.annotations.NullMarked;
