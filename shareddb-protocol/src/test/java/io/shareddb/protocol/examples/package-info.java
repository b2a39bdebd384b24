/** Usage examples for the codec: a small server and a small client. The README refers to them. */
@NullMarked
package io.shareddb.protocol.examples;

import org.jspecify.annotations.NullMarked;
