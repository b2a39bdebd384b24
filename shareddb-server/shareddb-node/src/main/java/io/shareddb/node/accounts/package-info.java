/** Resets passwords, and looks up accounts on other nodes. */
@NullMarked
package io.shareddb.node.accounts;

import org.jspecify.annotations.NullMarked;
