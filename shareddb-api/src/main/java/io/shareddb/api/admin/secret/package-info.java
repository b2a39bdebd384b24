/** Application secrets, which the cluster stores in encrypted form. */
@NullMarked
package io.shareddb.api.admin.secret;

import org.jspecify.annotations.NullMarked;
