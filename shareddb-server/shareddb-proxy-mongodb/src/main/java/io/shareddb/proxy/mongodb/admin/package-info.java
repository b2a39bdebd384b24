/** The management API's access to accounts and metadata, through the official driver and this node's proxy. */
@NullMarked
package io.shareddb.proxy.mongodb.admin;

import org.jspecify.annotations.NullMarked;
