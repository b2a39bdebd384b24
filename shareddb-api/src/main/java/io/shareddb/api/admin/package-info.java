/** The types that all admin services share. The subpackages hold the services, and none of them depends on HTTP. */
@NullMarked
package io.shareddb.api.admin;

import org.jspecify.annotations.NullMarked;
