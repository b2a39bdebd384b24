/** The change stream: committed transactions as JSON records, resumable on any node. */
@NullMarked
package io.shareddb.api.changes;

import org.jspecify.annotations.NullMarked;
