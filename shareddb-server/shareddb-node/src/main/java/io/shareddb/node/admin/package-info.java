/** What the management API asks of a node that is made of more than the cluster's own state. */
@NullMarked
package io.shareddb.node.admin;

import org.jspecify.annotations.NullMarked;
