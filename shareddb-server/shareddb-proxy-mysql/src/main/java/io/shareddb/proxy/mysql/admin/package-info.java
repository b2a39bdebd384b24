/** The management API's sessions through the node's own proxy. */
@NullMarked
package io.shareddb.proxy.mysql.admin;

import org.jspecify.annotations.NullMarked;
