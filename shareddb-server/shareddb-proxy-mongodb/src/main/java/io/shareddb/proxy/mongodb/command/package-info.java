/** Classifies commands and replies, and defines the proxy's refusals and errors. Knows no connections. */
@NullMarked
package io.shareddb.proxy.mongodb.command;

import org.jspecify.annotations.NullMarked;
