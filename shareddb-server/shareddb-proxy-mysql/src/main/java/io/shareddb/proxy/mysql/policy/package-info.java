/** The rules for commits and for lost connections, as functions without I/O. */
@NullMarked
package io.shareddb.proxy.mysql.policy;

import org.jspecify.annotations.NullMarked;
